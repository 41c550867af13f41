// SPDX-License-Identifier: Apache-2.0
import { CalendarDays, Pause } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { formatBytes, formatCount, formatDuration } from "../lib/format";
import { Bar } from "../ui/Bar";
import { Button } from "../ui/Button";
import { Facts } from "../ui/Facts";
import { Card, Stat, Stats, Table } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { ConfirmButton } from "./actions";
import { ConnectCard } from "./ConnectCard";
import { PublishButton } from "./PublishDialog";
import { useOverview } from "./QueueClient";
import type { Day, QueueOverview } from "./types";

const RECENT_DAYS = 7;

function Days({ days }: { days: readonly Day[] }): ReactNode {
  const [showsAll, setShowsAll] = useState(false);
  const shown = days.toSorted((a, b) => b.date.localeCompare(a.date)).slice(0, showsAll ? undefined : RECENT_DAYS);
  const peak = Math.max(...shown.map((day) => day.published));
  if (days.length === 0) {
    return (
      <EmptyState icon={CalendarDays} title="No messages yet">
        Publish one here, or connect a client.
      </EmptyState>
    );
  }
  return (
    <div className="queue-list">
      <Table label="Messages by day">
        <thead>
          <tr>
            <th>Day</th>
            <th className="number">Published</th>
            <th className="number">Delivered</th>
            <th className="number">Failed</th>
            <th className="number wide-only">Canceled</th>
            <th className="number wide-only">Attempts</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((day) => (
            <tr key={day.date}>
              <th scope="row" className="queue-day">
                {day.date}
                <Bar share={day.published / peak} />
              </th>
              <td className="number">{formatCount(day.published)}</td>
              <td className="number">{formatCount(day.delivered)}</td>
              <td className="number">{formatCount(day.failed)}</td>
              <td className="number wide-only">{formatCount(day.canceled)}</td>
              <td className="number wide-only">{formatCount(day.attempts)}</td>
            </tr>
          ))}
        </tbody>
      </Table>
      {shown.length < days.length && (
        <div className="queue-pager">
          <Button size="sm" variant="quiet" onPress={() => setShowsAll(true)}>
            Show all {days.length} days
          </Button>
        </div>
      )}
    </div>
  );
}

function Limits({ overview: { limits, paused } }: { overview: QueueOverview }): ReactNode {
  return (
    <Card
      title="Limits"
      actions={
        !paused && (
          <ConfirmButton
            label="Pause the queue"
            icon={Pause}
            question="Pause all deliveries?"
            change={(queue) => queue.post("/meridian/pause").then(() => "Paused the queue")}
          >
            No message is sent, no schedule fires and no workflow advances until you resume. Publishing still works.
          </ConfirmButton>
        )
      }
    >
      <Facts
        facts={[
          ["Messages a day", limits.messagesPerDay === 0 ? "No limit" : formatCount(limits.messagesPerDay)],
          ["Message size", formatBytes(limits.messageBytes)],
          ["Delay", formatDuration(limits.delayMillis)],
          ["Response time", formatDuration(limits.timeoutMillis)],
          ["Retries", `Up to ${formatCount(limits.retries)}`],
          ["Requests in flight", `${formatCount(limits.parallelism)}; ${formatCount(limits.hostParallelism)} per host`],
          ["Schedules", formatCount(limits.schedules)],
          ["FIFO queues", formatCount(limits.queues)],
          ["URL groups", formatCount(limits.urlGroups)],
          ["Log", `${formatDuration(limits.logMillis)} or ${formatBytes(limits.logBytes)}`],
        ]}
      />
    </Card>
  );
}

export function Overview(): ReactNode {
  // QueueView polls it.
  const query = useOverview(false);
  const memoryLimit = useDatabase().db_memory_threshold;
  return (
    <QueryView query={query} what="the queue">
      {(overview) => {
        const today = overview.days.find(({ date }) => new Date(overview.time).toISOString().startsWith(date));
        return (
          <>
            <Stats>
              <Stat label="Backlog" value={formatCount(overview.backlog)} detail="waiting for delivery" />
              <Stat label="Active" value={formatCount(overview.active)} detail="requests in flight" />
              <Stat
                label="Dead letters"
                value={formatCount(overview.deadLetters - overview.deadRuns)}
                detail={`kept for ${formatDuration(overview.limits.deadLetterMillis)}`}
              />
              <Stat label="Failed runs" value={formatCount(overview.deadRuns)} detail="can be resumed" />
              <Stat
                label="Delivered today"
                value={formatCount(today?.delivered ?? 0)}
                detail={`of ${formatCount(today?.published ?? 0)} published`}
              />
              <Stat
                label="Memory"
                value={formatBytes(overview.memoryBytes)}
                detail={`of the database’s ${formatBytes(memoryLimit)}`}
              />
            </Stats>
            <div className="grid queue-columns">
              <div className="stack">
                <Card title="Messages by day" description="Days are in UTC." actions={<PublishButton />} isFlush>
                  <Days days={overview.days} />
                </Card>
                <Limits overview={overview} />
              </div>
              <ConnectCard />
            </div>
          </>
        );
      }}
    </QueryView>
  );
}
