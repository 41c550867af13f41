// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { byLastAppend, formatRanges, formatTimestamp, isOffset, mergeNewest, parseHeaders } from "./records";
import type { TopicRecord } from "./types";

function page(partition: number, ...timestamps: number[]): TopicRecord[] {
  const empty = { key_size: 0, value_size: 0, headers: [], headers_truncated: false };
  return timestamps.map((timestamp, offset) => ({ ...empty, partition, offset: String(offset), timestamp }));
}

test("a merge is newest first, and keeps each partition's order", () => {
  const merged = mergeNewest([page(0, 10, 40), [], page(1, 20, 50, 30), page(2, -1)], 6);
  expect(merged.map(({ partition, offset }) => `${partition}/${offset}`)).toEqual([
    "0/1",
    "1/2",
    "1/1",
    "1/0",
    "0/0",
    "2/0",
  ]);
  expect(mergeNewest([page(0, 1, 2, 3)], 2)).toHaveLength(2);
  expect(mergeNewest([], 2)).toEqual([]);
});

test("partitions whose offsets differ only beyond 53 bits have records", () => {
  const partitions = [
    { partition: 0, start_offset: "9007199254740992", end_offset: "9007199254740993", bytes: 1, last_append_time: 1 },
    { partition: 1, start_offset: "5", end_offset: "5", bytes: 0, last_append_time: 3 },
    { partition: 2, start_offset: "0", end_offset: "1", bytes: 1, last_append_time: 2 },
  ];
  expect(byLastAppend(partitions).map(({ partition }) => partition)).toEqual([2, 0]);
});

test("an offset has 63 bits", () => {
  expect(["0", "9223372036854775807", "9223372036854775808", "-1", "1e3", ""].filter(isOffset)).toEqual([
    "0",
    "9223372036854775807",
  ]);
});

test("a timestamp that is no date does not throw", () => {
  expect([-1, 2 ** 63].map(formatTimestamp)).toEqual(["No valid time", "No valid time"]);
});

test("headers may repeat, and have escapes and colons", () => {
  expect(parseHeaders("a: b:c\n\na:\\xff")).toEqual([
    { key: btoa("a"), value: btoa("b:c") },
    { key: btoa("a"), value: "/w==" },
  ]);
  expect(parseHeaders("a")).toBeUndefined();
  expect(parseHeaders(" : b")).toBeUndefined();
});

test("consecutive partitions are a range", () => {
  expect(formatRanges([10, 2, 0, 1, 7, 9])).toBe("0–2, 7, 9–10");
});
