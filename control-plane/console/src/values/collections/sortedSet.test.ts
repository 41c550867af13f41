// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { roundedScore, scoreProblem } from "./sortedSet";

test.each(["0", "-1.5", ".5", "1e+300", "inf", "+inf", "-Infinity"])("%s is a score", (text) => {
  expect(scoreProblem(text)).toBeUndefined();
});

test.each(["", "nan", "1,5", "1e999", "0x10"])("'%s' is not a score", (text) => {
  expect(scoreProblem(text)).toBeDefined();
});

test("an integer that a double cannot hold is reported with what is stored", () => {
  expect(roundedScore("9007199254740992")).toBeUndefined();
  expect(roundedScore("9007199254740993")).toBe("9007199254740992");
});
