// SPDX-License-Identifier: Apache-2.0
import type { Redis } from "../api/redis";
import { asArray, asBytes, asNumber, asText } from "../api/resp";
import { toLatin1 } from "../lib/bytes";

const SCAN_COUNT = 500;
const PREFIXES_MAX = 1000;
const PREFIX_BYTES_MAX = 200;

export interface PrefixUsage {
  keys: number;
  bytes: number;
}

/** Adds up MEMORY USAGE by the first parts of key names. Prefixes have one character per byte. */
export class PrefixScan {
  /** The empty prefix stands for names without a colon. */
  readonly byPrefix = new Map<string, PrefixUsage>();
  /** The keys whose prefix came after the first thousand. */
  readonly others: PrefixUsage = { keys: 0, bytes: 0 };
  keys = 0;
  isComplete = false;
  private cursor = "0";
  private readonly redis: Redis;
  private readonly depth: number;

  constructor(redis: Redis, depth: number) {
    this.redis = redis;
    this.depth = depth;
  }

  add(name: string, bytes: number): void {
    const parts = name.slice(0, PREFIX_BYTES_MAX).split(":").slice(0, -1).slice(0, this.depth);
    const prefix = parts.map((part) => `${part}:`).join("");
    if (!this.byPrefix.has(prefix) && this.byPrefix.size < PREFIXES_MAX) {
      this.byPrefix.set(prefix, { keys: 0, bytes: 0 });
    }
    const usage = this.byPrefix.get(prefix) ?? this.others;
    usage.keys++;
    usage.bytes += bytes;
    this.keys++;
  }

  /** Measures the next keys. If it throws, it has added nothing, and can be repeated. */
  async step(signal: AbortSignal): Promise<void> {
    const { redis } = this;
    const [cursor, found] = asArray(await redis.read(["SCAN", this.cursor, "COUNT", SCAN_COUNT], signal));
    const names = asArray(found).map(asBytes);
    const replies = await redis.readAll(
      names.map((name) => ["MEMORY", "USAGE", name]),
      signal,
    );
    signal.throwIfAborted();
    // A key may have been deleted meanwhile.
    const sizes = replies.map((reply) => (reply === null ? undefined : asNumber(reply)));
    names.forEach((name, i) => sizes[i] !== undefined && this.add(toLatin1(name), sizes[i]));
    this.cursor = asText(cursor);
    this.isComplete = this.cursor === "0";
  }
}
