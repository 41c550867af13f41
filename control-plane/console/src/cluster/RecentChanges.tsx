// SPDX-License-Identifier: Apache-2.0
import { CircleCheck, CircleX, Crown, Info, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { formatTime } from "../lib/format";
import { Card, type Tone } from "../ui/layout";
import type { ClusterEvent } from "./history";

const ICONS: Partial<Record<Tone, LucideIcon>> = { accent: Crown, success: CircleCheck, danger: CircleX };

export function RecentChanges({ events }: { events: readonly ClusterEvent[] }): ReactNode {
  return (
    <Card title="Recent changes" isFlush>
      <div className="cluster-events" role="log" aria-label="Recent changes" tabIndex={0}>
        {events.map(({ id, tone, text, epochMillis }) => {
          const Icon = ICONS[tone] ?? Info;
          return (
            <p key={id} className={`cluster-event tone-${tone}`}>
              <Icon aria-hidden />
              <span className="grow wrap">{text}</span>
              <time className="muted small">{formatTime(epochMillis)}</time>
            </p>
          );
        })}
        {events.length === 0 && (
          <p className="cluster-hint">
            None yet. Elections and nodes that come or go appear here while this view is open.
          </p>
        )}
      </div>
    </Card>
  );
}
