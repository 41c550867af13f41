// SPDX-License-Identifier: Apache-2.0
import type { Command, Redis } from "../api/redis";
import { asArray, asBytes, asPairs, asText, RedisError } from "../api/resp";
import { toLatin1, type Bytes } from "../lib/bytes";
import { listedKey, type ListedKey } from "./keyList";
import { typeOf } from "./keyTypes";

export interface KeyFilter {
  glob?: Bytes;
  type?: string;
}

export interface Page {
  keys: ListedKey[];
  next: string;
}

/** How many keys one SCAN examines. Its group's writes wait meanwhile, so it stays in the milliseconds. */
export const SCAN_COUNT = 2000;

/** A position in a SCAN. It moves only with {@link advance}, so a page that failed or is outdated can be read again. */
export class KeyCursor {
  isAtEnd = false;
  /** An estimate, because SCAN does not say how many keys it has examined. */
  examined = 0;
  private position = "0";
  private count = SCAN_COUNT;
  private readonly redis: Pick<Redis, "read">;
  private readonly options: Command;

  constructor(redis: Pick<Redis, "read">, { glob, type }: KeyFilter) {
    this.redis = redis;
    this.options = [...(glob ? ["MATCH", glob] : []), ...(type ? ["TYPE", type] : []), "WITHTYPE"];
  }

  /** Undefined if the page was too large for the database's limit on replies; the next one is smaller. */
  async read(signal: AbortSignal): Promise<Page | undefined> {
    try {
      const command = ["SCAN", this.position, "COUNT", this.count, ...this.options];
      const [next, found] = asArray(await this.redis.read(command, signal));
      const keys = asPairs(found).map(([name, type]) => listedKey(toLatin1(asBytes(name)), typeOf(type)));
      return { keys, next: asText(next) };
    } catch (error) {
      if (this.count > 1 && error instanceof RedisError && error.isTooLarge) {
        this.count = Math.ceil(this.count / 4);
        return undefined;
      }
      throw error;
    }
  }

  advance(page: Page): void {
    this.position = page.next;
    this.isAtEnd = page.next === "0";
    this.examined += this.count;
  }
}

/** The share of a database that an unfinished scan has examined, from 0 to 99. */
export function percentScanned(examined: number, total: number): number {
  return Math.min(99, Math.floor((100 * examined) / Math.max(total, 1)));
}
