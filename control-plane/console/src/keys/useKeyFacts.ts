// SPDX-License-Identifier: Apache-2.0
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useEffect, useId, useState } from "react";
import { useRedis } from "../api/redis";
import type { Bytes } from "../lib/bytes";
import { whenVisible } from "../lib/visibility";
import { readKey, type KeyFacts } from "./keyCommands";

/** Bounds how often a key is read whose short TTL is renewed all the time. */
const RECHECK_MILLIS_MIN = 1000;
/** `setTimeout` fires at once for a longer delay. */
const TIMEOUT_MILLIS_MAX = 2 ** 31 - 1;

interface WatchedKey {
  query: UseQueryResult<KeyFacts | null>;
  /** The key as it was last seen, also after it has gone. */
  last?: KeyFacts;
  /** Whether it has gone, and its TTL had run out by then. */
  hasExpired: boolean;
}

/** Reads a key's facts, and reads them again when its TTL runs out. The name must not change. */
export function useKeyFacts(name: Bytes): WatchedKey {
  const redis = useRedis();
  const query = useQuery({
    // Not by name, so that a key that is opened again never starts with its earlier facts.
    queryKey: ["database", redis.databaseId, "key", useId()],
    queryFn: async ({ signal }) => {
      await whenVisible();
      return readKey(redis, name, signal);
    },
    gcTime: 0,
  });
  const { data, dataUpdatedAt, refetch } = query;
  const [last, setLast] = useState<KeyFacts>();
  if (data && data !== last) {
    setLast(data);
  }

  const expiresAt = data?.expiresAt;
  useEffect(() => {
    if (expiresAt === undefined) {
      return;
    }
    const delay = Math.min(Math.max(expiresAt - Date.now(), RECHECK_MILLIS_MIN), TIMEOUT_MILLIS_MAX);
    const timer = setTimeout(() => void refetch(), delay);
    return () => clearTimeout(timer);
  }, [expiresAt, refetch]);

  return { query, last, hasExpired: data === null && (last?.expiresAt ?? Infinity) <= dataUpdatedAt };
}
