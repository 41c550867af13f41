// SPDX-License-Identifier: Apache-2.0

export const TTL_UNITS = [
  { value: "seconds", label: "Seconds", millis: 1000 },
  { value: "minutes", label: "Minutes", millis: 60_000 },
  { value: "hours", label: "Hours", millis: 3_600_000 },
  { value: "days", label: "Days", millis: 86_400_000 },
] as const;

const TTL_MILLIS_MAX = 100 * 365 * 86_400_000;

export interface TtlInput {
  amount: string;
  unit: (typeof TTL_UNITS)[number]["value"];
}

export const NO_TTL: TtlInput = { amount: "", unit: "seconds" };

/** Has neither field if nothing was typed. Zero is refused, because it would delete the key. */
export function parseTtl({ amount, unit }: TtlInput): { millis?: number; error?: string } {
  const text = amount.trim();
  if (text === "") {
    return {};
  }
  const millis = Math.round(Number(text) * (TTL_UNITS.find(({ value }) => value === unit)?.millis ?? NaN));
  if (!/^\d*\.?\d*$/.test(text) || !(millis >= 1)) {
    return { error: "Enter a number above zero." };
  }
  return millis > TTL_MILLIS_MAX ? { error: "Enter at most 100 years." } : { millis };
}
