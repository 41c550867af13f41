// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { CHARS_MAX, LINES_MAX, Log } from "./log";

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
