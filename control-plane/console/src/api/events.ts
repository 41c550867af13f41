// SPDX-License-Identifier: Apache-2.0
import { useEffect, useEffectEvent, useState } from "react";
import { useIsVisible } from "../lib/visibility";
import { noResponse, request, type RequestOptions } from "./http";

export interface ServerEvent {
  /** `message` unless the server named it. */
  type: string;
  data: string;
}

export interface StreamState {
  /** A stream is closed while the tab is hidden, and opens again afterwards. */
  status: "off" | "hidden" | "connecting" | "open" | "ended";
  error?: Error;
}

const BASE64: RequestOptions = { headers: { "Meridian-Request-Encoding": "base64" } };

function parseEvent(block: string): ServerEvent[] {
  const field = (name: string): string[] =>
    block
      .split("\n")
      .flatMap((line) => (line.startsWith(`${name}:`) ? line.slice(name.length + 1).replace(/^ /, "") : []));
  const data = field("data");
  return data.length === 0 ? [] : [{ type: field("event")[0] ?? "message", data: data.join("\n") }];
}

async function readEvents(response: Response, onEvents: (events: ServerEvent[]) => void): Promise<void> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (;;) {
    const chunk = await reader?.read().catch(() => Promise.reject(noResponse()));
    if (chunk === undefined || chunk.done) {
      return;
    }
    const blocks = (rest + chunk.value).split("\n\n");
    rest = blocks.pop() ?? "";
    onEvents(blocks.flatMap(parseEvent));
  }
}

/**
 * Reads server-sent events from a path below `/v2`, with `fetch` because `EventSource` cannot send a token in a header.
 * An undefined path closes the stream. A stream that has ended stays closed until the path changes.
 *
 * @param options another object opens another stream
 */
export function useEventStream(
  path: string | undefined,
  onEvents: (events: ServerEvent[]) => void,
  options: RequestOptions = BASE64,
): StreamState {
  const isVisible = useIsVisible();
  const [state, setState] = useState<StreamState>({ status: "connecting" });
  const deliver = useEffectEvent(onEvents);

  useEffect(() => {
    if (path === undefined || !isVisible) {
      return;
    }
    const abort = new AbortController();
    const report = (next: StreamState): void => {
      if (!abort.signal.aborted) {
        setState(next);
      }
    };
    request(path, { ...options, signal: abort.signal, hasNoTimeout: true })
      .then((response) => {
        report({ status: "open" });
        return readEvents(response, (events) => deliver(events));
      })
      .then(
        () => report({ status: "ended" }),
        (error: Error) => report({ status: "ended", error }),
      );
    return () => {
      abort.abort();
      setState({ status: "connecting" });
    };
  }, [path, options, isVisible]);

  if (path === undefined) {
    return { status: "off" };
  }
  return isVisible ? state : { status: "hidden" };
}
