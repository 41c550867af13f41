// SPDX-License-Identifier: Apache-2.0
import { type ReactNode } from "react";
import { formatDuration } from "../lib/format";
import { useNow } from "../lib/useNow";

const SECOND_MILLIS = 1000;

/** The time since a moment, in whole seconds and at least one; updated every second. */
export function useAgeMillis(epochMillis: number): number {
  const now = useNow();
  return Math.max(1, Math.round((now - epochMillis) / SECOND_MILLIS)) * SECOND_MILLIS;
}

export function Age({ since }: { since: number }): ReactNode {
  return formatDuration(useAgeMillis(since));
}
