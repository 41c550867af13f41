// SPDX-License-Identifier: Apache-2.0
import { asBytes, asNumber, asText } from "../../api/resp";
import { concatBytes, toLatin1, type Bytes } from "../../lib/bytes";
import { alignedPage, OVERLAP_BYTES, PAGE_BYTES, pageCount, type BytesPage } from "../bytes/pages";
import { ConflictError, runChange, write } from "../common/changes";
import type { Target } from "../common/context";
import { shrinking } from "../common/limits";

const DOWNLOAD_CHUNK_BYTES = 1 << 20;

export interface StringPage extends BytesPage {
  /** Of the whole string. It is read first, so it is never newer than the bytes. */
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

/** Reads a range in as many parts as the reply limit requires. */
async function readRange({ redis, key }: Target, from: number, to: number, signal?: AbortSignal): Promise<Bytes[]> {
  const parts: Bytes[] = [];
  let chunkBytes = Math.min(DOWNLOAD_CHUNK_BYTES, to - from);
  for (let offset = from; offset < to; offset += chunkBytes) {
    const part = await shrinking(chunkBytes, (length) => {
      chunkBytes = length;
      return redis.read(["GETRANGE", key, offset, Math.min(offset + length, to) - 1], signal);
    });
    parts.push(asBytes(part));
  }
  return parts;
}

async function readVersion({ redis, key }: Target, signal?: AbortSignal) {
  const [digest, length] = await redis.readAll(
    [
      ["DIGEST", key],
      ["STRLEN", key],
    ],
    signal,
  );
  return digest === null ? undefined : { digest: asText(digest), total: asNumber(length) };
}

/** The page, or the last one if the string has become shorter. Null if the key is gone. */
export async function readPage(target: Target, wanted: number, signal?: AbortSignal): Promise<StringPage | null> {
  const version = await readVersion(target, signal);
  if (version === undefined) {
    return null;
  }
  const index = Math.min(wanted, pageCount(version.total) - 1);
  const start = index * PAGE_BYTES;
  const end = Math.min(start + PAGE_BYTES + OVERLAP_BYTES, version.total);
  const window = concatBytes(await readRange(target, start, end, signal));
  const page = { ...alignedPage(window, index, version.total), digest: version.digest };
  if (index > 0 || toLatin1(window.subarray(0, 4)) !== "HYLL") {
    return page;
  }
  // An error means that the string only starts like a HyperLogLog.
  const [count] = await target.redis.readAll([["PFCOUNT", target.key]], signal);
  return { ...page, cardinality: typeof count === "bigint" ? count : undefined };
}

/** The whole string. Throws rather than return parts of different versions. */
export async function readWhole(target: Target): Promise<Bytes[]> {
  const version = await readVersion(target);
  if (version === undefined) {
    throw new Error("The key was deleted or has expired.");
  }
  const parts = await readRange(target, 0, version.total);
  if (parts.length > 1 && (await readVersion(target))?.digest !== version.digest) {
    throw new Error("The value changed during the download. Try again.");
  }
  return parts;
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
