// SPDX-License-Identifier: Apache-2.0
import type { Tone } from "../ui/layout";
import { nodesOf, replicaOn, type ClusterNode, type ClusterStatus, type Group, type Replica } from "./status";

export const EVENTS_MAX = 100;

export interface ClusterEvent {
  id: number;
  /** When the page noticed it. */
  epochMillis: number;
  tone: Tone;
  text: string;
}

/** A node's last answer. */
export interface Sighting {
  epochMillis: number;
  version?: string;
  /** By group. */
  replicas: ReadonlyMap<string, Replica | undefined>;
}

/** The latest status, and what the page remembers of earlier ones. */
export interface History {
  status: ClusterStatus;
  epochMillis: number;
  /** By node. */
  sightings: ReadonlyMap<string, Sighting | undefined>;
  /** By group: its leader, or else the last one that it had. */
  leaders: ReadonlyMap<string, string | undefined>;
  /** Newest first. */
  events: readonly ClusterEvent[];
}

type Change = Pick<ClusterEvent, "tone" | "text">;

function nodeChange(before: ClusterNode | undefined, node: ClusterNode, lastVersion?: string): Change | undefined {
  if (before === undefined) {
    return { tone: "info", text: `${node.name} joined the cluster` };
  }
  if (!node.responds) {
    return before.responds ? { tone: "danger", text: `${node.name} stopped responding` } : undefined;
  }
  if (lastVersion !== undefined && lastVersion !== node.version) {
    return { tone: "info", text: `${node.name} now runs version ${node.version}` };
  }
  return before.responds ? undefined : { tone: "success", text: `${node.name} responds again` };
}

function groupChange(before: Group | undefined, group: Group, lastLeader?: string): Change | undefined {
  if (before === undefined) {
    return { tone: "info", text: `Group ${group.id} was added` };
  }
  if (group.leader === before.leader) {
    return undefined;
  }
  if (group.leader === undefined) {
    return { tone: "danger", text: `Group ${group.id} has no leader` };
  }
  return lastLeader === undefined || lastLeader === group.leader
    ? { tone: "success", text: `${group.leader} became leader of ${group.id}` }
    : { tone: "accent", text: `${group.leader} replaced ${lastLeader} as leader of ${group.id}` };
}

/** Causes come before their effects: nodes before groups. */
function changesSince(history: History, status: ClusterStatus): Change[] {
  const before = history.status;
  const oldNodes = new Map(nodesOf(before).map((node) => [node.name, node]));
  const oldGroups = new Map(before.groups.map((group) => [group.id, group]));
  const nodes = nodesOf(status);
  const texts = [
    ...[...oldNodes.keys()]
      .filter((name) => !nodes.some((node) => node.name === name))
      .map((name) => `${name} left the cluster`),
    ...[...oldGroups.keys()]
      .filter((id) => !status.groups.some((group) => group.id === id))
      .map((id) => `Group ${id} was removed`),
    ...(before.change !== undefined && before.change !== status.change ? [`Ended: ${before.change}`] : []),
    ...(status.change !== undefined && before.change !== status.change ? [`Started: ${status.change}`] : []),
  ];
  return [
    ...nodes.flatMap(
      (node) => nodeChange(oldNodes.get(node.name), node, history.sightings.get(node.name)?.version) ?? [],
    ),
    ...status.groups.flatMap(
      (group) => groupChange(oldGroups.get(group.id), group, history.leaders.get(group.id)) ?? [],
    ),
    ...texts.map((text): Change => ({ tone: "info", text })),
  ];
}

/** Adds a status that has just arrived. It forgets nodes and groups that no longer exist. */
export function observe(history: History | undefined, status: ClusterStatus, epochMillis: number): History {
  const sightingOf = (node: ClusterNode): Sighting | undefined =>
    node.responds
      ? {
          epochMillis,
          version: node.version,
          replicas: new Map(status.groups.map((group) => [group.id, replicaOn(group, node.name)])),
        }
      : history?.sightings.get(node.name);
  const earlier = history?.events ?? [];
  const firstId = (earlier[0]?.id ?? 0) + 1;
  const events = (history === undefined ? [] : changesSince(history, status))
    .map((change, index) => ({ ...change, id: firstId + index, epochMillis }))
    .reverse();
  return {
    status,
    epochMillis,
    sightings: new Map(nodesOf(status).map((node) => [node.name, sightingOf(node)])),
    leaders: new Map(status.groups.map((group) => [group.id, group.leader ?? history?.leaders.get(group.id)])),
    events: [...events, ...earlier].slice(0, EVENTS_MAX),
  };
}
