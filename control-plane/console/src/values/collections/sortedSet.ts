// SPDX-License-Identifier: Apache-2.0
import { asNumber, asPairs, asText, type Reply } from "../../api/resp";
import { equalBytes, type Bytes } from "../../lib/bytes";
import { runChange } from "../common/changes";
import type { Target } from "../common/context";
import { asElement, indexedPage, PAGE_ROWS, readBatch, scanPage, type Element, type Position } from "../common/paging";

export interface Scored {
  member: Element;
  /** The server's text, which is exact. */
  score: string;
  /** In the order that was asked for. A filtered page has no ranks. */
  rank?: number;
}

export type Order = "ascending" | "descending";

const ADD = `
if redis.call('ZADD', key, 'NX', ARGV[2], ARGV[1]) == 0 then return 'exists' end`;

const COMPARE = `
local score = redis.call('ZSCORE', key, ARGV[1])
if not score then return 'removed' end
if score ~= ARGV[2] then return 'changed' end`;

/** ARGV: the member, its expected score, the new score, and the new member if it differs. */
const EDIT = `${COMPARE}
if not ARGV[4] then redis.call('ZADD', key, ARGV[3], ARGV[1])
elseif redis.call('ZADD', key, 'NX', ARGV[3], ARGV[4]) == 0 then return 'exists'
else redis.call('ZREM', key, ARGV[1]) end`;

const REMOVE = `${COMPARE}
redis.call('ZREM', key, ARGV[1])`;

/** Why the text is not a score, if so. */
export function scoreProblem(text: string): string | undefined {
  if (/^[+-]?inf(inity)?$/i.test(text)) {
    return undefined;
  }
  if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) {
    return "Enter a number, inf or -inf.";
  }
  return Number.isFinite(Number(text)) ? undefined : "The number is too large for a score.";
}

/** The integer that is stored instead, if the text is one that a double cannot hold. */
export function roundedScore(text: string): string | undefined {
  if (!/^-?\d+$/.test(text) || !Number.isFinite(Number(text))) {
    return undefined;
  }
  const stored = BigInt(Number(text));
  return stored === BigInt(text) ? undefined : String(stored);
}

function parse(elements: Reply[]): Scored[] {
  return asPairs(elements).map(([member, score]) => ({ member: asElement(member), score: asText(score) }));
}

export async function readRanks(target: Target, order: Order, position: Position, signal: AbortSignal) {
  const { offset } = position;
  const options = order === "descending" ? ["REV", "WITHSCORES"] : ["WITHSCORES"];
  const [{ reply }, size] = await Promise.all([
    readBatch(target, PAGE_ROWS, (count) => ["ZRANGE", offset, offset + count - 1, ...options], signal),
    target.redis.read(["ZCARD", target.key], signal),
  ]);
  const rows = parse(reply).map((row, i): Scored => ({ ...row, rank: offset + i }));
  const total = asNumber(size);
  return { ...indexedPage(rows, position, total), total };
}

export async function readMatches(target: Target, filter: string, position: Position, signal: AbortSignal) {
  const [page, total] = await Promise.all([
    scanPage(target, { command: "ZSCAN", filter, parse }, position, signal),
    target.redis.read(["ZCARD", target.key], signal),
  ]);
  return { ...page, total: asNumber(total) };
}

export async function readScore({ redis, key }: Target, member: Bytes): Promise<string | undefined> {
  const score = await redis.read(["ZSCORE", key, member]);
  return score === null ? undefined : asText(score);
}

export function addScored(target: Target, member: Bytes, score: string): Promise<void> {
  return runChange(target, ADD, [member, score]);
}

export function editScored(target: Target, seen: Scored, member: Bytes, score: string): Promise<void> {
  const renamed = member === seen.member.bytes || equalBytes(member, seen.member.bytes) ? [] : [member];
  return runChange(target, EDIT, [seen.member.bytes, seen.score, score, ...renamed]);
}

export function removeScored(target: Target, seen: Scored): Promise<void> {
  return runChange(target, REMOVE, [seen.member.bytes, seen.score], true);
}
