// SPDX-License-Identifier: Apache-2.0
import { Download } from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { useEventStream } from "../api/events";
import type { RequestOptions } from "../api/http";
import { download } from "../lib/download";
import { Button } from "../ui/Button";
import { messageOf, Notice } from "../ui/states";
import { graphqlPath, type Result } from "./client";

const CHARACTERS_MAX = 100_000;
const EVENTS_MAX = 200;
const EVENT_CHARACTERS_MAX = 4096;

function Output({ text }: { text: string }): ReactNode {
  return (
    <pre className="graphql-output wrap" role="group" aria-label="Response" tabIndex={0}>
      {text}
    </pre>
  );
}

export function ResultView({ result }: { result: Result }): ReactNode {
  const text = useMemo(() => JSON.stringify(result, null, 2), [result]);
  return (
    <>
      {result.errors?.some((error) => error.extensions?.outcome === "UNKNOWN") && (
        <Notice tone="warning">A field that failed may have been applied: check before you repeat it.</Notice>
      )}
      <Output text={text.slice(0, CHARACTERS_MAX)} />
      {text.length > CHARACTERS_MAX && (
        <div className="row">
          <span className="muted grow">Only the start of this response is shown.</span>
          <Button size="sm" icon={Download} onPress={() => download("response.json", [text])}>
            Download
          </Button>
        </div>
      )}
    </>
  );
}

/** Subscribes for as long as it is rendered. */
export function SubscriptionView({ body }: { body: Uint8Array }): ReactNode {
  const [events, setEvents] = useState<string[]>([]);
  const options = useMemo<RequestOptions>(
    () => ({ method: "POST", body, headers: { "Content-Type": "application/json", Accept: "text/event-stream" } }),
    [body],
  );
  const { status, error } = useEventStream(
    graphqlPath(useDatabase().database_id),
    (received) => {
      const added = received
        .filter(({ type }) => type === "next")
        .map(({ data }) => (data.length > EVENT_CHARACTERS_MAX ? `${data.slice(0, EVENT_CHARACTERS_MAX)}…` : data));
      setEvents((before) => [...added.reverse(), ...before].slice(0, EVENTS_MAX));
    },
    options,
  );
  const statuses = { open: "Subscribed. The newest event is first.", ended: "The subscription has ended." };
  return (
    <>
      {error ? (
        <Notice tone="danger">{messageOf(error)}</Notice>
      ) : (
        <p className="muted" role="status">
          {status === "open" || status === "ended" ? statuses[status] : "Subscribing…"}
        </p>
      )}
      {events.length > 0 && <Output text={events.join("\n")} />}
    </>
  );
}
