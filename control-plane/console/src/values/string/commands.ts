// SPDX-License-Identifier: Apache-2.0
import { asBytes, asNumber, asText } from "../../api/resp";
import { concatBytes, toLatin1, type Bytes } from "../../lib/bytes";
import { alignedPage, OVERLAP_BYTES, PAGE_BYTES, pageCount, type BytesPage } from "../bytes/pages";
import { ConflictError, runChange, write } from "../common/changes";
import type { Target } from "../common/context";
import { shrinking } from "../common/limits";

const DOWNLOAD_CHUNK_BYTES = 1 << 20;

/** Matches no value, so that an edit becomes a conflict. */
const NO_DIGEST = "0".repeat(16);

export interface StringPage extends BytesPage {
  /** Of the whole string. {@link NO_DIGEST} if it changed while the page was read. */
  digest: string;
  /** The estimate, if the string is a HyperLogLog. */
  cardinality?: bigint;
}

/** ARGV: the digest, where the part starts and ends, and its replacement. */
const SPLICE = `
if redis.call('DIGEST', key) ~= ARGV[1] then return 'changed' end
local from, to = tonumber(ARGV[2]), tonumber(ARGV[3])
if #ARGV[4] == to - from then
  redis.call('SETRANGE', key, from, ARGV[4])
else
  local head = from > 0 and redis.call('GETRANGE', key, 0, from - 1) or ''
  redis.call('SET', key, head .. ARGV[4] .. redis.call('GETRANGE', key, to, -1), 'KEEPTTL')
end`;

interface Range {
  /** Of the whole string, as is `total`. */
  digest: string;
  total: number;
  parts: Bytes[];
  /** False if the string changed while it was read, so that the parts may be of different versions. */
  isSteady: boolean;
}

/**
 * Reads a range in as many parts as the reply limit requires. Undefined if the key is gone.
 *
 * Each part is read between two digests in one request. Another request may reach a node that is further behind.
 */
async function readRange({ redis, key }: Target, from: number, to: number, signal?: AbortSignal) {
  let range: Range | undefined;
  let chunkBytes = Math.min(DOWNLOAD_CHUNK_BYTES, to - from);
  for (let offset = from; offset < Math.min(to, range?.total ?? to); offset += chunkBytes) {
    const { before, length, part, after } = await shrinking(chunkBytes, async (size) => {
      chunkBytes = size;
      const read = ["GETRANGE", key, offset, Math.min(offset + size, to) - 1];
      const replies = await redis.readAll([["DIGEST", key], ["STRLEN", key], read, ["DIGEST", key]], signal);
      return { before: replies[0], length: replies[1], part: asBytes(replies[2]), after: replies[3] };
    });
    if (before === null || after === null) {
      return undefined;
    }
    range ??= { digest: asText(before), total: asNumber(length), parts: [], isSteady: true };
    range.isSteady &&= asText(before) === range.digest && asText(after) === range.digest;
    range.parts.push(part);
  }
  return range;
}

/** The page, or the last one if the string has become shorter. Null if the key is gone. */
export async function readPage(target: Target, index: number, signal?: AbortSignal): Promise<StringPage | null> {
  const start = index * PAGE_BYTES;
  const range = await readRange(target, start, start + PAGE_BYTES + OVERLAP_BYTES, signal);
  if (range === undefined) {
    return null;
  }
  if (index >= pageCount(range.total)) {
    return readPage(target, pageCount(range.total) - 1, signal);
  }
  const window = concatBytes(range.parts);
  const page = { ...alignedPage(window, index, range.total), digest: range.isSteady ? range.digest : NO_DIGEST };
  if (index > 0 || toLatin1(window.subarray(0, 4)) !== "HYLL") {
    return page;
  }
  // An error means that the string only starts like a HyperLogLog.
  const [count] = await target.redis.readAll([["PFCOUNT", target.key]], signal);
  return { ...page, cardinality: typeof count === "bigint" ? count : undefined };
}

/** The whole string. Throws rather than return parts of different versions. */
export async function readWhole(target: Target): Promise<Bytes[]> {
  const range = await readRange(target, 0, Infinity);
  if (range === undefined) {
    throw new Error("This key no longer exists.");
  }
  if (range.parts.length > 1 && !range.isSteady) {
    throw new Error("The value changed during the download. Try again.");
  }
  return range.parts;
}

export async function replaceWhole(target: Target, seen: StringPage, bytes: Bytes): Promise<void> {
  if ((await write(target, ["SET", target.key, bytes, "IFDEQ", seen.digest, "KEEPTTL"])) === null) {
    // This read only chooses the wording, so its failure must not hide the conflict.
    const exists = await target.redis.read(["EXISTS", target.key]).catch(() => undefined);
    throw new ConflictError(exists === 0n ? "noKey" : "changed");
  }
}

export function replacePage(target: Target, seen: StringPage, bytes: Bytes): Promise<void> {
  return runChange(target, SPLICE, [seen.digest, seen.start, seen.start + seen.bytes.length, bytes]);
}
