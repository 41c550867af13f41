// SPDX-License-Identifier: Apache-2.0
import { toLossyText, type Bytes } from "../lib/bytes";

/** An error reply. */
export class RedisError extends Error {
  /** Whether a write may have been applied: a transient refusal can answer the browser's own repetition of it. */
  get isOutcomeUnknown(): boolean {
    return /^(UNKNOWN|BUSY|CLUSTERDOWN|TRYAGAIN|LOADING|MISCONF|ERR max daily request limit)\b/.test(this.message);
  }

  /** Whether the request or its reply exceeds the database's limit. REST uses one message for both. */
  get isTooLarge(): boolean {
    return this.message.startsWith("ERR max request size exceeded");
  }

  get isOutOfMemory(): boolean {
    return /^(EXECABORT .*)?OOM /.test(this.message);
  }

  /** Whether the user's ACL rules forbid the command or its key. */
  get isDenied(): boolean {
    return this.message.startsWith("NOPERM");
  }
}

/** A RESP2 reply. A simple string, such as OK, is a `string`; a bulk string is `Bytes`. */
export type Reply = string | Bytes | bigint | null | RedisError | Reply[];

const CR = 13;

/** Parses a sequence of complete RESP2 replies. Bulk strings share the input's memory. */
export function parseReplies(input: Bytes): Reply[] {
  let offset = 0;

  function next(): Reply {
    const end = input.indexOf(CR, offset);
    if (end < 0) {
      throw new Error("The reply is incomplete.");
    }
    const type = String.fromCharCode(input[offset] ?? 0);
    const line = toLossyText(input.subarray(offset + 1, end));
    offset = end + 2;
    switch (type) {
      case "+":
        return line;
      case "-":
        return new RedisError(line);
      case ":":
        return BigInt(line);
      case "$":
        return line === "-1" ? null : bulk(Number(line));
      case "*":
        return line === "-1" ? null : Array.from({ length: Number(line) }, next);
      default:
        throw new Error("The reply is not RESP2.");
    }
  }

  function bulk(length: number): Bytes {
    const start = offset;
    offset += length + 2;
    if (offset > input.length) {
      throw new Error("The reply is incomplete.");
    }
    return input.subarray(start, start + length);
  }

  const replies: Reply[] = [];
  while (offset < input.length) {
    replies.push(next());
  }
  return replies;
}

function unexpected(reply: Reply | undefined, expected: string): Error {
  return reply instanceof RedisError ? reply : new Error(`The server's reply is not ${expected}.`);
}

// Each of these throws the reply if it is an error.

export function asBytes(reply: Reply | undefined): Bytes {
  if (reply instanceof Uint8Array) {
    return reply;
  }
  throw unexpected(reply, "a string");
}

/** For the server's own words, such as a type or a cursor. Users' data needs {@link asBytes}. */
export function asText(reply: Reply | undefined): string {
  return typeof reply === "string" || typeof reply === "bigint" ? String(reply) : toLossyText(asBytes(reply));
}

/** For lengths and counts; not exact above 2^53. */
export function asNumber(reply: Reply | undefined): number {
  if (typeof reply === "bigint") {
    return Number(reply);
  }
  throw unexpected(reply, "an integer");
}

export function asArray(reply: Reply | undefined): Reply[] {
  if (Array.isArray(reply)) {
    return reply;
  }
  throw unexpected(reply, "an array");
}

/** Splits a flat array of names and values. */
export function asPairs(reply: Reply | undefined): [Reply, Reply][] {
  const flat = asArray(reply);
  return Array.from({ length: flat.length >> 1 }, (_, i) => [flat[2 * i] ?? null, flat[2 * i + 1] ?? null]);
}

/** A flat array whose names are the server's own words, as from XINFO. */
export function asMap(reply: Reply | undefined): Map<string, Reply> {
  return new Map(asPairs(reply).map(([name, value]) => [asText(name), value]));
}
