// SPDX-License-Identifier: Apache-2.0
const STEP_BITS = 26;
const LATITUDE_MAX = 85.05112878;

/** The position that GEOADD has stored as this score; undefined if it cannot be one. Follows Redis' geohash.c. */
export function positionOf(score: string): { longitude: number; latitude: number } | undefined {
  const hash = Number(score);
  if (!Number.isInteger(hash) || hash < 0 || hash >= 2 ** (2 * STEP_BITS)) {
    return undefined;
  }
  // The latitude has the even bits. The result is the middle of the cell.
  const fraction = (first: number): number => {
    let cell = 0;
    for (let bit = 0; bit < STEP_BITS; bit++) {
      cell += (Math.floor(hash / 2 ** (2 * bit + first)) % 2) * 2 ** bit;
    }
    return (cell + 0.5) / 2 ** STEP_BITS;
  };
  return { longitude: 360 * fraction(1) - 180, latitude: 2 * LATITUDE_MAX * fraction(0) - LATITUDE_MAX };
}
