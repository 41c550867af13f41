// SPDX-License-Identifier: Apache-2.0
import type { Redis } from "../api/redis";
import { asNumber } from "../api/resp";
import { fromLatin1 } from "../lib/bytes";
import { prefixGlob } from "../lib/glob";
import { KeyCursor } from "./KeyCursor";
import type { Name } from "./keyList";

/** The size of one UNLINK, with its framing. It is far below any usual limit on requests. */
const BATCH_BYTES = 32 << 10;
const FRAMING_BYTES = 16;

export interface Deletion {
  status: "running" | "complete" | "stopped" | "failed";
  /** As confirmed by the server. */
  deleted: number;
  examined: number;
  error?: unknown;
  /** The keys of an UNLINK that failed. It may have deleted some: its reply can be lost, and each home runs its part. */
  inDoubt: number;
}

interface DeletionOptions {
  /** Stops before the next UNLINK. One that was sent is awaited, so that the count stays exact. */
  signal: AbortSignal;
  whenVisible: () => Promise<void>;
  onProgress: (deletion: Deletion, removed: readonly Name[]) => void;
}

function batchesOf(names: readonly Name[]): Name[][] {
  const batches: Name[][] = [];
  let bytes = Infinity;
  for (const name of names) {
    if (bytes + name.length > BATCH_BYTES) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(name);
    bytes += name.length + FRAMING_BYTES;
  }
  return batches;
}

/** Deletes every key that starts with a prefix, in batches. A failure is reported in the result. */
export async function deleteBranch(
  redis: Pick<Redis, "read" | "write">,
  prefix: Name,
  { signal, whenVisible, onProgress }: DeletionOptions,
): Promise<Deletion> {
  const cursor = new KeyCursor(redis, { glob: prefixGlob(prefix) });
  let deleted = 0;
  let inDoubt = 0;
  const report = (status: Deletion["status"]): Deletion => ({ status, deleted, examined: cursor.examined, inDoubt });
  const turn = async (): Promise<void> => {
    await whenVisible();
    signal.throwIfAborted();
  };
  try {
    while (!cursor.isAtEnd) {
      await turn();
      const page = await cursor.read(signal);
      if (page === undefined) {
        continue;
      }
      for (const batch of batchesOf(page.keys.map(({ name }) => name))) {
        await turn();
        inDoubt = batch.length;
        deleted += asNumber(await redis.write(["UNLINK", ...batch.map(fromLatin1)]));
        inDoubt = 0;
        onProgress(report("running"), batch);
      }
      cursor.advance(page);
      onProgress(report("running"), []);
    }
    return report("complete");
  } catch (error) {
    return signal.aborted && inDoubt === 0 ? report("stopped") : { ...report("failed"), error };
  }
}
