// SPDX-License-Identifier: Apache-2.0
import { fromBase64, fromText, toBase64, toLatin1 } from "../lib/bytes";
import { PREVIEW_BYTES, readValue } from "./records";
import type { TopicsClient } from "./TopicsClient";
import type { TopicRecord } from "./types";

const PAGE = { limit: 500, value_bytes: 256 * 1024 };
export const MATCHES_MAX = 500;

/** Looks for a text in the keys, headers and values of all partitions, newest first, a page of each in turn. */
export class RecordSearch {
  matches: TopicRecord[] = [];
  searched = 0;
  /** The records of which the server has returned only a part of the key or the headers. */
  truncated = 0;
  private readonly client: TopicsClient;
  private readonly topic: string;
  private readonly needle: string;
  /** The partitions with records left, and the offset before which those lie. */
  private left?: { partition: number; before: string }[];

  constructor(client: TopicsClient, topic: string, text: string) {
    this.client = client;
    this.topic = topic;
    this.needle = toLatin1(fromText(text));
  }

  get hasSearchedAll(): boolean {
    return this.left?.length === 0;
  }

  get isComplete(): boolean {
    return this.hasSearchedAll || this.matches.length >= MATCHES_MAX;
  }

  private async isMatch(record: TopicRecord): Promise<boolean> {
    const encoded = [record.key, record.value, ...record.headers.map(({ value }) => value)];
    const texts = [
      ...encoded.map((each) => atob(each ?? "")),
      ...record.headers.map(({ key }) => toLatin1(fromText(key))),
    ];
    if (texts.some((text) => text.includes(this.needle))) {
      return true;
    }
    const isCut = atob(record.value ?? "").length < record.value_size;
    return isCut && toLatin1(await readValue(this.client, this.topic, record)).includes(this.needle);
  }

  async step(signal: AbortSignal): Promise<void> {
    const [next, ...rest] =
      this.left ??
      (await this.client.statistics(this.topic, signal)).partitions
        .filter((each) => each.start_offset !== each.end_offset)
        .map((each) => ({ partition: each.partition, before: each.end_offset }));
    if (next === undefined) {
      this.left = [];
      return;
    }
    const page = await this.client.read(this.topic, { ...PAGE, ...next }, signal);
    const found: TopicRecord[] = [];
    for (const record of page.records) {
      if (await this.isMatch(record)) {
        const preview = record.value && toBase64(fromBase64(record.value).slice(0, PREVIEW_BYTES + 1));
        found.push({ ...record, value: preview });
      }
      signal.throwIfAborted();
    }
    this.matches = [...this.matches, ...found].sort((a, b) => b.timestamp - a.timestamp);
    this.searched += page.records.length;
    this.truncated += page.records.filter(
      (each) => each.headers_truncated || atob(each.key ?? "").length < each.key_size,
    ).length;
    const hasMore = BigInt(page.from_offset) > BigInt(page.start_offset);
    this.left = hasMore ? [...rest, { ...next, before: page.from_offset }] : rest;
  }
}
