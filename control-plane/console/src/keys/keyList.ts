// SPDX-License-Identifier: Apache-2.0

/** A key's name with one character per byte, as `toLatin1` returns it. */
export type Name = string;

export interface ListedKey {
  name: Name;
  type: string;
  /** The start of the name, with each number preceded by its length, so that `user:2` sorts before `user:10`. */
  order: string;
}

/** Sorted and without duplicates. Names that share a prefix up to a colon are adjacent. */
export type KeyList = readonly ListedKey[];

/** Only this much of a name is sorted by numbers or split into branches, which bounds the work for a long name. */
export const STRUCTURED_BYTES_MAX = 1024;

export function listedKey(name: Name, type: string): ListedKey {
  const start = name.slice(0, STRUCTURED_BYTES_MAX);
  return { name, type, order: start.replace(/\d+/g, (digits) => `0${String.fromCharCode(digits.length)}${digits}`) };
}

function compare(a: ListedKey, b: ListedKey): number {
  if (a.order !== b.order) {
    return a.order < b.order ? -1 : 1;
  }
  return a.name === b.name ? 0 : a.name < b.name ? -1 : 1;
}

/**
 * The first index from `from` on whose key fails a test that holds for a leading run of keys. It gallops, so a short
 * run is cheap however long the list is.
 */
export function endOfRun(keys: KeyList, from: number, test: (key: ListedKey) => boolean): number {
  const holdsAt = (index: number): boolean => {
    const key = keys[index];
    return key !== undefined && test(key);
  };
  let low = from;
  let high = from;
  for (let step = 1; holdsAt(high); step *= 2) {
    low = high + 1;
    high += step;
  }
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holdsAt(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

export function findKey(keys: KeyList, name: Name): ListedKey | undefined {
  const wanted = listedKey(name, "");
  const key = keys[endOfRun(keys, 0, (each) => compare(each, wanted) < 0)];
  return key?.name === name ? key : undefined;
}

/** Merges keys in. A name that is listed already gets the new type. */
export function withKeys(keys: KeyList, added: readonly ListedKey[]): KeyList {
  if (added.length === 0) {
    return keys;
  }
  const merged: ListedKey[] = [];
  let next = 0;
  const copyUpTo = (end: number): void => {
    for (const key of keys.slice(next, end)) {
      merged.push(key);
    }
    next = end;
  };
  for (const key of added.toSorted(compare)) {
    copyUpTo(endOfRun(keys, next, (each) => compare(each, key) < 0));
    if (keys[next]?.name === key.name) {
      next++;
    }
    if (merged.at(-1)?.name !== key.name) {
      merged.push(key);
    }
  }
  copyUpTo(keys.length);
  return merged;
}

export function withoutKeys(keys: KeyList, names: readonly Name[]): KeyList {
  const removed = new Set(names.flatMap((name) => findKey(keys, name) ?? []));
  return removed.size === 0 ? keys : keys.filter((key) => !removed.has(key));
}
