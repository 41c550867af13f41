// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from "vitest";
import { isAtRisk, survivalLabel } from "./survival";

vi.hoisted(() => vi.stubGlobal("sessionStorage", { getItem: () => null }));

test.each([
  ["node", "nothing", true, "Survives no failure"],
  ["node", "node", false, "Survives a node"],
  ["node", "region", false, "Survives a region"],
  ["region", "nothing", true, "Survives no failure"],
  ["region", "node", true, "Survives only a node"],
  ["region", "region", false, "Survives a region"],
] as const)("asking for %s and surviving %s is a risk: %s", (survive, survives, isRisk, label) => {
  expect(isAtRisk({ survive, survives })).toBe(isRisk);
  expect(survivalLabel({ survive, survives })).toBe(label);
});
