// SPDX-License-Identifier: Apache-2.0
import { useQuery, useQueryClient, type UseQueryResult } from "@tanstack/react-query";
import { useMemo } from "react";
import { useDatabase } from "../api/database";
import { api, type RequestOptions } from "../api/http";
import { hasStatus, REFRESH_MILLIS, type Query } from "../queue/QueueClient";
import { toast } from "../ui/toast";
import type { RecordPage, TopicStatistics } from "./types";

/** Calls the routes below `/v2/kafka` for one database. */
export class TopicsClient {
  readonly databaseId: string;

  constructor(databaseId: string) {
    this.databaseId = databaseId;
  }

  /** Calls a route whose path ends with the database's id. */
  ofDatabase<T>(route: string, options?: RequestOptions): Promise<T> {
    return api<T>(`/kafka/${route}/${encodeURIComponent(this.databaseId)}`, options);
  }

  /** Calls a route whose path ends with a topic's id. */
  ofTopic<T>(route: string, topic: string, options?: RequestOptions): Promise<T> {
    return api<T>(`/kafka/${route}/${this.idOf(topic)}`, options);
  }

  create(fields: object): Promise<unknown> {
    return api("/kafka/topic", { method: "POST", body: { ...fields, cluster_id: this.databaseId } });
  }

  statistics(topic: string, signal?: AbortSignal): Promise<TopicStatistics> {
    return this.ofTopic("stats/topic", topic, { signal });
  }

  read(topic: string, query: Query, signal?: AbortSignal): Promise<RecordPage> {
    return api(`/kafka/topic/${this.idOf(topic)}/records`, { query, signal });
  }

  produce(topic: string, body: object, idempotencyKey: string): Promise<{ partition: number; offset: string }> {
    const headers = { "Idempotency-Key": idempotencyKey };
    return api(`/kafka/topic/${this.idOf(topic)}/records`, { method: "POST", body, headers });
  }

  private idOf(topic: string): string {
    return encodeURIComponent(`${this.databaseId}.${topic}`);
  }
}

export function useTopics(): TopicsClient {
  const id = useDatabase().database_id;
  return useMemo(() => new TopicsClient(id), [id]);
}

function useTopicsKey(): string[] {
  return ["database", useDatabase().database_id, "topics"];
}

/** Polls, but does not repeat a request that was refused for good. */
export function useTopicsQuery<T>(
  key: readonly unknown[],
  read: (client: TopicsClient, signal: AbortSignal) => Promise<T>,
  intervalMillis: number | false = REFRESH_MILLIS,
): UseQueryResult<T> {
  const client = useTopics();
  return useQuery<T>({
    queryKey: [...useTopicsKey(), ...key],
    queryFn: ({ signal }) => read(client, signal),
    refetchInterval: ({ state }) => !hasStatus(state.error, 400, 403, 404) && intervalMillis,
  });
}

/** Runs a change and reports its text. It then reloads the view, also after an error: the change may have been applied. */
export function useChange(): (change: (client: TopicsClient) => Promise<string>) => Promise<void> {
  const client = useTopics();
  const queries = useQueryClient();
  const queryKey = useTopicsKey();
  return async (change) => {
    try {
      toast(await change(client));
    } finally {
      void queries.invalidateQueries({ queryKey });
    }
  };
}
