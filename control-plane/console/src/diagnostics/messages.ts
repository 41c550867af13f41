// SPDX-License-Identifier: Apache-2.0
import { fromBase64, toEscaped, utf8Prefix, type Bytes } from "../lib/bytes";
import { formatBytes } from "../lib/format";
import type { Entry } from "./log";

/** A multiple of 3, so that it ends a group of base64 digits. */
export const MESSAGE_BYTES_MAX = 48 * 1024;

export interface Subscription {
  command: "subscribe" | "psubscribe";
  name: Bytes;
}

/** The path below `/rest`, which also identifies the subscription. */
export function pathOf({ command, name }: Subscription): string {
  const encoded = Array.from(name, (byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
  // A browser resolves "." and ".." in a path, even if they are encoded. With a backslash, a pattern means the same.
  return /^(%2e){1,2}$/.test(encoded) ? `psubscribe/%5c${encoded}` : `${command}/${encoded}`;
}

export type PubSubEvent =
  { kind: "subscribed" } | { kind: "message"; entry: Entry } | { kind: "error"; reason: string };

function entryOf(channel: string, message: string, epochMillis: number): Entry {
  const size = (message.length / 4) * 3 - (message.endsWith("==") ? 2 : Number(message.endsWith("=")));
  const start = fromBase64(message.slice(0, (MESSAGE_BYTES_MAX / 3) * 4));
  return {
    epochMillis,
    source: toEscaped(fromBase64(channel)),
    detail: formatBytes(size),
    text: size > MESSAGE_BYTES_MAX ? `${toEscaped(utf8Prefix(start, start.length))}…` : toEscaped(start),
  };
}

/** Reads the data of an event of `/subscribe` or `/psubscribe`: a JSON array of base64 strings. */
export function parsePubSubEvent(data: string, epochMillis: number): PubSubEvent {
  const fields = JSON.parse(data) as string[];
  const kind = atob(fields[0] ?? "");
  const last = fields.at(-1) ?? "";
  if (kind === "error") {
    return { kind, reason: toEscaped(fromBase64(last)) };
  }
  return kind.endsWith("message")
    ? { kind: "message", entry: entryOf(fields.at(-2) ?? "", last, epochMillis) }
    : { kind: "subscribed" };
}
