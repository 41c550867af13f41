// SPDX-License-Identifier: Apache-2.0
import { useQuery, useQueryClient, type UseQueryResult } from "@tanstack/react-query";
import { useMemo } from "react";
import { databasePath, useDatabase } from "../api/database";
import { api, ApiError, noResponse, request, type RequestOptions } from "../api/http";
import type { QueueOverview } from "./types";

export type Query = RequestOptions["query"];

export interface Page<T> {
  items: T[];
  /** Absent on the last page. */
  cursor?: string;
}

export const REFRESH_MILLIS = 5000;
export const LIVE_REFRESH_MILLIS = 1500;

/** A name as a part of a path. A browser resolves `.` and `..`, even if escaped, which would select another route. */
export function segment(name: string): string {
  if (/^\.{0,2}$/.test(name)) {
    throw new Error(`A browser cannot address the name “${name}”.`);
  }
  return encodeURIComponent(name);
}

export function hasStatus(error: unknown, ...statuses: number[]): boolean {
  return error instanceof ApiError && statuses.includes(error.status);
}

/** Calls a database's QStash API. Paths are below its `/v2`. */
export class QueueClient {
  private readonly base: string;

  constructor(databaseId: string) {
    this.base = `${databasePath(databaseId)}/qstash/v2`;
  }

  get<T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> {
    return api<T>(this.base + path, { query, signal });
  }

  post<T>(path: string, body?: unknown, headers?: Record<string, string>): Promise<T> {
    return api<T>(this.base + path, { method: "POST", body, headers });
  }

  delete<T>(path: string, body?: unknown): Promise<T> {
    return api<T>(this.base + path, { method: "DELETE", body });
  }

  /** @param field has the items; without it, the response is an array and a header has the cursor */
  async page<T>(path: string, field: string | undefined, query: Query, signal?: AbortSignal): Promise<Page<T>> {
    if (field !== undefined) {
      const page = await this.get<Record<string, unknown>>(path, query, signal);
      return { items: page[field] as T[], cursor: page.cursor as string | undefined };
    }
    const response = await request(this.base + path, { query, signal });
    const items = (await response.json().catch(() => Promise.reject(noResponse()))) as T[];
    return { items, cursor: response.headers.get("Upstash-Cursor") ?? undefined };
  }
}

export function useQueue(): QueueClient {
  const id = useDatabase().database_id;
  return useMemo(() => new QueueClient(id), [id]);
}

/** The prefix of the keys of all queries about the open database's queue. */
export function useQueueKey(): string[] {
  return ["database", useDatabase().database_id, "queue"];
}

/** Reloads all that is shown. */
export function useRefresh(): () => void {
  const client = useQueryClient();
  const queryKey = useQueueKey();
  return () => void client.invalidateQueries({ queryKey });
}

/** Polls as often as `interval` says, but does not repeat a request that was refused for good. */
export function useQueueQuery<T>(
  key: readonly unknown[],
  read: (queue: QueueClient, signal: AbortSignal) => Promise<T>,
  interval: (data: T | undefined) => number | false = () => REFRESH_MILLIS,
): UseQueryResult<T> {
  const queue = useQueue();
  return useQuery<T>({
    queryKey: [...useQueueKey(), ...key],
    queryFn: ({ signal }) => read(queue, signal),
    refetchInterval: ({ state }) => !hasStatus(state.error, 400, 403, 404, 501) && interval(state.data),
  });
}

export function useOverview(isPolled: boolean): UseQueryResult<QueueOverview> {
  return useQueueQuery(
    ["overview"],
    (queue, signal) => queue.get<QueueOverview>("/meridian/overview", {}, signal),
    () => isPolled && REFRESH_MILLIS,
  );
}
