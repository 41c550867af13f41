// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { epochMillisOf, formatMoney, hitRates } from "./statistics";

const points = (...values: number[]) => values.map((y) => ({ x: "", y }));

test("times are in UTC", () => {
  expect(epochMillisOf("2027-01-31 15:12:50 +0000 UTC")).toBe(Date.UTC(2027, 0, 31, 15, 12, 50));
});

test("an interval without lookups has no hit rate", () => {
  expect(hitRates({ hits: points(3, 0, 0), misses: points(1, 0, 2) })).toEqual([75, null, 0]);
});

test("a small cost is not rounded to zero", () => {
  expect(formatMoney("0.000004", "USD")).toBe("0.000004 USD");
  expect(formatMoney(1234.5678, "EUR")).toBe("1,234.57 EUR");
});
