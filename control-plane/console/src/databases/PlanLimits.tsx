// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Facts } from "../ui/Facts";
import { describeLimit, LIMITS } from "./limits";
import type { Limits } from "./options";

/** The limits that a plan sets. */
export function PlanLimits({ limits }: { limits: Limits }): ReactNode {
  const set = LIMITS.filter(({ field }) => limits[field] !== undefined);
  return set.length === 0 ? (
    <p className="muted">This plan sets no limits of its own.</p>
  ) : (
    <Facts facts={set.map((limit) => [limit.label, describeLimit(limit, limits[limit.field])])} />
  );
}
