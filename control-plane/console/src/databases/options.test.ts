// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from "vitest";
import { placementOf, survivalRefusal, withHome, withVotingRegions, writeLatency, type Plan } from "./options";

vi.hoisted(() => vi.stubGlobal("sessionStorage", { getItem: () => null }));

const REGIONS = ["us", "af", "ap", "eu", "sa"].map((name) => ({
  name,
  aliases: [],
  local: false,
  round_trip_millis: name === "us" ? { ap: 190, eu: 75.4, sa: 120 } : {},
}));

test("surviving a region keeps the chosen read regions, and adds the nearest", () => {
  const completed = (...readRegions: string[]): string[] =>
    withVotingRegions({ home: "us", readRegions }, REGIONS).readRegions;
  expect(completed()).toEqual(["eu", "sa"]);
  expect(completed("eu")).toEqual(["eu", "sa"]);
  expect(completed("ap")).toEqual(["ap", "eu"]);
  expect(completed("af", "ap", "sa")).toEqual(["af", "ap", "sa"]);
});

test("a write waits for the nearest region that would vote", () => {
  expect(writeLatency({ home: "us", readRegions: [] }, REGIONS)).toBe("Writes wait about 75 ms for eu");
  expect(writeLatency({ home: "us", readRegions: ["ap", "sa"] }, REGIONS)).toBe("Writes wait about 120 ms for sa");
  expect(writeLatency({ home: "af", readRegions: [] }, REGIONS)).toBe("Writes wait for another region");
});

test("surviving a region needs three regions, and the plan or an operator", () => {
  const free: Plan = { name: "free", limits: {}, survive_max: "node", is_default: true };
  expect(survivalRefusal(REGIONS.slice(0, 2), undefined, true)).toContain("has 2");
  expect(survivalRefusal(REGIONS.slice(0, 3), { ...free, survive_max: "region" }, false)).toBeUndefined();
  expect(survivalRefusal(REGIONS, free, false)).toContain("plan Free");
  expect(survivalRefusal(REGIONS, free, true)).toBeUndefined();
});

test("aliases become the cluster's names, once each and without the home", () => {
  const regions = [
    { name: "us", aliases: ["us-1"], local: true, round_trip_millis: {} },
    { name: "eu", aliases: ["eu-1", "eu-2"], local: false, round_trip_millis: {} },
  ];
  expect(placementOf("us", ["eu-2", "us-1", "eu-1", "ap"], regions)).toEqual({ home: "us", readRegions: ["ap", "eu"] });
});

test("the former home becomes a read region only if the new home was one", () => {
  expect(withHome({ home: "us", readRegions: ["eu"] }, "eu")).toEqual({ home: "eu", readRegions: ["us"] });
  expect(withHome({ home: "us", readRegions: ["eu"] }, "ap")).toEqual({ home: "ap", readRegions: ["eu"] });
});
