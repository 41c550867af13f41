// SPDX-License-Identifier: Apache-2.0
import { CircleCheck, CircleSlash, CircleX, Hourglass, TriangleAlert, WifiOff, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { Badge, type Tone } from "../ui/layout";
import type { ClusterNode, Group, Replica } from "./status";

/** How a state is shown. Each has words and an icon besides its colour. */
export interface Look {
  label: string;
  tone: Tone;
  icon: LucideIcon;
}

export const REPLICA_LOOKS: Record<Replica["state"], Look> = {
  healthy: { label: "Healthy", tone: "success", icon: CircleCheck },
  lagging: { label: "Lagging", tone: "warning", icon: Hourglass },
  hindered: { label: "Hindered", tone: "warning", icon: TriangleAlert },
  missing: { label: "Missing", tone: "warning", icon: CircleSlash },
  stopped: { label: "Stopped", tone: "danger", icon: CircleX },
  silent: { label: "Unreachable", tone: "danger", icon: WifiOff },
};

const UNHEALTHY: Look = { label: "Unhealthy", tone: "warning", icon: TriangleAlert };

/** A problem of the node, such as full memory, also shows if its replica is healthy. */
export function lookOf(node: Pick<ClusterNode, "responds" | "problem">, replica?: Pick<Replica, "state">): Look {
  const state = replica?.state ?? (node.responds ? "healthy" : "silent");
  return state === "healthy" && node.problem !== undefined ? UNHEALTHY : REPLICA_LOOKS[state];
}

export const GROUP_LOOKS: Record<Group["state"], Look> = {
  healthy: REPLICA_LOOKS.healthy,
  degraded: { label: "Degraded", tone: "warning", icon: TriangleAlert },
  "no-leader": { label: "No leader", tone: "danger", icon: CircleX },
  starting: { label: "Starting", tone: "info", icon: Hourglass },
};

export const ROLE_LABELS: Record<Replica["role"], string> = {
  leader: "Leader",
  follower: "Follower",
  learner: "Learner",
};

export function StateBadge({ look }: { look: Look }): ReactNode {
  return (
    <Badge tone={look.tone} icon={look.icon}>
      {look.label}
    </Badge>
  );
}
