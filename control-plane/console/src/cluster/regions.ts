// SPDX-License-Identifier: Apache-2.0
import { formatDuration, plural } from "../lib/format";
import type { Tone } from "../ui/layout";
import { replicasIn, stalest, type Group, type Region } from "./status";

/** What the picture says about a region, for one group. */
export interface RegionSummary {
  hasReplicas: boolean;
  /** Whether the replication lines start here. */
  isSource: boolean;
  /** Whether entries are reaching it. */
  isFlowing: boolean;
  tone: Tone;
  /** The bound for its stalest replica that responds. */
  staleness: string;
  detail: string;
}

export function formatStaleness(millis: number): string {
  return millis === 0 ? "0 ms" : `≤ ${formatDuration(millis)}`;
}

export function summarize(region: Region, group: Group): RegionSummary {
  const replicas = replicasIn(group, region);
  const responding = replicas.filter((replica) => replica.state !== "silent");
  const healthy = responding.filter((replica) => replica.state === "healthy");
  const silentNodes = region.nodes.filter((node) => !node.responds).length;
  const isSource =
    group.leader === undefined ? region.name === group.home : replicas.some((replica) => replica.role === "leader");
  const isImpaired = group.leader === undefined || healthy.length < responding.length;
  const worst = stalest(responding);
  const voters = replicas.filter((replica) => replica.role !== "learner").length;

  let detail = replicas.length === 0 ? "No replica" : plural(replicas.length, "learner");
  if (isSource && group.leader === undefined) {
    detail = "No leader";
  } else if (silentNodes > 0) {
    detail = `${silentNodes} of ${region.nodes.length} unreachable`;
  } else if (voters > 0) {
    detail = `${region.name === group.home ? "Home · " : ""}${plural(voters, "voter")}`;
  }
  return {
    hasReplicas: replicas.length > 0,
    isSource,
    isFlowing: group.leader !== undefined && healthy.length > 0,
    tone: responding.length === 0 ? "danger" : isImpaired ? "warning" : "accent",
    staleness: worst ? formatStaleness(worst.staleness_millis) : responding.length === 0 ? "no answer" : "unknown",
    detail,
  };
}
