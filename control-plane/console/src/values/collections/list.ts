// SPDX-License-Identifier: Apache-2.0
import { asBytes, asNumber } from "../../api/resp";
import type { Bytes } from "../../lib/bytes";
import { ConflictError, runChange, write } from "../common/changes";
import type { Target } from "../common/context";
import { asElement, indexedPage, PAGE_ROWS, readBatch, type Element, type Position } from "../common/paging";

export interface ListItem {
  index: number;
  value: Element;
}

export type ListEnd = "head" | "tail";

/** ARGV: the index, the expected element, and the new one. */
const SET = `
local value = redis.call('LINDEX', key, ARGV[1])
if not value then return 'removed' end
if value ~= ARGV[2] then return 'changed' end
redis.call('LSET', key, ARGV[1], ARGV[3])`;

/**
 * No command removes by index, so the element becomes a unique marker, which is removed from the nearer end. A script
 * that LREM takes over the step limit is stopped only after that command, so the marker does not stay.
 */
const REMOVE = `
local direction = tonumber(ARGV[1]) * 2 < redis.call('LLEN', key) and 1 or -1${SET}
redis.call('LREM', key, direction, ARGV[3])`;

export async function readItems(target: Target, position: Position, signal: AbortSignal) {
  const { offset } = position;
  const [{ reply }, length] = await Promise.all([
    readBatch(target, PAGE_ROWS, (count) => ["LRANGE", offset, offset + count - 1], signal),
    target.redis.read(["LLEN", target.key], signal),
  ]);
  const items = reply.map((value, i): ListItem => ({ index: offset + i, value: asElement(value) }));
  const total = asNumber(length);
  return { ...indexedPage(items, position, total), total };
}

export async function readItem({ redis, key }: Target, index: number): Promise<Bytes | undefined> {
  const value = await redis.read(["LINDEX", key, index]);
  return value === null ? undefined : asBytes(value);
}

export async function pushItem(target: Target, end: ListEnd, value: Bytes): Promise<void> {
  if ((await write(target, [end === "head" ? "LPUSHX" : "RPUSHX", target.key, value])) === 0n) {
    throw new ConflictError("noKey");
  }
}

export function editItem(target: Target, index: number, expected: Bytes, value: Bytes): Promise<void> {
  return runChange(target, SET, [index, expected, value]);
}

export function removeItem(target: Target, index: number, expected: Bytes): Promise<void> {
  return runChange(target, REMOVE, [index, expected, crypto.getRandomValues(new Uint8Array(16))], true);
}
