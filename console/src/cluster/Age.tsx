// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState, type ReactNode } from "react";
import { formatDuration } from "../lib/format";

const SECOND_MILLIS = 1000;

/** The time since a moment, in whole seconds and at least one; updated every second. */
export function useAgeMillis(epochMillis: number): number {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), SECOND_MILLIS);
    return () => clearInterval(timer);
  }, []);
  return Math.max(1, Math.round((now - epochMillis) / SECOND_MILLIS)) * SECOND_MILLIS;
}

export function Age({ since }: { since: number }): ReactNode {
  return formatDuration(useAgeMillis(since));
}
