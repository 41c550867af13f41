// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { toLatin1 } from "../lib/bytes";
import { parseLines } from "./lines";

const split = (input: string) => parseLines(input).map(({ words }) => words.map(({ bytes }) => toLatin1(bytes)));

test.each([
  ["  SET \t k  v ", ["SET", "k", "v"]],
  [`SET "" ''`, ["SET", "", ""]],
  [String.raw`"a b" "\x00\xFf\n\r\t\b\a\\\"\q"`, ["a b", '\0\xff\n\r\t\b\x07\\"q']],
  [String.raw`"\x4" "\xzz"`, ["x4", "xzz"]],
  [String.raw`'\n\x41 "a" it\'s'`, [String.raw`\n\x41 "a" it's`]],
  [String.raw`a\x41 pre"fix x"`, [String.raw`a\x41`, "prefix x"]],
  [String.raw`é "é\xe9" "\é"`, ["\xc3\xa9", "\xc3\xa9\xe9", "\xc3\xa9"]],
  ["GET #1", ["GET", "#1"]],
])("splits %s as redis-cli does", (input, words) => {
  expect(split(input)).toEqual([words]);
  expect(parseLines(input)[0]?.error).toBeUndefined();
});

test.each([
  ['GET "a', "not closed"],
  ["GET it's", "not closed"],
  ['GET "a\\"', "not closed"],
  ['GET "a\\', "not closed"],
  ['GET "a"b', "followed by a space"],
  ['JSON.SET k $ {"a":1}', "single quotes"],
])("rejects %s", (input, error) => {
  expect(parseLines(input)[0]?.error).toContain(error);
});

test("a line break ends a command unless it is quoted, and comments are skipped", () => {
  const input = "# it's a comment\r\nSET a 1\r\n\n  EVAL 'return\n1' 0\n#";
  expect(split(input)).toEqual([
    ["SET", "a", "1"],
    ["EVAL", "return\n1", "0"],
  ]);
  expect(parseLines(input).map(({ text }) => text)).toEqual(["SET a 1", "EVAL 'return\n1' 0"]);
});
