// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import "./choices.css";
import { describeLimit, LIMITS } from "./limits";
import type { Limits } from "./options";

export type Fact = readonly [label: string, value: ReactNode];

/** Labelled values that cannot be edited. */
export function Facts({ facts }: { facts: readonly Fact[] }): ReactNode {
  return (
    <dl className="databases-facts">
      {facts.map(([label, value]) => (
        <div key={label}>
          <dt className="muted small">{label}</dt>
          <dd className="wrap">{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** The limits that a plan sets. */
export function PlanLimits({ limits }: { limits: Limits }): ReactNode {
  const set = LIMITS.filter(({ field }) => limits[field] !== undefined);
  return set.length === 0 ? (
    <p className="muted">This plan sets no limits of its own.</p>
  ) : (
    <Facts facts={set.map((limit) => [limit.label, describeLimit(limit, limits[limit.field])])} />
  );
}
