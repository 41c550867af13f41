// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from "vitest";
import { placementOf, withHome } from "./options";

vi.hoisted(() => vi.stubGlobal("sessionStorage", { getItem: () => null }));

test("aliases become the cluster's names, once each and without the home", () => {
  const regions = [
    { name: "us", aliases: ["us-1"], local: true },
    { name: "eu", aliases: ["eu-1", "eu-2"], local: false },
  ];
  expect(placementOf("us", ["eu-2", "us-1", "eu-1", "ap"], regions)).toEqual({ home: "us", readRegions: ["ap", "eu"] });
});

test("the former home becomes a read region only if the new home was one", () => {
  expect(withHome({ home: "us", readRegions: ["eu"] }, "eu")).toEqual({ home: "eu", readRegions: ["us"] });
  expect(withHome({ home: "us", readRegions: ["eu"] }, "ap")).toEqual({ home: "ap", readRegions: ["eu"] });
});
