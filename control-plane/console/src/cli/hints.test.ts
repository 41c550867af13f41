// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import type { Reply } from "../api/resp";
import { parseDocs } from "./docs";
import { complete, hintsAt } from "./hints";
import { piecesOf, textOf } from "./syntax";

// These build the flattened maps of COMMAND DOCS.
const value = (name: string, type = "string"): Reply[] => ["name", name, "type", type];
const token = (word: string, argument = value(word, "pure-token")): Reply[] => [...argument, "token", word];
const flagged = (argument: Reply[], ...flags: string[]): Reply[] => [...argument, "flags", flags];
const optional = (argument: Reply[]) => flagged(argument, "optional");
const group = (type: string, ...members: Reply[]): Reply[] => [...value(type, type), "arguments", members];
const command = (name: string, ...members: Reply[]): Reply[] => [name, ["summary", name, "arguments", members]];
const key = value("key", "key");

const docs = parseDocs([
  ...command(
    "set",
    key,
    value("value"),
    optional(group("oneof", token("NX"), token("XX"))),
    optional(token("GET")),
    optional(group("oneof", token("EX", value("seconds", "integer")), token("EXAT", value("time", "unix-time")))),
  ),
  ...command("setex", key),
  ...command("zadd", key, optional(token("CH")), flagged(group("block", value("score"), value("member")), "multiple")),
  ...command("blpop", flagged(key, "multiple"), value("timeout", "double")),
  ...command(
    "eval",
    value("script"),
    value("numkeys", "integer"),
    flagged(key, "optional", "multiple"),
    flagged(value("arg"), "optional", "multiple"),
  ),
  ...command(
    "sort",
    key,
    optional(token("LIMIT", group("block", value("offset"), value("count")))),
    flagged(token("GET", value("pattern")), "optional", "multiple", "multiple_token"),
  ),
  "config",
  ["subcommands", [...command("config|get", value("parameter")), "config|gossip", ["doc_flags", ["syscmd"]]]],
]);

/** The caret is at `^`, or else at the end. */
const at = (input: string) => hintsAt(docs, input.replace("^", ""), `${input}^`.indexOf("^"));

test.each([
  ["SET", "key value [NX | XX] [GET] [EX seconds | EXAT time]"],
  ["ZADD", "key [CH] (score member)…"],
  ["EVAL", "script numkeys [key…] [arg…]"],
  ["SORT", "key [LIMIT offset count] [GET pattern]…"],
])("displays the syntax of %s", (name, syntax) => {
  const pieces = piecesOf(docs.get(name)?.arguments ?? []);
  expect(pieces.map((piece) => (typeof piece === "string" ? piece : textOf(piece))).join("")).toBe(syntax);
});

test.each([
  ["", ""],
  ["se", "SET SETEX"],
  ["zadd", ""],
  ["c", "CONFIG CLEAR"],
  ["config ", "GET"],
  ["help z", "ZADD"],
  ["help config g", "GET"],
  ["help set ", ""],
  ["set k ", ""],
  ["set k v ", "NX XX GET EX EXAT"],
  ["set k v e", "EX EXAT"],
  ["set k v ex 1 ", "NX XX GET"],
  ["set k v get nx ", "EX EXAT"],
  ['set k v "e', ""],
  ["set k v nonsense ", ""],
  ["sort k get a ", "GET LIMIT"],
  ["zadd k 1 a ", ""],
  ["set k v\n", ""],
  ["set k v\nza", "ZADD"],
  ["za^ k\nset", "ZADD"],
  ["nosuch ", ""],
])("after %j suggests %j", (input, expected) => {
  const texts = at(input).suggestions.map(({ text }) => text);
  expect(texts.join(" ")).toBe(expected);
});

test.each([
  ["set ", "key"],
  ["set k", "key"],
  ['set k "a b', "value"],
  ["set nx ", "value"],
  ["set k^ v", "key"],
  ["set k v ex", "EX"],
  ["set k v ex ", "seconds"],
  ["config get ", "parameter"],
  ["zadd k ch", "CH"],
  ["zadd k 1 a 2 ", "member"],
  ["blpop a b", "key"],
  ["eval s 2 a ", "key"],
  ["eval s 2 a b ", "arg"],
  ["eval s 0 ", "arg"],
  ["eval s 99999999999 a ", "key"],
  ["sort k limit 0 ", "count"],
  ["setex k ", ""],
  [`blpop ${"1 ".repeat(2000)}`, "key"],
])("highlights the current argument (%#)", (input, expected) => {
  expect(at(input).current.map(textOf).join(" ")).toBe(expected);
});

test("a suggestion replaces only the word at the caret", () => {
  expect(complete("za k", at("z^a k"), { text: "ZADD", detail: "" })).toEqual(["ZADD k", 5]);
  expect(complete("set k v ", at("set k v "), { text: "NX", detail: "" })).toEqual(["set k v NX ", 11]);
});

test("a token's suggestion shows its values", () => {
  expect(at("sort k l").suggestions).toEqual([{ text: "LIMIT", detail: "offset count" }]);
});
