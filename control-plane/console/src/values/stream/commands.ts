// SPDX-License-Identifier: Apache-2.0
import { asArray, asBytes, asMap, asNumber, asPairs, asText, RedisError, type Reply } from "../../api/resp";
import type { Bytes } from "../../lib/bytes";
import { ConflictError, write } from "../common/changes";
import type { Target } from "../common/context";
import { shrinking } from "../common/limits";
import { asElement, indexedPage, PAGE_ROWS, pageOfIds, readBatch, type Element, type Position } from "../common/paging";

export interface Entry {
  id: string;
  fields: { name: Element; value: Element }[];
}

export interface Group {
  name: Bytes;
  consumers: number;
  pending: number;
  lastDeliveredId: string;
  /** Unknown after entries in the unread part were deleted. */
  lag?: number;
}

export interface Consumer {
  name: Bytes;
  pending: number;
  idleMillis: number;
}

export interface PendingEntry {
  id: string;
  consumer: Bytes;
  idleMillis: number;
  deliveries: number;
}

/** IDs outside the years 2001 to 2286 were chosen by the producer, and are not times. */
export function timeOf(id: string): number | undefined {
  return /^\d{13}-/.test(id) ? parseInt(id, 10) : undefined;
}

export function isStreamId(text: string): boolean {
  return /^\d+(-\d+)?$/.test(text) && text.split("-").every((part) => BigInt(part) < 2n ** 64n);
}

function asEntry(reply: Reply): Entry {
  const [id, fields] = asArray(reply);
  return {
    id: asText(id),
    fields: asPairs(fields).map(([name, value]) => ({ name: asElement(name), value: asElement(value) })),
  };
}

/** @param newestId where the first page starts */
export async function readEntries(target: Target, newestId: string, position: Position, signal: AbortSignal) {
  const from = position.cursor ?? newestId;
  const [{ reply, count }, total] = await Promise.all([
    readBatch(target, PAGE_ROWS + 1, (n) => ["XREVRANGE", from, "-", "COUNT", n], signal),
    target.redis.read(["XLEN", target.key], signal),
  ]);
  return { ...pageOfIds(reply.map(asEntry), count, position), total: asNumber(total) };
}

/** XINFO has no paging, so the page is cut from its whole reply. */
function pageOfInfo<Row>(reply: Reply, position: Position, parse: (info: Map<string, Reply>) => Row) {
  const all = asArray(reply);
  const rows = all.slice(position.offset, position.offset + PAGE_ROWS).map((info) => parse(asMap(info)));
  return { ...indexedPage(rows, position, all.length), total: all.length };
}

export async function readGroups({ redis, key }: Target, position: Position, signal: AbortSignal) {
  return pageOfInfo(await redis.read(["XINFO", "GROUPS", key], signal), position, (info): Group => ({
    name: asBytes(info.get("name")),
    consumers: asNumber(info.get("consumers")),
    pending: asNumber(info.get("pending")),
    lastDeliveredId: asText(info.get("last-delivered-id")),
    lag: info.get("lag") === null ? undefined : asNumber(info.get("lag")),
  }));
}

export async function readConsumers({ redis, key }: Target, group: Bytes, position: Position, signal: AbortSignal) {
  return pageOfInfo(await redis.read(["XINFO", "CONSUMERS", key, group], signal), position, (info): Consumer => ({
    name: asBytes(info.get("name")),
    pending: asNumber(info.get("pending")),
    idleMillis: asNumber(info.get("idle")),
  }));
}

function asPendingEntry(reply: Reply): PendingEntry {
  const [id, consumer, idle, deliveries] = asArray(reply);
  return { id: asText(id), consumer: asBytes(consumer), idleMillis: asNumber(idle), deliveries: asNumber(deliveries) };
}

export async function readPending({ redis, key }: Target, group: Bytes, position: Position, signal: AbortSignal) {
  const [page, summary] = await Promise.all([
    shrinking(PAGE_ROWS + 1, async (count) => {
      const reply = await redis.read(["XPENDING", key, group, position.cursor ?? "-", "+", count], signal);
      return pageOfIds(asArray(reply).map(asPendingEntry), count, position);
    }),
    redis.read(["XPENDING", key, group], signal),
  ]);
  return { ...page, total: asNumber(asArray(summary)[0]) };
}

/** @param fields names and values in turn */
export async function addEntry(target: Target, id: string, fields: Bytes[]): Promise<void> {
  if ((await write(target, ["XADD", target.key, "NOMKSTREAM", id, ...fields])) === null) {
    throw new ConflictError("noKey");
  }
}

export async function removeEntry(target: Target, id: string): Promise<void> {
  if ((await write(target, ["XDEL", target.key, id])) === 0n) {
    throw new ConflictError("removed");
  }
}

export async function createGroup(target: Target, name: Bytes, lastDeliveredId: string): Promise<void> {
  try {
    await write(target, ["XGROUP", "CREATE", target.key, name, lastDeliveredId]);
  } catch (error) {
    throw error instanceof RedisError && error.message.startsWith("BUSYGROUP") ? new ConflictError("exists") : error;
  }
}

export async function destroyGroup(target: Target, name: Bytes): Promise<void> {
  if ((await write(target, ["XGROUP", "DESTROY", target.key, name])) === 0n) {
    throw new ConflictError("removed");
  }
}

export async function acknowledge(target: Target, group: Bytes, id: string): Promise<void> {
  if ((await write(target, ["XACK", target.key, group, id])) === 0n) {
    throw new Error("The entry is not pending any more.");
  }
}
