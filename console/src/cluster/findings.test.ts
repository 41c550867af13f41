// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { diagnosesOf, splitAtCommands, type Finding } from "./findings";

const finding = (node: string, remedy: string): Finding => ({
  severity: "warning",
  check: "node-silent",
  group: "",
  node,
  problem: "it does not respond",
  remedy,
  key: "",
});

test("findings with one remedy are shown together", () => {
  const diagnoses = diagnosesOf([finding("a", "Start it."), finding("b", "Wait."), finding("c", "Start it.")]);
  expect(diagnoses.map(({ findings }) => findings.map(({ node }) => node))).toEqual([["a", "c"], ["b"]]);
});

test("an apostrophe is not taken for the start of a command", () => {
  expect(splitAtCommands("Start the region's nodes, and run 'meridian admin balance'.")).toEqual([
    "Start the region's nodes, and run ",
    "meridian admin balance",
    ".",
  ]);
});
