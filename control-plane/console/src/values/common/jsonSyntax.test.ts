// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { childPath, formatJson, parseJson, rangesOf } from "./jsonSyntax";

test("parsing keeps numbers, the order of members and each value's source", () => {
  const { children } = parseJson('{"2":18446744073709551615,"1":[1.0,{"a\\"]":"},"}],"__proto__":null}');
  expect(children?.map(({ step, node }) => [step, node.kind, node.text])).toEqual([
    ["2", "number", "18446744073709551615"],
    ["1", "array", '[1.0,{"a\\"]":"},"}]'],
    ["__proto__", "null", "null"],
  ]);
  expect(children?.[1]?.node.children?.[1]?.node.children?.[0]?.step).toBe('a"]');
});

test("formatting changes only white space between tokens", () => {
  expect(formatJson(' {"a b" : [9007199254740993,1e2],"c":{ },"d":"\\\\"}')).toBe(
    '{\n  "a b": [\n    9007199254740993,\n    1e2\n  ],\n  "c": {},\n  "d": "\\\\"\n}',
  );
});

test("formatting deep nesting takes linear space", () => {
  expect(formatJson("[".repeat(10_000) + "]".repeat(10_000)).length).toBeLessThan(20_000 * 70);
});

test("a name that could be read as path syntax is quoted", () => {
  expect(["name", 3, "3", "", "*", "a.b", 'x"]["y', "\\"].map((step) => childPath("$", step))).toEqual([
    "$.name",
    "$[3]",
    '$["3"]',
    '$[""]',
    '$["*"]',
    '$["a.b"]',
    '$["x\\"][\\"y"]',
    '$["\\\\"]',
  ]);
});

test("more than 100 children are split into at most 100 ranges", () => {
  expect(rangesOf(0, 100)).toEqual([]);
  expect(rangesOf(0, 101)).toEqual([
    { from: 0, to: 100 },
    { from: 100, to: 101 },
  ]);
  expect(rangesOf(10_000, 20_000)).toHaveLength(100);
  expect(rangesOf(0, 10_001).at(-1)).toEqual({ from: 10_000, to: 10_001 });
});
