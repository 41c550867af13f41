// SPDX-License-Identifier: Apache-2.0
import { asNumber } from "../../api/resp";
import type { Bytes } from "../../lib/bytes";
import { ConflictError, runChange, write } from "../common/changes";
import type { Target } from "../common/context";
import { asElement, scanPage, type Position } from "../common/paging";

const ADD = `
if redis.call('SADD', key, ARGV[1]) == 0 then return 'exists' end`;

/** Adding first also keeps a set of one member, and so its TTL. */
const REPLACE = `
if redis.call('SISMEMBER', key, ARGV[1]) == 0 then return 'removed' end
if ARGV[1] == ARGV[2] then return 'ok' end
if redis.call('SADD', key, ARGV[2]) == 0 then return 'exists' end
redis.call('SREM', key, ARGV[1])`;

export async function readMembers(target: Target, filter: string, position: Position, signal: AbortSignal) {
  const [page, total] = await Promise.all([
    scanPage(target, { command: "SSCAN", filter, parse: (elements) => elements.map(asElement) }, position, signal),
    target.redis.read(["SCARD", target.key], signal),
  ]);
  return { ...page, total: asNumber(total) };
}

export function addMember(target: Target, member: Bytes): Promise<void> {
  return runChange(target, ADD, [member]);
}

export function replaceMember(target: Target, member: Bytes, replacement: Bytes): Promise<void> {
  return runChange(target, REPLACE, [member, replacement]);
}

export async function removeMember(target: Target, member: Bytes): Promise<void> {
  if ((await write(target, ["SREM", target.key, member])) === 0n) {
    throw new ConflictError("removed");
  }
}
