// SPDX-License-Identifier: Apache-2.0
import { CircleCheck, CircleSlash, CircleX, Hourglass, TriangleAlert, WifiOff, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { Badge, type Tone } from "../ui/layout";
import type { Group, Replica } from "./status";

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
