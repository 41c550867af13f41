// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { scaleOf, spansOf } from "./spans";
import type { Run } from "./types";

const DAY = 86_400_000;
const state = "STEP_SUCCESS";

function spans(createdAt: number, steps: Run["steps"], now: number) {
  const run = { workflowRunId: "r", workflowUrl: "", workflowState: "", workflowRunCreatedAt: createdAt, steps };
  return spansOf(run, now).flatMap((group) => group.spans.map(({ start, end }) => [start, end]));
}

const scale = (...times: number[]) =>
  scaleOf(times.map((start, i) => ({ step: { state }, start, end: times[i + 1] ?? start })));

test("a sequential step starts when the group before it ends, and an open one lasts until now", () => {
  const steps: Run["steps"] = [
    { type: "sequential", steps: [{ state, createdAt: 150, completedAt: 150 }] },
    {
      type: "parallel",
      steps: [
        { state, createdAt: 160, completedAt: 400 },
        { state, createdAt: 160, completedAt: 200 },
      ],
    },
    { type: "next", steps: [{ state: "STEP_PROGRESS" }] },
  ];
  expect(spans(100, steps, 500).join(" ")).toBe("100,150 160,400 160,200 400,500");
  expect(spans(100, steps, 0).at(-1)).toEqual([400, 400]);
});

test("a step that a resumed run has kept keeps its time", () => {
  expect(spans(900, [{ type: "sequential", steps: [{ state, createdAt: 150, completedAt: 150 }] }], 950)).toEqual([
    [150, 150],
  ]);
});

test("the scale is linear unless an interval is far longer than the others", () => {
  expect([0, 100, 400].map(scale(0, 100, 400).at)).toEqual([0, 0.25, 1]);
  const withSleep = scale(0, 500, 500 + DAY, 1000 + DAY);
  expect(withSleep.at(500)).toBeCloseTo(1 / 12);
  expect(withSleep.breaks).toEqual([0.5]);
  expect(scale(7).at(7)).toBe(0);
});
