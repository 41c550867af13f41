// SPDX-License-Identifier: Apache-2.0
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { databasePath, useDatabase } from "../api/database";
import { api, ApiError } from "../api/http";

// The results of the diagnostics routes; see docs/guides/console.md. Keys and arguments are in base64.

export interface SlowCommand {
  node: string;
  id: number;
  time: number;
  duration_micros: number;
  arguments: string[];
  address: string;
  client_name: string;
}

export interface SlowCommands {
  commands: SlowCommand[];
  total: number;
  nodes: { node: string; threshold_micros: number }[];
  missing_nodes: string[];
}

export interface Coverage {
  nodes: string[];
  missing_nodes: string[];
}

export interface Client {
  node: string;
  id: number;
  address: string;
  name: string;
  user: string;
  library: string;
  library_version: string;
  age_seconds: number;
  idle_seconds: number;
  last_command: string;
  flags: string;
  memory_bytes: number;
}

export interface ConnectedClients extends Coverage {
  clients: Client[];
  total: number;
}

export interface HotKey {
  key: string;
  db: number;
  commands: number;
  nodes: { node: string; commands: number }[];
}

export interface HotKeySample extends Coverage {
  keys: HotKey[];
  commands: number;
  seconds: number;
}

export interface MonitorEvent extends Coverage {
  commands: { node: string; time_micros: number; db: number; address: string; arguments: string[] }[];
  dropped: number;
}

const LIST_MAX = 1000;
const REFRESH_MILLIS = 5000;

export function useRoute(route: string): string {
  return `${databasePath(useDatabase().database_id)}/${route}`;
}

export function isForbidden(error: unknown): error is ApiError {
  return error instanceof ApiError && error.status === 403;
}

/** Polls a list. These routes run no command, so they are not billed. */
export function usePolledList<T>(route: "slowlog" | "clients", search?: string): UseQueryResult<T> {
  const id = useDatabase().database_id;
  const path = useRoute(route);
  return useQuery<T>({
    queryKey: ["database", id, "diagnostics", route, search],
    queryFn: ({ signal }) => api<T>(path, { query: { limit: LIST_MAX, search }, signal }),
    // Each refusal is a line in the node's audit log.
    refetchInterval: (query) => !isForbidden(query.state.error) && REFRESH_MILLIS,
    placeholderData: (previous) => previous,
  });
}
