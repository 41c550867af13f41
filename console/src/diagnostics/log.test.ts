// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { CHARS_MAX, LINES_MAX, Log, matcherOf } from "./log";

const entries = (count: number, text = "") =>
  Array.from({ length: count }, () => ({ epochMillis: 0, source: "", detail: "", text }));

test("a log keeps its newest lines, and counts all", () => {
  const log = new Log();
  log.add(entries(LINES_MAX));
  expect(log.newestFirst()).toHaveLength(LINES_MAX);
  log.add(entries(1));
  const ids = log.newestFirst().map(({ id }) => id);
  expect([ids[0], ids.at(-1), log.total]).toEqual([LINES_MAX + 1, 2, LINES_MAX + 1]);
});

test("long lines fill a log sooner", () => {
  const log = new Log();
  log.add(entries(5, "x".repeat(CHARS_MAX / 4)));
  expect(log.newestFirst().map(({ id }) => id)).toEqual([5, 4, 3, 2]);
});

test("a filter needs all its words, and none of the negated ones", () => {
  const matches = matcherOf(" GET  eu- -session ");
  expect(matches("get user:1", "eu-west-1")).toBe(true);
  expect(matches("get session:1", "eu-west-1")).toBe(false);
  expect(matches("get user:1", "us-east-1")).toBe(false);
  expect(matcherOf("")("anything")).toBe(true);
  expect(matcherOf("-")("a-b")).toBe(true);
});
