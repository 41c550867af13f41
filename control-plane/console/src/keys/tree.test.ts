// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { findKey, listedKey, withKeys, withoutKeys, type KeyList } from "./keyList";
import { DEPTH_MAX, listRows, revealing, treeRows, type Expansion } from "./tree";

const listOf = (...names: string[]): KeyList =>
  withKeys(
    [],
    names.map((name) => listedKey(name, "string")),
  );
const namesOf = (keys: KeyList): string[] => keys.map(({ name }) => name);

function draw(keys: KeyList, expansion: Expansion = new Map()): string[] {
  return treeRows(keys, expansion).map(
    (row) =>
      "  ".repeat(row.level - 1) + row.name.slice(row.labelFrom) + (row.kind === "branch" ? ` (${row.count})` : ""),
  );
}

test("numbers in names sort by value, and names that differ in leading zeros stay apart", () => {
  expect(namesOf(listOf("u:10", "u:2", "u:02", "u:a", "", "u:1"))).toEqual(["", "u:1", "u:2", "u:02", "u:10", "u:a"]);
});

test("merging drops duplicates and takes the newer type", () => {
  const keys = withKeys(listOf("a", "c"), [listedKey("c", "hash"), listedKey("b", "set"), listedKey("b", "set")]);
  expect(keys.map(({ name, type }) => `${name} ${type}`)).toEqual(["a string", "b set", "c hash"]);
  expect(namesOf(withoutKeys(keys, ["b", "absent"]))).toEqual(["a", "c"]);
  expect(findKey(keys, "bb")).toBeUndefined();
});

test("branches come first, count their keys, and show children only when expanded", () => {
  const keys = listOf("a", "user", "user:", "user:1", "user:2:cart", "user:2:name", "only:one");
  expect(draw(keys)).toEqual(["user: (4)", "a", "only:one", "user"]);
  expect(draw(keys, revealing(new Map(), "user:2:cart")).slice(0, 6)).toEqual([
    "user: (4)",
    "  2: (2)",
    "    cart",
    "    name",
    "  ",
    "  1",
  ]);
  expect(treeRows(keys, new Map()).map((row) => `${row.position}/${row.siblings}`)).toEqual([
    "1/4",
    "2/4",
    "3/4",
    "4/4",
  ]);
});

test("a chain of branches is one row, which stays expanded when a later page splits it", () => {
  const expansion = new Map([["a:", true]]);
  expect(draw(listOf("a:b:1", "a:b:2", "z"), expansion)).toEqual(["a:b: (2)", "  1", "  2", "z"]);
  expect(draw(listOf("a:b:1", "a:b:2", "a:c", "z"), expansion)).toEqual(["a: (3)", "  b: (2)", "  c", "z"]);
});

test("an only branch is expanded until the user collapses it", () => {
  expect(draw(listOf("a:1", "a:2"))).toEqual(["a: (2)", "  1", "  2"]);
  expect(draw(listOf("a:1", "a:2"), new Map([["a:", false]]))).toEqual(["a: (2)"]);
});

test("very deep and very long names make a bounded number of branches", () => {
  const deep = Array.from({ length: 100 }, (_, depth) => `${":".repeat(depth * depth)}x`);
  const rows = treeRows(listOf(...deep), revealing(new Map(), deep[99]));
  expect(rows.filter(({ kind }) => kind === "key")).toHaveLength(100);
  expect(Math.max(...rows.map(({ labelFrom }) => labelFrom))).toBe(DEPTH_MAX);

  const long = "x".repeat(100_000);
  expect(treeRows(listOf(`${long}:2`, `${long}:1`), new Map())).toEqual(listRows(listOf(`${long}:1`, `${long}:2`)));
});

test("each name of a small alphabet appears once, and each branch counts exactly the names with its prefix", () => {
  const extend = (names: string[]) => ["", ...names.flatMap((name) => [..."01:;"].map((char) => char + name))];
  const names = extend(extend(extend(extend(extend([""])))));
  let keys: KeyList = [];
  for (let page = 0; page < 7; page++) {
    keys = withKeys(keys, listOf(...names.filter((_, index) => index % 7 === page || index % 5 === 0)));
  }
  const rows = treeRows(keys, new Map(names.map((name) => [name, true])));
  expect(rows.flatMap((row) => (row.kind === "key" ? row.name : [])).sort()).toEqual(names.toSorted());
  for (const row of rows.filter((each) => each.kind === "branch")) {
    expect(row.count, row.name).toBe(names.filter((name) => name.startsWith(row.name)).length);
  }
});
