// SPDX-License-Identifier: Apache-2.0
import { concatBytes, fromBase64, fromEscaped, toBase64, type Bytes } from "../lib/bytes";
import { formatDateTime } from "../lib/format";
import { whenVisible } from "../lib/visibility";
import type { TopicsClient } from "./TopicsClient";
import type { Partition, TopicRecord } from "./types";

export const PAGE_RECORDS = 50;
export const PREVIEW_BYTES = 200;

/** The view of all partitions reads this many, with a request for each. */
export const MERGED_PARTITIONS_MAX = 8;

/** The most that the API returns of a value at a time. */
const PART_BYTES = 256 * 1024;
const DATE_MILLIS_MAX = 8.64e15;

export function isOffset(text: string): boolean {
  return /^\d{1,19}$/.test(text) && BigInt(text) < 2n ** 63n;
}

/** A producer may choose any timestamp, even one that is no date. */
export function formatTimestamp(millis: number): string {
  return millis < 0 || millis > DATE_MILLIS_MAX ? "No valid time" : formatDateTime(millis);
}

/** The partitions that have records, the one written last first. */
export function byLastAppend(partitions: readonly Partition[]): Partition[] {
  return partitions
    .filter((each) => each.start_offset !== each.end_offset)
    .sort((a, b) => b.last_append_time - a.last_append_time);
}

/** Merges pages by time, newest first. Each partition keeps its order, whatever its timestamps are. */
export function mergeNewest(pages: readonly (readonly TopicRecord[])[], count: number): TopicRecord[] {
  const stacks = pages.map((page) => [...page]);
  const timeOf = (stack: TopicRecord[]): number => stack.at(-1)?.timestamp ?? -Infinity;
  const merged: TopicRecord[] = [];
  while (merged.length < count) {
    const newest = stacks.reduce((best, stack) => (timeOf(stack) > timeOf(best) ? stack : best), []).pop();
    if (newest === undefined) {
      break;
    }
    merged.push(newest);
  }
  return merged;
}

/** Reads a topic's newest records again and again, but only from the partitions that have changed. */
export class NewestRecords {
  private known = new Map<string, TopicRecord[]>();

  async read(
    client: TopicsClient,
    topic: string,
    signal: AbortSignal,
  ): Promise<{ records: TopicRecord[]; partitions: number }> {
    const written = byLastAppend((await client.statistics(topic, signal)).partitions);
    const pages = await Promise.all(
      written.slice(0, MERGED_PARTITIONS_MAX).map(async (partition) => {
        const version = JSON.stringify(partition);
        const query = { partition: partition.partition, limit: PAGE_RECORDS, value_bytes: PREVIEW_BYTES + 1 };
        return [version, this.known.get(version) ?? (await client.read(topic, query, signal)).records] as const;
      }),
    );
    this.known = new Map(pages);
    return { records: mergeNewest([...this.known.values()], PAGE_RECORDS), partitions: written.length };
  }
}

/** Reads a part of a record's value. */
export async function readPart(
  client: TopicsClient,
  topic: string,
  { partition, offset, timestamp }: TopicRecord,
  range: { from: number; bytes: number },
  signal?: AbortSignal,
): Promise<Bytes> {
  const query = { partition, offset, limit: 1, value_from: range.from, value_bytes: range.bytes };
  const [found] = (await client.read(topic, query, signal)).records;
  if (found?.offset !== offset || found.timestamp !== timestamp) {
    throw new Error("Retention or compaction has removed this record.");
  }
  return fromBase64(found.value ?? "");
}

export async function readValue(client: TopicsClient, topic: string, record: TopicRecord): Promise<Bytes> {
  const parts: Bytes[] = [];
  for (let from = 0; from < record.value_size; from += PART_BYTES) {
    await whenVisible();
    parts.push(await readPart(client, topic, record, { from, bytes: PART_BYTES }));
  }
  return concatBytes(parts);
}

/** Headers for the API, from lines of `name: value` with escapes. Undefined if a line has no name. */
export function parseHeaders(text: string): TopicRecord["headers"] | undefined {
  const encode = (part: string): string => toBase64(fromEscaped(part.trim()));
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return lines.some((line) => !/^\s*[^:\s][^:]*:/.test(line))
    ? undefined
    : lines.map((line) => ({
        key: encode(line.slice(0, line.indexOf(":"))),
        value: encode(line.slice(line.indexOf(":") + 1)),
      }));
}

/** Such as "0–3, 7". */
export function formatRanges(numbers: readonly number[]): string {
  const ranges: [number, number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last !== undefined && number <= last[1] + 1) {
      last[1] = number;
    } else {
      ranges.push([number, number]);
    }
  }
  return ranges.map(([from, to]) => (from === to ? from : `${from}–${to}`)).join(", ");
}
