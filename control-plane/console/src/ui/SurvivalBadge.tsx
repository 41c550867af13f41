// SPDX-License-Identifier: Apache-2.0
import { Shield, ShieldAlert, ShieldCheck } from "lucide-react";
import type { ReactNode } from "react";
import { isAtRisk, survivalLabel, type Survival } from "../api/survival";
import { Badge } from "./layout";

const LOOKS = {
  atRisk: { tone: "warning", icon: ShieldAlert },
  node: { tone: "neutral", icon: Shield },
  region: { tone: "success", icon: ShieldCheck },
} as const;

/** Shows nothing while the survival is unknown. */
export function SurvivalBadge({ survival }: { survival?: Survival }): ReactNode {
  return (
    survival && (
      <span title={`It is meant to survive the loss of a ${survival.survive}.`}>
        <Badge {...LOOKS[isAtRisk(survival) ? "atRisk" : survival.survive]}>{survivalLabel(survival)}</Badge>
      </span>
    )
  );
}
