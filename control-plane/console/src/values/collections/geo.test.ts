// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { positionOf } from "./geo";

test("a score gives the position that GEOPOS does", () => {
  expect(positionOf("3479099956230698")?.longitude).toBeCloseTo(13.361389338970184, 12);
  expect(positionOf("3479099956230698")?.latitude).toBeCloseTo(38.1155563954963, 12);
  expect(["1.5", "-1", "inf", "4503599627370496"].map(positionOf)).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});
