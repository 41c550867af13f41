// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

export type Fact = readonly [label: string, value: ReactNode];

/** Labelled values that cannot be edited. */
export function Facts({ facts }: { facts: readonly Fact[] }): ReactNode {
  return (
    <dl className="facts">
      {facts.map(([label, value]) => (
        <div key={label}>
          <dt className="muted small">{label}</dt>
          <dd className="wrap">{value}</dd>
        </div>
      ))}
    </dl>
  );
}
