// SPDX-License-Identifier: Apache-2.0
import type { Argument, Redis } from "../api/redis";
import { asNumber, RedisError } from "../api/resp";
import { fromEscaped, type Bytes } from "../lib/bytes";
import { typeOf, type KeyType } from "./keyTypes";

export interface KeyFacts {
  type: string;
  /** By the browser's clock. Absent if the key does not expire. */
  expiresAt?: number;
  /** Absent if the caller may not run MEMORY USAGE. */
  memoryBytes?: number;
  servedBy?: string;
  /** How far that node may have been behind. */
  stalenessMillis?: number;
}

/** Null if the key does not exist. */
export async function readKey(redis: Redis, name: Bytes, signal: AbortSignal): Promise<KeyFacts | null> {
  const commands = [
    ["TYPE", name],
    ["MEMORY", "USAGE", name],
    ["PTTL", name],
  ];
  const { replies, servedBy, stalenessMillis } = await redis.send(commands, {
    mode: "pipeline",
    consistency: "session",
    signal,
  });
  const [typeReply, memory, ttlReply] = replies;
  const type = typeOf(typeReply);
  const ttlMillis = asNumber(ttlReply);
  if (type === "none" || ttlMillis === -2) {
    return null;
  }
  return {
    type,
    expiresAt: ttlMillis < 0 ? undefined : Date.now() + ttlMillis,
    memoryBytes: typeof memory === "bigint" ? Number(memory) : undefined,
    // The header is "region/node".
    servedBy: servedBy?.split("/").at(-1),
    stalenessMillis,
  };
}

/** What a new key starts with. A type uses `field` or `score` only if its elements have one. */
export interface FirstValue {
  value: string;
  /** With escapes, as all names. */
  field: string;
  score: string;
}

function creation(type: KeyType, { value, field, score }: FirstValue): Argument[] {
  switch (type) {
    case "string":
      return ["SET", value];
    case "hash":
      return ["HSET", fromEscaped(field), value];
    case "list":
      return ["RPUSH", value];
    case "set":
      return ["SADD", value];
    case "zset":
      return ["ZADD", score.trim(), value];
    case "stream":
      return ["XADD", "*", fromEscaped(field), value];
    case "json":
      return ["JSON.SET", "$", value];
  }
}

/** ARGV holds the TTL in milliseconds or nothing, a command's name, and its arguments after the key. */
const CREATE_SCRIPT = `
if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
local reply = redis.pcall(ARGV[2], KEYS[1], unpack(ARGV, 3))
if type(reply) == 'table' and reply.err then return reply end
if ARGV[1] ~= '' then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
return 1`;

/** Creates a key and its TTL in one step. Throws, and changes nothing, if the name is taken. */
export async function createKey(
  redis: Redis,
  name: Bytes,
  type: KeyType,
  first: FirstValue,
  ttlMillis: number | undefined,
): Promise<void> {
  if (asNumber(await redis.write(["EVAL", CREATE_SCRIPT, 1, name, ttlMillis ?? "", ...creation(type, first)])) === 0) {
    throw new Error("A key with this name already exists. Choose another name.");
  }
}

/** Sets a key's TTL, or removes it. Throws if the key is gone. */
export async function setTtl(redis: Redis, name: Bytes, ttlMillis: number | undefined): Promise<void> {
  const change = ttlMillis === undefined ? ["PERSIST", name] : ["PEXPIRE", name, ttlMillis];
  // PERSIST answers 0 both for a missing key and for one without a TTL.
  const [exists] = await redis.writeAll([["EXISTS", name], change]);
  if (asNumber(exists) === 0) {
    throw new Error("This key no longer exists.");
  }
}

/** False if the new name is taken and may not be replaced. */
export async function renameKey(redis: Redis, name: Bytes, newName: Bytes, replaces: boolean): Promise<boolean> {
  try {
    return (await redis.write([replaces ? "RENAME" : "RENAMENX", name, newName])) !== 0n;
  } catch (error) {
    const message = error instanceof RedisError ? error.message : "";
    if (message.startsWith("CROSSREGION")) {
      throw new Error("The new name belongs to another home of this database. Choose a name with the same prefix.", {
        cause: error,
      });
    }
    throw message === "ERR no such key" ? new Error("This key no longer exists. Nothing was renamed.") : error;
  }
}
