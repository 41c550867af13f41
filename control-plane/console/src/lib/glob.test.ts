// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { toLatin1 } from "./bytes";
import { filterGlob, prefixFilter, prefixGlob } from "./glob";

test.each([
  ["", undefined],
  ["user", "*user*"],
  ["user:*", "user:*"],
  ["\\xff*", "\xff*"],
  ["u[a-c]?", "u[a-c]?"],
  ["a\\*b", "*a\\*b*"],
  ["\\x2a\\xff\\n", "*\\*\xff\n*"],
  ["C:\\dir\\", "*C:\\\\dir\\\\*"],
  ["é", "*\xc3\xa9*"],
  ["x".repeat(256), `*${"x".repeat(256)}*`],
  ["x".repeat(257), `${"x".repeat(257)}*`],
])("filter %# becomes its glob", (text, expected) => {
  const glob = filterGlob(text);
  expect(glob && toLatin1(glob)).toBe(expected);
});

test("a prefix's wildcards are escaped", () => {
  expect(toLatin1(prefixGlob("a*?[b]\\:"))).toBe("a\\*\\?\\[b\\]\\\\:*");
});

test("the filter for a branch selects that branch, whatever its bytes", () => {
  for (let byte = 0; byte < 256; byte++) {
    const prefix = `\\${String.fromCharCode(byte)}x41*:`;
    expect(filterGlob(prefixFilter(prefix))).toEqual(prefixGlob(prefix));
  }
});
