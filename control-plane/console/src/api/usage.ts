// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { api } from "./http";

export interface Line {
  usage: {
    read_requests: number;
    write_requests: number;
    messages: number;
    bandwidth_bytes: number;
    byte_hours: number;
    produced_records: number;
    consumed_records: number;
    disk_byte_hours: number;
  };
  cost?: { total: string };
}

/** The result of `GET /v2/redis/usage/{id}`. */
export interface MonthUsage extends Line {
  prices?: {
    currency: string;
    per_100k_requests: string;
    per_100k_messages: string;
    per_gib_bandwidth: string;
    per_gib_month: string;
    per_100k_records: string;
    per_gib_month_on_disk: string;
    region_survival_factor: string;
  };
  days: (Line & { day: string })[];
}

/** @param month as in 2027-01; empty for the current one */
export function usageQuery(id: string, month = "") {
  return queryOptions({
    queryKey: ["database", id, "usage", month],
    queryFn: ({ signal }) =>
      api<MonthUsage>(`/redis/usage/${encodeURIComponent(id)}`, { query: { month: month || undefined }, signal }),
  });
}

/** A sentence about the price of surviving a region; empty if that makes no difference. */
export function survivalPrice(prices: MonthUsage["prices"]): string {
  const factor = Number(prices?.region_survival_factor ?? 1);
  return factor === 1 ? "" : `Each day on which the database is set to survive a region costs ${factor} times as much.`;
}
