// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { formatDateTime, formatDuration } from "../../lib/format";
import { useNow } from "../../lib/useNow";

/** The last instant that a `Date` can hold. A TTL can reach beyond it. */
const DATE_MILLIS_MAX = 8.64e15;

export function Countdown({ expiresAt }: { expiresAt: number }): ReactNode {
  const now = useNow();
  const seconds = Math.ceil((expiresAt - now) / 1000);
  return (
    <span role="timer" title={expiresAt <= DATE_MILLIS_MAX ? `Expires ${formatDateTime(expiresAt)}` : undefined}>
      {seconds > 0 ? formatDuration(seconds * 1000) : "expired"}
    </span>
  );
}
