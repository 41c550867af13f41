// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { api } from "./http";

/** The loss that a database can ask to survive. */
export type Survive = "node" | "region";

/** What a database or a group is meant to survive, and what it would survive now. */
export interface Survival {
  survive: Survive;
  survives: Survive | "nothing";
}

const REFRESH_MILLIS = 10_000;
const ORDER = ["nothing", "node", "region"];

export function isAtRisk({ survive, survives }: Survival): boolean {
  return ORDER.indexOf(survives) < ORDER.indexOf(survive);
}

export function survivalLabel(survival: Survival): string {
  return survival.survives === "nothing"
    ? "Survives no failure"
    : `Survives ${isAtRisk(survival) ? "only " : ""}a ${survival.survives}`;
}

/** The server waits up to 2 s for a silent node, so no view may wait for this query. */
export function survivalQuery(id: string) {
  return queryOptions({
    queryKey: ["database", id, "survival"],
    queryFn: ({ signal }) => api<Survival>(`/redis/survival/${encodeURIComponent(id)}`, { signal }),
    refetchInterval: REFRESH_MILLIS,
  });
}

/** The same for several databases, by id. */
export function survivalsQuery(ids: readonly string[]) {
  return queryOptions({
    queryKey: ["survival", ids],
    queryFn: async ({ signal }) => {
      const all = await api<(Survival & { database_id: string })[]>("/redis/survival", {
        query: { ids: ids.join(",") },
        signal,
      });
      return new Map(all.map((each) => [each.database_id, each]));
    },
    refetchInterval: REFRESH_MILLIS,
  });
}
