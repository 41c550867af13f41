// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { parseTtl } from "./ttl";

test("a TTL is a positive amount of its unit, or absent", () => {
  expect(parseTtl({ amount: " 1.5 ", unit: "minutes" })).toEqual({ millis: 90_000 });
  expect(parseTtl({ amount: "36500", unit: "days" }).millis).toBe(3_153_600_000_000);
  expect(parseTtl({ amount: " ", unit: "days" })).toEqual({});
});

test.each(["0", "-1", "0.000000001", ".", "1e3", "0x10", "soon", "36501"])("%s days is refused", (amount) => {
  expect(parseTtl({ amount, unit: "days" })).toEqual({ error: expect.any(String) });
});
