// SPDX-License-Identifier: Apache-2.0
import { RedisError } from "../../api/resp";

const SHRINK_FACTOR = 4;

export function isScriptLimit(error: unknown): error is RedisError {
  return error instanceof RedisError && /^ERR script (ran too many|used too much)/.test(error.message);
}

/** Whether a read failed only because it asked for too much at once. */
export function isTooLarge(error: unknown): boolean {
  return isScriptLimit(error) || (error instanceof RedisError && error.isTooLarge);
}

/** Repeats a read with ever smaller counts, down to 1, while it is too large. */
export async function shrinking<T>(count: number, read: (count: number) => Promise<T>): Promise<T> {
  try {
    return await read(count);
  } catch (error) {
    if (count > 1 && isTooLarge(error)) {
      return shrinking(Math.max(1, Math.floor(count / SHRINK_FACTOR)), read);
    }
    throw error;
  }
}
