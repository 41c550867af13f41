// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { frameOf, layOut, lineBetween, nodePoints, shortNames, type Point } from "./geometry";

const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y);
const closest = (points: Point[]) =>
  Math.min(...points.flatMap((a, index) => points.slice(0, index).map((b) => distance(a, b))));

test.each([302, 480, 640, 810, 950])("1 to 8 regions of 1 to 10 nodes fit into %i px without overlap", (width) => {
  for (let regions = 1; regions <= 8; regions++) {
    for (let nodes = 1; nodes <= 10; nodes++) {
      const what = `${regions} regions of ${nodes} nodes`;
      const layout = layOut(regions, nodes, width);
      const frame = frameOf(layout);
      expect(layout.discs, what).toHaveLength(regions);
      expect(closest(layout.discs), what).toBeGreaterThan(2 * layout.radius + 20);
      expect(layout.nodeRadius, what).toBeGreaterThanOrEqual(10);
      for (const disc of layout.discs) {
        const points = nodePoints(layout, disc, nodes);
        const reach = Math.max(...points.map((point) => distance(point, disc))) + layout.nodeRadius;
        expect(reach, what).toBeLessThan(layout.radius);
        expect(closest(points), what).toBeGreaterThan(2 * layout.nodeRadius);
        expect(Math.abs(disc.x) + layout.radius, what).toBeLessThanOrEqual(width / 2);
        expect(disc.y - layout.radius, what).toBeGreaterThanOrEqual(frame.y);
        expect(disc.y + layout.radius, what).toBeLessThanOrEqual(frame.y + frame.height);
      }
      for (const disc of layout.discs.slice(1)) {
        expect(lineBetween(layout, layout.discs[0], disc).path, what).not.toContain("NaN");
      }
    }
  }
});

test("a desktop has room for the ring, and a phone gets columns", () => {
  expect(layOut(8, 10, 810).ring).toBeDefined();
  expect(layOut(8, 3, 302).ring).toBeUndefined();
});

test("nodes are labelled by the ends of their names, if those differ", () => {
  expect(shortNames(["us-east-1", "us-east-10"])).toEqual(["1", "10"]);
  expect(shortNames(["rack-a", "rack-b", "zeus"])).toEqual(["a", "b", "ze"]);
  expect(shortNames(["red-1", "blue-1"])).toEqual(["#1", "#2"]);
});
