// SPDX-License-Identifier: Apache-2.0
import { endOfRun, STRUCTURED_BYTES_MAX, type KeyList, type Name } from "./keyList";

const SEPARATOR = ":";

/** Further separators in a name make no branches. */
export const DEPTH_MAX = 12;

interface Placed {
  /** A key's name, or a branch's prefix with its last separator. */
  name: Name;
  /** Where the part of the name begins that the parent does not show. */
  labelFrom: number;
  /** From 1, as in ARIA. */
  level: number;
  /** Among its siblings, from 1. */
  position: number;
  siblings: number;
}

export interface KeyRow extends Placed {
  kind: "key";
  type: string;
}

export interface BranchRow extends Placed {
  kind: "branch";
  /** The prefix up to the label's first separator. Unlike the name, it stays the same when more keys are loaded. */
  stem: Name;
  count: number;
  isExpanded: boolean;
}

export type Row = KeyRow | BranchRow;

/** The branches that were expanded or collapsed, by stem. */
export type Expansion = ReadonlyMap<Name, boolean>;

/** The prefixes of a name that can be branches, shortest first. */
export function prefixesOf(name: Name): Name[] {
  const prefixes: Name[] = [];
  let end = nextPrefixEnd(name, 0);
  while (end > 0 && prefixes.length < DEPTH_MAX) {
    prefixes.push(name.slice(0, end));
    end = nextPrefixEnd(name, end);
  }
  return prefixes;
}

/** The position after the next separator, or 0 if there is none that can make a branch. */
function nextPrefixEnd(name: Name, from: number): number {
  const end = name.indexOf(SEPARATOR, from) + 1;
  return end > STRUCTURED_BYTES_MAX ? 0 : end;
}

/** Expands the branches that lead to a key. */
export function revealing(expansion: Expansion, name: Name): Expansion {
  return new Map([...expansion, ...prefixesOf(name).map((prefix): [Name, boolean] => [prefix, true])]);
}

export function listRows(keys: KeyList): Row[] {
  return keys.map(({ name, type }, index) => ({
    kind: "key",
    name,
    type,
    labelFrom: 0,
    level: 1,
    position: index + 1,
    siblings: keys.length,
  }));
}

/**
 * The visible rows, with branches before keys. A branch has at least two children: `a:b:` is one row if nothing else
 * starts with `a:`. The keys of a collapsed branch are skipped, not visited.
 */
export function treeRows(keys: KeyList, expansion: Expansion): Row[] {
  const rows: Row[] = [];

  function addChildren(from: number, to: number, labelFrom: number, depth: number, level: number): void {
    const branches: { stem: Name; from: number; to: number }[] = [];
    const leaves: KeyRow[] = [];
    for (let index = from, key = keys[index]; key !== undefined && index < to; key = keys[index]) {
      const stem = key.name.slice(0, depth < DEPTH_MAX ? nextPrefixEnd(key.name, labelFrom) : 0);
      const end = stem === "" ? index + 1 : endOfRun(keys, index + 1, ({ name }) => name.startsWith(stem));
      if (end - index > 1) {
        branches.push({ stem, from: index, to: end });
      } else {
        leaves.push({ kind: "key", name: key.name, type: key.type, labelFrom, level, position: 0, siblings: 0 });
      }
      index = end;
    }
    const siblings = branches.length + leaves.length;
    let position = 0;
    for (const { stem, from: first, to: end } of branches) {
      const [firstName, lastName] = [keys[first]?.name ?? "", keys[end - 1]?.name ?? ""];
      let name = stem;
      let nameDepth = depth + 1;
      for (; nameDepth < DEPTH_MAX; nameDepth++) {
        const longer = firstName.slice(0, nextPrefixEnd(firstName, name.length));
        if (longer === "" || !lastName.startsWith(longer)) {
          break;
        }
        name = longer;
      }
      const isExpanded = expansion.get(stem) ?? siblings === 1;
      const count = end - first;
      rows.push({ kind: "branch", name, stem, count, isExpanded, labelFrom, level, position: ++position, siblings });
      if (isExpanded) {
        addChildren(first, end, name.length, nameDepth, level + 1);
      }
    }
    for (const leaf of leaves) {
      leaf.position = ++position;
      leaf.siblings = siblings;
      rows.push(leaf);
    }
  }

  addChildren(0, keys.length, 0, 0, 1);
  return rows;
}
