// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { LIMITS, limitText, parseLimit, type Limit } from "./limits";

const limit = (field: string) => LIMITS.find((each) => each.field === field) as Limit;

test.each([1 << 20, (1 << 20) + 1, 262_144_000, 999_999_999_999])("%d bytes survive being edited in MiB", (bytes) => {
  expect(parseLimit(limit("memory_bytes"), limitText(limit("memory_bytes"), bytes))).toBe(bytes);
});

test.each(["", " ", "0", "-1", "1.5", "1e3", "0x10", "1,000", "9007199254740993"])("%j is not a count", (text) => {
  expect(parseLimit(limit("connections"), text)).toBeUndefined();
});

test("only an exact 0 lifts a limit", () => {
  expect(parseLimit(limit("sleep_after_millis"), "0")).toBe(0);
  expect(parseLimit(limit("sleep_after_millis"), "0.0001")).toBeUndefined();
  expect(parseLimit(limit("sleep_after_millis"), "")).toBeUndefined();
});
