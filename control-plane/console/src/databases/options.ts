// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { api } from "../api/http";
import { formatBytes } from "../lib/format";

export interface Region {
  name: string;
  aliases: string[];
  /** Whether the node that serves the console is in it. */
  local: boolean;
}

export type Limits = Record<string, number | undefined>;

export interface Plan {
  name: string;
  limits: Limits;
  is_default: boolean;
}

export interface Placement {
  home: string;
  /** Sorted, and without the home. */
  readRegions: string[];
}

export const regionsQuery = queryOptions({
  queryKey: ["regions"],
  queryFn: ({ signal }) => api<Region[]>("/redis/regions", { signal }),
});

export const plansQuery = queryOptions({
  queryKey: ["plans"],
  queryFn: ({ signal }) => api<Plan[]>("/redis/plans", { signal }),
});

export function planLabel({ name, limits }: Plan): string {
  return limits.memory_bytes === undefined ? name : `${name} · ${formatBytes(limits.memory_bytes)}`;
}

/** The API answers with the aliases that it was given, and several may stand for one region. */
export function placementOf(home: string, readRegions: readonly string[], regions: readonly Region[]): Placement {
  const names = readRegions.map((word) => regions.find(({ aliases }) => aliases.includes(word))?.name ?? word);
  return { home, readRegions: [...new Set(names)].filter((name) => name !== home).sort() };
}

/** If the new home was a read region, the former home takes its place, so that no region loses its replicas. */
export function withHome({ home, readRegions }: Placement, newHome: string): Placement {
  return { home: newHome, readRegions: readRegions.map((name) => (name === newHome ? home : name)).sort() };
}

/** Why a database cannot have this name, if it cannot. */
export function nameError(name: string): string | undefined {
  if ([...name.trim()].length > 100) {
    return "Use at most 100 characters.";
  }
  return name !== "" && name.trim() === "" ? "A name needs more than spaces." : undefined;
}
