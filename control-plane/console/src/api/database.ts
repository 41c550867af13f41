// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { createContext, use } from "react";
import { api } from "./http";
import type { Survive } from "./survival";

/** A database in the management API, without its secrets. */
export interface Database {
  database_id: string;
  /** The label that its owner chose. */
  database_name: string;
  /** The fixed name that operators and metrics use. */
  name: string;
  customer_id: string;
  configured: boolean;
  home_region: string;
  primary_region: string;
  read_regions: string[];
  /** Empty unless a restore or a change of regions is pending. */
  modifying_state: string;
  /** Absent if the answering node has no replica. */
  asleep?: boolean;
  /** Absent if the answering node has no replica. */
  memory_used_bytes?: number;
  /** What a nearly full node leaves to it; absent unless it holds about that much. */
  memory_share_bytes?: number;
  creation_time: number;
  endpoint: string;
  port: number;
  redis_url: string;
  rest_url: string;
  /** Empty if the node knows no Kafka broker. */
  kafka_endpoints: string[];
  kafka_tls: boolean;
  plan: string;
  limits: Record<string, number | undefined>;
  db_memory_threshold: number;
  eviction_policy: string;
  consistency: { resp: string; rest: string };
  /** Present if a default level is weaker, and the cluster supports this one. */
  suggested_consistency?: "region";
  dedicated: boolean;
  survive: Survive;
  budget: number;
  has_prices: boolean;
  daily_backup_enabled: boolean;
  allowed_ip_ranges: string[];
  requires_signature: boolean;
  /** Absent unless the database was created at run time. */
  read_only_topics?: "none" | "ordinary" | "all";
}

const REFRESH_MILLIS = 15_000;

export function databasePath(id: string): string {
  return `/redis/database/${encodeURIComponent(id)}`;
}

/** The keys of all queries about one database start with `["database", id]`. */
export function databaseQuery(id: string) {
  return queryOptions({
    queryKey: ["database", id, "record"],
    queryFn: ({ signal }) => api<Database>(databasePath(id), { query: { credentials: "hide" }, signal }),
    refetchInterval: REFRESH_MILLIS,
  });
}

export const DatabaseContext = createContext<Database | undefined>(undefined);

/** The database whose page is open. */
export function useDatabase(): Database {
  const database = use(DatabaseContext);
  if (database === undefined) {
    throw new Error("no database is open");
  }
  return database;
}
