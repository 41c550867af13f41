// SPDX-License-Identifier: Apache-2.0
import type { Redis } from "../api/redis";
import { RedisError } from "../api/resp";
import { KeyCursor, type KeyFilter } from "./KeyCursor";
import { findKey, listedKey, withKeys, withoutKeys, type KeyList, type Name } from "./keyList";

/** A run pauses after this many requests, or once it has found this many new keys. */
export interface Budget {
  requests: number;
  keys: number;
}

export const ONE_STEP: Budget = { requests: 100, keys: 10_000 };
export const TO_THE_END: Budget = { requests: Infinity, keys: Infinity };

/** A scan ends once it holds this many keys, or names of this total size. */
export const HELD_KEYS_MAX = 200_000;
export const HELD_BYTES_MAX = 32 << 20;

export interface ScanState {
  status: "scanning" | "paused" | "complete" | "full" | "failed" | "denied";
  keys: KeyList;
  examined: number;
  error?: unknown;
}

/** The keys that match a filter, loaded in runs that can be stopped and continued. A store for React. */
export class KeyScan {
  readonly filter: KeyFilter;
  private state: ScanState = { status: "scanning", keys: [], examined: 0 };
  private readonly cursor: KeyCursor;
  private readonly whenVisible: () => Promise<void>;
  private readonly listeners = new Set<() => void>();
  private running?: AbortController;
  private removals = 0;

  constructor(redis: Pick<Redis, "read">, filter: KeyFilter, whenVisible: () => Promise<void>) {
    this.filter = filter;
    this.cursor = new KeyCursor(redis, filter);
    this.whenVisible = whenVisible;
  }

  readonly snapshot = (): ScanState => this.state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  /** Continues where the last run ended. A failure is reported in the state. */
  async run(budget: Budget): Promise<void> {
    if (this.running !== undefined || this.cursor.isAtEnd) {
      return;
    }
    this.running = new AbortController();
    const { signal } = this.running;
    this.update({ status: "scanning", error: undefined });
    const outcome = await this.readPages(budget, signal).then(
      (status): Partial<ScanState> => ({ status }),
      (error: unknown): Partial<ScanState> => ({ status: isDenial(error) ? "denied" : "failed", error }),
    );
    if (!signal.aborted) {
      this.running = undefined;
      this.update(outcome);
    }
  }

  stop(): void {
    if (this.running !== undefined) {
      this.running.abort();
      this.running = undefined;
      this.update({ status: "paused" });
    }
  }

  /** Records that a key exists. Only the server matches globs, so under one it updates listed keys only. */
  put(name: Name, type: string): void {
    const listed = findKey(this.state.keys, name);
    if (this.filter.type !== undefined && this.filter.type !== type) {
      this.update({ keys: withoutKeys(this.state.keys, [name]) });
    } else if (listed === undefined ? this.filter.glob === undefined : listed.type !== type) {
      this.update({ keys: withKeys(this.state.keys, [listedKey(name, type)]) });
    }
  }

  /** Records that keys are gone. */
  remove(names: readonly Name[]): void {
    this.removals++;
    this.update({ keys: withoutKeys(this.state.keys, names) });
  }

  /** Records that all keys with a prefix are gone. */
  removeBranch(prefix: Name): void {
    this.removals++;
    this.update({ keys: this.state.keys.filter(({ name }) => !name.startsWith(prefix)) });
  }

  private async readPages(budget: Budget, signal: AbortSignal): Promise<ScanState["status"]> {
    const wanted = this.state.keys.length + budget.keys;
    for (let requests = 0; !this.cursor.isAtEnd; requests++) {
      if (isFull(this.state.keys)) {
        return "full";
      }
      if (requests >= budget.requests || this.state.keys.length >= wanted) {
        return "paused";
      }
      await this.whenVisible();
      signal.throwIfAborted();
      const removals = this.removals;
      const page = await this.cursor.read(signal);
      signal.throwIfAborted();
      // A page that was in flight during a removal could bring the key back, so it is read again.
      if (page !== undefined && removals === this.removals) {
        this.cursor.advance(page);
        this.update({ keys: withKeys(this.state.keys, page.keys), examined: this.cursor.examined });
      }
    }
    return "complete";
  }

  private update(change: Partial<ScanState>): void {
    this.state = { ...this.state, ...change };
    this.listeners.forEach((listener) => listener());
  }
}

function isFull(keys: KeyList): boolean {
  return keys.length >= HELD_KEYS_MAX || keys.reduce((sum, { name }) => sum + name.length, 0) >= HELD_BYTES_MAX;
}

function isDenial(error: unknown): boolean {
  return error instanceof RedisError && error.isDenied;
}
