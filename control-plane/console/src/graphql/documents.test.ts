// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { bodyOf, isSubscription, variablesError } from "./documents";

test.each([
  ["subscription { a }", true],
  ["# query\nfragment F on M { a } subscription S { b { ...F } }", true],
  ['{ subscription: redisGet(key: "} subscription") }', false],
  ["# subscription\nquery subscription { a }", false],
])("%j is a subscription: %s", (query, expected) => {
  expect(isSubscription(query)).toBe(expected);
});

test("variables must be one object", () => {
  expect(["", '{"a": 1}'].map(variablesError)).toEqual([undefined, undefined]);
  for (const text of ["[]", "null", "{", '{}, "query": "x"']) {
    expect(variablesError(text)).toContain("JSON object");
  }
});

test("a 64-bit variable is sent exactly", () => {
  expect(new TextDecoder().decode(bodyOf("{ a }", '{"n": 9007199254740993}'))).toContain("9007199254740993");
});
