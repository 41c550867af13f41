// SPDX-License-Identifier: Apache-2.0
import type { Answer } from "../api/redis";
import type { Reply } from "../api/resp";
import type { Advice } from "./commands";

export type Origin = Omit<Answer, "replies">;

export type Outcome =
  | { kind: "running" }
  /** Without an origin, the reply is the console's own. */
  | { kind: "reply"; reply: Reply; origin?: Origin; isReport?: boolean; note?: string }
  | { kind: "help"; topic: string[] }
  | ({ kind: "notice"; tone: "info" | "warning" | "danger" } & Advice);

export interface Entry {
  id: number;
  /** The command for display: shortened, and without passwords. */
  text: string;
  outcome: Outcome;
  bytes: number;
}

const ENTRIES_MAX = 200;
const SCROLLBACK_BYTES_MAX = 32 << 20;

/** The newest entries that fit the scrollback, and always the last one. */
export function bounded(entries: readonly Entry[]): Entry[] {
  let bytes = 0;
  const lastDropped = entries.findLastIndex((entry) => (bytes += entry.bytes) > SCROLLBACK_BYTES_MAX);
  return entries.slice(Math.min(lastDropped + 1, entries.length - 1)).slice(-ENTRIES_MAX);
}
