// SPDX-License-Identifier: Apache-2.0
import { keepPreviousData, queryOptions, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api } from "../api/http";
import type { Survive } from "../api/survival";
import { formatBytes } from "../lib/format";

export interface Region {
  name: string;
  aliases: string[];
  /** Whether the node that serves the console is in it. */
  local: boolean;
  /** To each region for which it has been measured. */
  round_trip_millis: Record<string, number | undefined>;
}

export type Limits = Record<string, number | undefined>;

export interface Plan {
  name: string;
  limits: Limits;
  survive_max: Survive;
  is_default: boolean;
}

export interface Placement {
  home: string;
  /** Sorted, and without the home. */
  readRegions: string[];
}

/** A database that survives a region has voters at home and in this many read regions. */
export const VOTING_READ_REGIONS = 2;

export const regionsQuery = queryOptions({
  queryKey: ["regions"],
  queryFn: ({ signal }) => api<Region[]>("/redis/regions", { signal }),
});

export const plansQuery = queryOptions({
  queryKey: ["plans"],
  queryFn: ({ signal }) => api<Plan[]>("/redis/plans", { signal }),
});

/** The plans that a region can hold. */
export function usePlansOf(region: string | undefined): UseQueryResult<Plan[]> {
  const query = region === undefined ? "" : `?region=${encodeURIComponent(region)}`;
  return useQuery({
    queryKey: ["plans", query],
    queryFn: ({ signal }) => api<Plan[]>(`/redis/plans${query}`, { signal }),
    placeholderData: keepPreviousData,
  });
}

/** The built-in plans have Upstash's ids. Any other keeps the name that its operator chose. */
export function planName(id: string): string {
  const [, size, unit] = /^fixed_(\d+)(mb|gb)$/.exec(id) ?? [];
  if (unit !== undefined) {
    return `Fixed ${size} ${unit === "mb" ? "MiB" : "GiB"}`;
  }
  return id === "payg" ? "Pay as you go" : id === "free" ? "Free" : id;
}

export function planLabel({ name, limits }: Plan): string {
  const size = limits.memory_bytes === undefined ? "" : formatBytes(limits.memory_bytes);
  return planName(name).endsWith(size) ? planName(name) : `${planName(name)} · ${size}`;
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

/** The other regions by their round trip from the home, with the unmeasured ones last. */
function nearestTo(home: string, regions: readonly Region[]): { name: string; millis?: number }[] {
  const roundTrips = regions.find(({ name }) => name === home)?.round_trip_millis;
  return regions
    .filter(({ name }) => name !== home)
    .map(({ name }) => ({ name, millis: roundTrips?.[name] }))
    .sort((a, b) => (a.millis ?? Number.MAX_VALUE) - (b.millis ?? Number.MAX_VALUE));
}

/** Adds the nearest read regions until there are enough to survive a region. */
export function withVotingRegions({ home, readRegions }: Placement, regions: readonly Region[]): Placement {
  const preferred = new Set([...readRegions, ...nearestTo(home, regions).map(({ name }) => name)]);
  return { home, readRegions: [...preferred].slice(0, Math.max(readRegions.length, VOTING_READ_REGIONS)).sort() };
}

/** What surviving a region would add to each write. */
export function writeLatency(placement: Placement, regions: readonly Region[]): string {
  const { home, readRegions } = withVotingRegions(placement, regions);
  const nearest = nearestTo(home, regions).find(({ name }) => readRegions.includes(name));
  return nearest?.millis === undefined
    ? "Writes wait for another region"
    : `Writes wait about ${Math.max(1, Math.round(nearest.millis))} ms for ${nearest.name}`;
}

/** Why a database cannot ask to survive a region, if it cannot. No plan restricts an operator. */
export function survivalRefusal(
  regions: readonly Region[],
  plan: Plan | undefined,
  isOperator: boolean,
): string | undefined {
  if (regions.length <= VOTING_READ_REGIONS) {
    return `Needs 3 regions; the cluster has ${regions.length}`;
  }
  return plan?.survive_max === "node" && !isOperator ? `Not included in the plan ${planName(plan.name)}` : undefined;
}

/** Why a database cannot have this name, if it cannot. */
export function nameError(name: string): string | undefined {
  if ([...name.trim()].length > 100) {
    return "Use at most 100 characters.";
  }
  return name !== "" && name.trim() === "" ? "A name needs more than spaces." : undefined;
}
