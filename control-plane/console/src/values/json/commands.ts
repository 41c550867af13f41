// SPDX-License-Identifier: Apache-2.0
import { asArray, asBytes, asNumber, asText, type Reply } from "../../api/resp";
import type { Bytes } from "../../lib/bytes";
import { runChange } from "../common/changes";
import type { Target } from "../common/context";
import { childPath, parseJson, type JsonChild, type JsonNode, type Kind } from "../common/jsonSyntax";
import { isTooLarge, shrinking } from "../common/limits";

export const ROOT = "$";

/** Values up to these sizes in memory are loaded whole; larger ones when they are opened. */
const WHOLE_ROOT_BYTES = 64 * 1024;
const WHOLE_CHILD_BYTES = 2 * 1024;

const SIZED_KINDS: readonly Kind[] = ["object", "array", "string"];

/** ARGV: a path, and the size up to which a value is returned as text. A larger one is its type and length. */
const DESCRIBE = String.raw`
local key, path = KEYS[1], ARGV[1]
local lengths = {object = 'JSON.OBJLEN', array = 'JSON.ARRLEN', string = 'JSON.STRLEN'}
local function typeAt(at) return (redis.call('JSON.TYPE', key, at) or {})[1] end
local function describe(at)
  local kind = typeAt(at)
  if not kind then return false end
  if lengths[kind] and redis.call('JSON.DEBUG', 'MEMORY', key, at)[1] > tonumber(ARGV[2]) then
    return {kind, redis.call(lengths[kind], key, at)[1]}
  end
  return string.sub(redis.call('JSON.GET', key, at), 2, -2)
end`;

const READ_NODE = `${DESCRIBE}
return describe(path)`;

/** Further ARGV: the first and the last position. Names are quoted as in {@link childPath}. */
const READ_CHILDREN = String.raw`${DESCRIBE}
local names = typeAt(path) == 'object' and redis.call('JSON.OBJKEYS', key, path)[1]
local children = {}
for i = tonumber(ARGV[3]), tonumber(ARGV[4]) do
  local step = i
  if names then step = names[i + 1] end
  local node = step and describe(path .. '[' .. (names and '"' .. string.gsub(step, '["\\]', '\\%0') .. '"' or i) .. ']')
  if not node then break end
  children[#children + 1] = {step, node}
end
return children`;

/** ARGV: the path, and the expected text. */
const COMPARE = `
local found = redis.call('JSON.GET', key, ARGV[1])
if found == '[]' then return 'removed' end
if string.sub(found, 2, -2) ~= ARGV[2] then return 'changed' end`;

const EDIT = `${COMPARE}
redis.call('JSON.SET', key, ARGV[1], ARGV[3])`;

const REMOVE = `${COMPARE}
redis.call('JSON.DEL', key, ARGV[1])`;

/** ARGV: the parent's path, the new value, and for an object the new member's path. */
const ADD = `
local kind = redis.call('JSON.TYPE', key, ARGV[1])[1]
if not kind then return 'removed' end
if kind ~= (ARGV[3] and 'object' or 'array') then return 'changed' end
if not ARGV[3] then redis.call('JSON.ARRAPPEND', key, ARGV[1], ARGV[2])
elseif not redis.call('JSON.SET', key, ARGV[3], ARGV[2], 'NX') then return 'exists' end`;

function asNode(reply: Reply | undefined): JsonNode {
  if (!Array.isArray(reply)) {
    return parseJson(asText(reply));
  }
  return { kind: SIZED_KINDS.find((kind) => kind === asText(reply[0])) ?? "string", size: asNumber(reply[1]) };
}

/** Null if the key is gone. */
export async function readRoot({ redis, key }: Target, signal: AbortSignal): Promise<JsonNode | null> {
  const reply = await shrinking(WHOLE_ROOT_BYTES, (bytes) =>
    redis.read(["EVAL_RO", READ_NODE, 1, key, ROOT, bytes], signal),
  );
  return reply === null ? null : asNode(reply);
}

/** The members or elements at the positions `from` up to `to`, in as many requests as the limits require. */
export async function readChildren(
  { redis, key }: Target,
  path: string,
  from: number,
  to: number,
  signal: AbortSignal,
) {
  const children: JsonChild[] = [];
  let batchSize = to - from;
  for (let at = from; at < to; at += batchSize) {
    const reply = await shrinking(batchSize, (count) => {
      batchSize = count;
      // Reading a single child is the last resort, so it leaves out whatever can be left out.
      const wholeBytes = count === 1 && to - from > 1 ? 0 : WHOLE_CHILD_BYTES;
      return redis.read(["EVAL_RO", READ_CHILDREN, 1, key, path, wholeBytes, at, Math.min(at + count, to) - 1], signal);
    });
    for (const [step, node] of asArray(reply).map(asArray)) {
      children.push({ step: typeof step === "bigint" ? Number(step) : asText(step), node: asNode(node) });
    }
  }
  return children;
}

/** The compact text of the value at a path, or undefined if there is none. */
export async function readText({ redis, key }: Target, path: string, signal?: AbortSignal): Promise<Bytes | undefined> {
  const reply = await redis.read(["JSON.GET", key, path], signal).catch((error: unknown) => {
    throw isTooLarge(error) ? new Error("The value exceeds the reply limit. Work on its parts instead.") : error;
  });
  // The reply is an array of the matches.
  const text = reply === null ? undefined : asBytes(reply).subarray(1, -1);
  return text?.length === 0 ? undefined : text;
}

export function editAt(target: Target, path: string, expected: Bytes, json: string): Promise<void> {
  return runChange(target, EDIT, [path, expected, json]);
}

export function removeAt(target: Target, path: string, expected: Bytes): Promise<void> {
  return runChange(target, REMOVE, [path, expected], true);
}

/** Adds a member to an object, or, without a name, appends to an array. */
export function addAt(target: Target, path: string, name: string | undefined, json: string): Promise<void> {
  return runChange(target, ADD, name === undefined ? [path, json] : [path, json, childPath(path, name)]);
}
