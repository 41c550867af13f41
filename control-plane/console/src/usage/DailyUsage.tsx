// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { CalendarDays } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { survivalPrice, usageQuery, type Line, type MonthUsage } from "../api/usage";
import { formatBytes, formatCount } from "../lib/format";
import { Select, type Option } from "../ui/fields";
import { Card, Table } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { formatMoney } from "./statistics";

const REFRESH_MILLIS = 30_000;

/** The cluster keeps three months. The current one has no value, so that the server's clock decides. */
function months(): Option<string>[] {
  const now = new Date();
  return [0, 1, 2].map((back) => {
    const start = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back));
    return {
      value: back === 0 ? "" : start.toISOString().slice(0, 7),
      label: start.toLocaleDateString("en-US", { month: "long", year: "numeric", timeZone: "UTC" }),
    };
  });
}

interface RowProps {
  label: string;
  line: Line;
  hasTopics: boolean;
  currency?: string;
}

function Row({ label, line, hasTopics, currency }: RowProps): ReactNode {
  return (
    <tr>
      <th scope="row" className="truncate">
        {label}
      </th>
      <td className="number">{formatCount(line.usage.read_requests)}</td>
      <td className="number">{formatCount(line.usage.write_requests)}</td>
      <td className="number">{formatCount(line.usage.messages)}</td>
      <td className="number">{formatBytes(line.usage.bandwidth_bytes)}</td>
      <td className="number">{formatBytes(line.usage.byte_hours)}·h</td>
      {hasTopics && (
        <>
          <td className="number">{formatCount(line.usage.produced_records)}</td>
          <td className="number">{formatCount(line.usage.consumed_records)}</td>
          <td className="number">{formatBytes(line.usage.disk_byte_hours)}·h</td>
        </>
      )}
      {currency && <td className="number">{formatMoney(line.cost?.total ?? 0, currency)}</td>}
    </tr>
  );
}

function Days({ month }: { month: MonthUsage }): ReactNode {
  if (month.days.length === 0) {
    return (
      <EmptyState icon={CalendarDays} title="No usage in this month">
        Send a command to the database, or choose another month.
      </EmptyState>
    );
  }
  const currency = month.prices?.currency;
  const hasTopics = month.usage.produced_records > 0 || month.usage.disk_byte_hours > 0;
  const titles = [
    ...["Reads", "Writes", "Messages", "Bandwidth", "Storage"],
    ...(hasTopics ? ["Produced", "Consumed", "Disk"] : []),
    ...(currency ? ["Cost"] : []),
  ];
  return (
    <Table label="Usage by day">
      <thead>
        <tr>
          <th>Day (UTC)</th>
          {titles.map((title) => (
            <th key={title} className="number">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {month.days.toReversed().map((day) => (
          <Row key={day.day} label={day.day} line={day} hasTopics={hasTopics} currency={currency} />
        ))}
      </tbody>
      <tfoot className="usage-total">
        <Row label="Total" line={month} hasTopics={hasTopics} currency={currency} />
      </tfoot>
    </Table>
  );
}

export function DailyUsage(): ReactNode {
  const id = useDatabase().database_id;
  const [month, setMonth] = useState("");
  const query = useQuery({
    ...usageQuery(id, month),
    refetchInterval: month === "" && REFRESH_MILLIS,
  });
  const prices = query.data?.prices;
  return (
    <Card
      title="Daily usage"
      description={
        prices &&
        `${prices.per_100k_requests} ${prices.currency} per 100,000 requests, ` +
          `${prices.per_100k_messages} ${prices.currency} per 100,000 messages, ${prices.per_gib_bandwidth} ${prices.currency} per GiB of ` +
          `bandwidth, ${prices.per_gib_month} ${prices.currency} per GiB stored for a month. ` +
          `Topics: ${prices.per_100k_records} ${prices.currency} per 100,000 records, ` +
          `${prices.per_gib_month_on_disk} ${prices.currency} per GiB on disk for a month. ` +
          `Storage is counted in byte-hours. ${survivalPrice(prices)}`
      }
      actions={<Select label="Month" isLabelHidden options={months()} value={month} onChange={setMonth} />}
      isFlush
    >
      <QueryView query={query} what="the daily usage">
        {(usage) => <Days month={usage} />}
      </QueryView>
    </Card>
  );
}
