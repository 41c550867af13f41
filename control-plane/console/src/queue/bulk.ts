// SPDX-License-Identifier: Apache-2.0
import { hasStatus, type Query, type QueueClient } from "./QueueClient";
import type { DeadLetter } from "./types";

// A bulk action names its dead letters by id. It then covers exactly those that the user has confirmed, and a request
// that the browser repeats cannot reach others, such as a retried message that has failed again.

export const BULK_MAX = 5000;

/** They must fit into a URL. */
export const IDS_PER_REQUEST = 100;

export interface Matches {
  /** Oldest first, which keeps the order of a FIFO queue. */
  ids: string[];
  hasMore: boolean;
}

export async function findLetters(queue: QueueClient, filters: Query, signal?: AbortSignal): Promise<Matches> {
  const ids: string[] = [];
  let cursor: string | undefined;
  do {
    const query: Query = { ...filters, order: "earliestFirst", maxBodyBytes: 0, count: BULK_MAX - ids.length, cursor };
    const page = await queue.page<DeadLetter>("/dlq", "messages", query, signal);
    ids.push(...page.items.map((letter) => letter.dlqId));
    cursor = page.cursor;
  } while (cursor !== undefined && ids.length < BULK_MAX);
  return { ids, hasMore: cursor !== undefined };
}

export async function deleteLetters(queue: QueueClient, ids: readonly string[]): Promise<void> {
  await queue.delete("/dlq", { dlqIds: ids });
}

/** Skips letters that are gone. The server refuses the whole request because of one. */
export async function retryLetters(queue: QueueClient, ids: readonly string[]): Promise<void> {
  try {
    await queue.post("/dlq/retry", { dlqIds: ids });
  } catch (error) {
    const left = hasStatus(error, 404) ? (await findLetters(queue, { dlqIds: ids.join() })).ids : ids;
    if (left.length === ids.length) {
      throw error;
    }
    if (left.length > 0) {
      await retryLetters(queue, left);
    }
  }
}
