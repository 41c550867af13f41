// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

/** Illustrates a number that stands next to it. */
export function Bar({ share }: { share: number }): ReactNode {
  return (
    <span className="bar" aria-hidden>
      <span style={{ width: `${Math.min(100, 100 * share || 0)}%` }} />
    </span>
  );
}
