// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { lookOf } from "./states";

test("a node with a problem is not shown as healthy", () => {
  const full = { responds: true, problem: "its memory is nearly full" };
  expect(lookOf(full, { state: "healthy" }).label).toBe("Unhealthy");
  expect(lookOf(full).label).toBe("Unhealthy");
  expect(lookOf(full, { state: "lagging" }).label).toBe("Lagging");
  expect(lookOf({ responds: true }, { state: "healthy" }).label).toBe("Healthy");
  expect(lookOf({ responds: false }).label).toBe("Unreachable");
});
