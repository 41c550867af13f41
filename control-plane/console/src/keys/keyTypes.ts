// SPDX-License-Identifier: Apache-2.0
import { asText, type Reply } from "../api/resp";
import type { Tone } from "../ui/layout";

export const KEY_TYPES = [
  { value: "string", label: "String", tone: "info" },
  { value: "hash", label: "Hash", tone: "accent" },
  { value: "list", label: "List", tone: "success" },
  { value: "set", label: "Set", tone: "warning" },
  { value: "zset", label: "Sorted set", tone: "pink" },
  { value: "stream", label: "Stream", tone: "danger" },
  { value: "json", label: "JSON", tone: "neutral" },
] as const satisfies readonly { value: string; label: string; tone: Tone }[];

export type KeyType = (typeof KEY_TYPES)[number]["value"];

/** The type in a reply of TYPE or SCAN, which name JSON documents differently. */
export function typeOf(reply: Reply | undefined): string {
  const type = asText(reply);
  return type === "ReJSON-RL" ? "json" : type;
}
