// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { matcherOf } from "./wordFilter";

test("a filter needs all its words, and none of the negated ones", () => {
  const matches = matcherOf(" GET  eu- -session ");
  expect(matches("get user:1", "eu-west-1")).toBe(true);
  expect(matches("get session:1", "eu-west-1")).toBe(false);
  expect(matches("get user:1", "us-east-1")).toBe(false);
  expect(matcherOf("")("anything")).toBe(true);
  expect(matcherOf("-")("a-b")).toBe(true);
});
