// SPDX-License-Identifier: Apache-2.0
import type { Survival } from "../api/survival";

/** The result of `GET /v2/cluster/status`. */
export interface ClusterStatus {
  cluster: string;
  served_by: string;
  topology_version: number;
  change?: string;
  regions: Region[];
  groups: Group[];
  edges: Edge[];
}

export interface Region {
  name: string;
  nodes: ClusterNode[];
}

export interface ClusterNode {
  name: string;
  peer: string;
  responds: boolean;
  leaving: boolean;
  version?: string;
  problem?: string;
}

export interface Group extends Survival {
  id: string;
  home: string;
  state: "healthy" | "degraded" | "no-leader" | "starting";
  metadata: boolean;
  dedicated: boolean;
  leader?: string;
  healthy_voters: number;
  replicas: Replica[];
}

export interface Replica {
  node: string;
  role: "leader" | "follower" | "learner";
  state: "healthy" | "lagging" | "hindered" | "stopped" | "missing" | "silent";
  term?: number;
  applied_index?: number;
  lag_entries?: number;
  staleness_millis?: number;
  memory_bytes?: number;
  problem?: string;
}

/** An edge node. Its name, version and counters are its own claims. */
export interface Edge {
  name: string;
  address: string;
  version: string;
  silent_millis: number;
  origins: string[];
  uptime_seconds?: number;
  connections?: number;
  hits?: number;
  misses?: number;
  stale_hits?: number;
  pass_through?: number;
  cache_entries?: number;
  cache_bytes?: number;
}

export function nodesOf(status: ClusterStatus): ClusterNode[] {
  return status.regions.flatMap((region) => region.nodes);
}

export function replicaOn(group: Group, node: string): Replica | undefined {
  return group.replicas.find((replica) => replica.node === node);
}

export function replicasIn(group: Group, region: Region): Replica[] {
  return region.nodes.flatMap((node) => replicaOn(group, node.name) ?? []);
}

export function voterCount(group: Group): number {
  return group.replicas.filter((replica) => replica.role !== "learner").length;
}

/** The one with the oldest data, among those whose staleness is known. */
export function stalest<T extends Replica>(replicas: readonly T[]): (T & { staleness_millis: number }) | undefined {
  return replicas
    .filter((replica): replica is T & { staleness_millis: number } => replica.staleness_millis !== undefined)
    .sort((a, b) => b.staleness_millis - a.staleness_millis)[0];
}
