// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromLatin1 } from "../lib/bytes";
import { asNumber, parseReplies, RedisError } from "./resp";

test("binary strings and 64-bit integers stay exact", () => {
  expect(parseReplies(fromLatin1("+OK\r\n*3\r\n$3\r\n\xff\r\n\r\n:9223372036854775807\r\n$-1\r\n"))).toEqual([
    "OK",
    [Uint8Array.of(0xff, 13, 10), 9223372036854775807n, null],
  ]);
});

test("a truncated reply is an error", () => {
  expect(() => parseReplies(fromLatin1("$5\r\nab"))).toThrow("incomplete");
});

test("an accessor throws an error reply", () => {
  expect(() => asNumber(parseReplies(fromLatin1("-WRONGTYPE no\r\n"))[0])).toThrow(new RedisError("WRONGTYPE no"));
});
