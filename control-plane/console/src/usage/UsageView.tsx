// SPDX-License-Identifier: Apache-2.0
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { api } from "../api/http";
import { formatBytes, formatCount, formatDateTime } from "../lib/format";
import { Segmented } from "../ui/fields";
import { Stat, Stats } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { DATABASE_IS_FULL, messageOf, Notice, QueryView } from "../ui/states";
import { Charts } from "./Charts";
import { DailyUsage } from "./DailyUsage";
import { epochMillisOf, formatCents, lastTenMinutes, type Statistics } from "./statistics";
import { TopCommands } from "./TopCommands";
import "./usage.css";

const PERIODS = [
  { value: "live", label: "Live" },
  { value: "1h", label: "1 hour" },
  { value: "1d", label: "1 day" },
  { value: "7d", label: "7 days" },
];

const LIVE_REFRESH_MILLIS = 5000;
const HISTORY_REFRESH_MILLIS = 60_000;

function Totals({ statistics }: { statistics: Statistics }): ReactNode {
  const { db_memory_threshold: limit, has_prices: hasPrices, budget } = useDatabase();
  const show = (value: number | undefined, format: (value: number) => string): string =>
    value === undefined ? "–" : format(value);
  const today = statistics.daily_net_commands;
  const money = (amount: number): string => formatCents(amount, statistics.currency ?? "");
  return (
    <Stats>
      <Stat
        label="Requests"
        value={show(statistics.total_monthly_requests, formatCount)}
        detail={today === undefined ? "This month" : `This month; ${formatCount(today)} today`}
      />
      <Stat
        label="Memory"
        value={show(statistics.current_storage, formatBytes)}
        detail={limit > 0 ? `Of ${formatBytes(limit)}` : "No limit"}
      />
      <Stat label="Bandwidth" value={show(statistics.total_monthly_bandwidth, formatBytes)} detail="This month" />
      {hasPrices && (
        <Stat
          label="Cost"
          value={show(statistics.total_monthly_billing, money)}
          detail={budget > 0 ? `This month, of ${money(budget)}` : "This month"}
        />
      )}
    </Stats>
  );
}

function Warnings({ statistics }: { statistics: Statistics }): ReactNode {
  const { db_memory_threshold: limit, eviction_policy: policy } = useDatabase();
  const isFull = limit > 0 && (statistics.current_storage ?? 0) >= limit && policy === "noeviction";
  return (
    <>
      {isFull && <Notice tone="danger">{DATABASE_IS_FULL}</Notice>}
      {statistics.budget_exhausted && (
        <Notice tone="warning">
          The monthly budget is used up, so requests are throttled. Raise it under Settings.
        </Notice>
      )}
      {statistics.usage_error && (
        <Notice tone="warning">The totals are unavailable. {messageOf(statistics.usage_error)}</Notice>
      )}
      <MissingNodes nodes={statistics.missing_nodes}>The charts leave them out.</MissingNodes>
    </>
  );
}

function Coverage({ statistics }: { statistics: Statistics }): ReactNode {
  const completeSince = epochMillisOf(statistics.complete_since);
  const isPartial = completeSince > epochMillisOf(statistics.read[0]?.x ?? "");
  return (
    <p className="muted small">
      All nodes together.
      {isPartial && ` Before ${formatDateTime(completeSince)}, some nodes have no samples.`}
    </p>
  );
}

export default function UsageView(): ReactNode {
  const id = useDatabase().database_id;
  const [choice, setChoice] = useState("live");
  const period = choice === "live" ? "1h" : choice;
  const query = useQuery({
    queryKey: ["database", id, "statistics", period],
    queryFn: ({ signal }) => api<Statistics>(`/redis/stats/${encodeURIComponent(id)}`, { query: { period }, signal }),
    refetchInterval: period === "1h" ? LIVE_REFRESH_MILLIS : HISTORY_REFRESH_MILLIS,
    placeholderData: keepPreviousData,
    select: choice === "live" ? lastTenMinutes : undefined,
  });
  return (
    <QueryView query={query} what="the statistics">
      {(statistics) => (
        <>
          <Warnings statistics={statistics} />
          <Totals statistics={statistics} />
          <div className="heading">
            <Coverage statistics={statistics} />
            <Segmented label="Period" options={PERIODS} value={choice} onChange={setChoice} />
          </div>
          <Charts statistics={statistics} />
          <div className="usage-tables">
            <DailyUsage />
            <TopCommands statistics={statistics} />
          </div>
        </>
      )}
    </QueryView>
  );
}
