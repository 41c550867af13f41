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

test("findings are grouped by their remedy, and then by their problem", () => {
  const diagnoses = diagnosesOf([
    finding("a", "Start it."),
    finding("b", "Wait."),
    finding("c", "Start it."),
    { ...finding("d", "Start it."), problem: "it is starting" },
  ]);
  const nodes = diagnoses.map(({ byProblem }) => [...byProblem.values()].map((same) => same.map(({ node }) => node)));
  expect(nodes).toEqual([[["a", "c"], ["d"]], [["b"]]]);
});

test("an apostrophe is not taken for the start of a command", () => {
  expect(splitAtCommands("Start the region's nodes, and run 'meridian admin balance'.")).toEqual([
    "Start the region's nodes, and run ",
    "meridian admin balance",
    ".",
  ]);
});
