// SPDX-License-Identifier: Apache-2.0
import { RedisError, type Reply } from "../api/resp";
import { toQuoted, toText, UTF8_BYTES_MAX, utf8Prefix, type Bytes } from "../lib/bytes";

export interface Limits {
  lines: number;
  chars: number;
}

export const UNLIMITED: Limits = { lines: Infinity, chars: Infinity };

function scalarText(reply: Exclude<Reply, Bytes | Reply[]>): string {
  if (reply === null) {
    return "(nil)";
  }
  if (reply instanceof RedisError) {
    return `(error) ${reply.message}`;
  }
  return typeof reply === "bigint" ? `(integer) ${reply}` : reply;
}

/**
 * Formats a reply as redis-cli does, except that printable UTF-8 stays readable. A quoted string can be typed back
 * to get the same bytes. The work is proportional to the limits, not to the reply.
 *
 * @param isReport shows a string without quotes and with its line breaks, as for INFO
 */
export function formatReply(reply: Reply, limits: Limits, isReport = false): { text: string; isCut: boolean } {
  let text = "";
  let lines = 1;

  // Each of these returns whether everything fitted.
  function append(more: string): boolean {
    const room = Math.max(limits.chars - text.length, 0);
    text += more.slice(0, room);
    return more.length <= room;
  }

  function newLine(indent: number): boolean {
    return ++lines <= limits.lines && append(`\n${" ".repeat(indent)}`);
  }

  function string(bytes: Bytes): boolean {
    const length = limits.chars - text.length + UTF8_BYTES_MAX;
    return (
      append(toQuoted(bytes.length > length ? utf8Prefix(bytes, length) : bytes).slice(0, -1)) &&
      bytes.length <= length &&
      append('"')
    );
  }

  function value(each: Reply, indent: number): boolean {
    if (!Array.isArray(each)) {
      return each instanceof Uint8Array ? string(each) : append(scalarText(each));
    }
    if (each.length === 0) {
      return append("(empty array)");
    }
    const width = String(each.length).length;
    return each.every(
      (item, i) =>
        (i === 0 || newLine(indent)) && append(`${String(i + 1).padStart(width)}) `) && value(item, indent + width + 2),
    );
  }

  const report = isReport && reply instanceof Uint8Array ? toText(reply)?.trimEnd().split(/\r?\n/) : undefined;
  const fits = report?.every((line, i) => (i === 0 || newLine(0)) && append(line)) ?? value(reply, 0);
  return { text, isCut: !fits };
}

const ITEM_BYTES = 64;

/** Roughly the memory that a reply takes. */
export function sizeOf(reply: Reply): number {
  if (Array.isArray(reply)) {
    return reply.reduce<number>((sum, item) => sum + sizeOf(item), ITEM_BYTES);
  }
  return ITEM_BYTES + (reply instanceof Uint8Array ? reply.length : 0);
}
