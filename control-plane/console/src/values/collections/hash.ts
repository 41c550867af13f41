// SPDX-License-Identifier: Apache-2.0
import { asArray, asBytes, asNumber, asPairs, type Reply } from "../../api/resp";
import { equalBytes, type Bytes } from "../../lib/bytes";
import { runChange } from "../common/changes";
import type { Target } from "../common/context";
import { shrinking } from "../common/limits";
import { asElement, scanPage, type Element, type Position } from "../common/paging";

export interface Field {
  name: Element;
  value: Element;
  /** By the browser's clock. */
  expiresAtMillis?: number;
}

/** Milliseconds from now, or what to do with the field's current TTL. */
export type FieldTtl = number | "keep" | "none";

/** ARGV: the field, its TTL, the expected value, and the new value if it differs. */
const EDIT = `
local value = redis.call('HGET', key, ARGV[1])
if not value then return 'removed' end
if value ~= ARGV[3] then return 'changed' end
value = ARGV[4] or value
if ARGV[2] == 'keep' then redis.call('HSETEX', key, 'KEEPTTL', 'FIELDS', 1, ARGV[1], value)
elseif ARGV[2] == 'none' then redis.call('HSET', key, ARGV[1], value)
else redis.call('HSETEX', key, 'PX', ARGV[2], 'FIELDS', 1, ARGV[1], value) end`;

/** ARGV: the field, its TTL, and its value. */
const ADD = `
if redis.call('HEXISTS', key, ARGV[1]) == 1 then return 'exists' end
if ARGV[2] == 'none' then redis.call('HSET', key, ARGV[1], ARGV[3])
else redis.call('HSETEX', key, 'PX', ARGV[2], 'FIELDS', 1, ARGV[1], ARGV[3]) end`;

const REMOVE = `
local value = redis.call('HGET', key, ARGV[1])
if not value then return 'removed' end
if value ~= ARGV[2] then return 'changed' end
redis.call('HDEL', key, ARGV[1])`;

function parse(elements: Reply[]): Field[] {
  return asPairs(elements).map(([name, value]) => ({ name: asElement(name), value: asElement(value) }));
}

async function withExpiry({ redis, key }: Target, fields: Field[], signal: AbortSignal): Promise<Field[]> {
  const ttls: Reply[] = [];
  while (ttls.length < fields.length) {
    const batch = await shrinking(fields.length - ttls.length, (count) => {
      const names = fields.slice(ttls.length, ttls.length + count).map(({ name }) => name.bytes);
      return redis.read(["HPTTL", key, "FIELDS", count, ...names], signal);
    });
    ttls.push(...asArray(batch));
  }
  return fields.map((field, i) => {
    const millis = asNumber(ttls[i]);
    return millis < 0 ? field : { ...field, expiresAtMillis: Date.now() + millis };
  });
}

export async function readFields(target: Target, filter: string, position: Position, signal: AbortSignal) {
  const [page, total] = await Promise.all([
    scanPage(target, { command: "HSCAN", filter, parse }, position, signal),
    target.redis.read(["HLEN", target.key], signal),
  ]);
  return { ...page, rows: await withExpiry(target, page.rows, signal), total: asNumber(total) };
}

export async function readField({ redis, key }: Target, name: Bytes): Promise<Bytes | undefined> {
  const value = await redis.read(["HGET", key, name]);
  return value === null ? undefined : asBytes(value);
}

export function addField(target: Target, name: Bytes, value: Bytes, ttl: number | "none"): Promise<void> {
  return runChange(target, ADD, [name, ttl, value]);
}

export function editField(target: Target, name: Bytes, expected: Bytes, value: Bytes, ttl: FieldTtl): Promise<void> {
  const isUnchanged = value === expected || equalBytes(value, expected);
  return runChange(target, EDIT, [name, ttl, expected, ...(isUnchanged ? [] : [value])]);
}

export function removeField(target: Target, name: Bytes, expected: Bytes): Promise<void> {
  return runChange(target, REMOVE, [name, expected], true);
}
