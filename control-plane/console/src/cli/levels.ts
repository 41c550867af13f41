// SPDX-License-Identifier: Apache-2.0
import type { Option } from "../ui/fields";

export type Level = "default" | "eventual" | "session" | "region" | "bounded" | "linearizable";

/** The state of the consistency switch. */
export interface LevelChoice {
  level: Level;
  /** The bound in milliseconds, as typed. */
  bound: string;
}

export const LEVELS: readonly Option<Level>[] = [
  { value: "default", label: "Default" },
  { value: "eventual", label: "Eventual" },
  { value: "session", label: "Session" },
  { value: "region", label: "Region" },
  { value: "bounded", label: "Bounded" },
  { value: "linearizable", label: "Linearizable" },
];

export const BAD_BOUND = "Enter the bound as a whole number of milliseconds, from 1 to 99,999,999.";

/** The value of `Meridian-Consistency`, or undefined if the bound is invalid. */
export function headerOf({ level, bound }: LevelChoice, databaseLevel: string): string | undefined {
  if (level === "bounded") {
    return /^[1-9]\d{0,7}$/.test(bound.trim()) ? `bounded=${bound.trim()}` : undefined;
  }
  // Without the header, the session token that the console sends would raise `eventual` to `session`.
  return level === "default" ? databaseLevel : level;
}

export function explain({ level }: LevelChoice, databaseLevel: string): string {
  switch (level) {
    case "default":
      return `The database's level for REST reads: ${databaseLevel}.`;
    case "eventual":
      return "This node's replica answers at once, and may miss recent writes.";
    case "session":
      return "Reads see your own writes, and never go back in time.";
    case "region":
      return "Reads see every write that any node of this region has acknowledged.";
    case "bounded":
      return "Reads see your own writes, and are at most this many milliseconds behind.";
    case "linearizable":
      return "Reads see every acknowledged write, after a round trip to the leader.";
  }
}
