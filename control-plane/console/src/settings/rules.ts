// SPDX-License-Identifier: Apache-2.0
import { fromEscaped, fromText, toEscaped, type Bytes } from "../lib/bytes";

/** A user from `ACL LIST`. Its name and rules are escaped text. */
export interface User {
  name: string;
  isEnabled: boolean;
  /** Its permissions and its consistency level, without its passwords. */
  rules: string;
}

export const PRESETS = [
  {
    value: "write",
    label: "Read and write",
    hint: "All commands, except administration and dangerous ones such as FLUSHALL and KEYS.",
    rules: "&* +@all -@admin -@dangerous +info",
  },
  {
    value: "read",
    label: "Read-only",
    hint: "Reads keys, and changes nothing.",
    rules: "+@read +@connection -@admin -@dangerous +info",
  },
  { value: "full", label: "Full access", hint: "All commands, including those that manage users.", rules: "&* +@all" },
] as const;

export type Preset = (typeof PRESETS)[number];

/** Rules about logging in, as opposed to permissions. */
const LOGIN_RULE = /^(on|off|reset|nopass|resetpass|[<>#!].*)$/i;
const NO_EFFECT = /^(skip-)?sanitize-payload$/;

const wordsOf = (rules: string): string[] => rules.split(/[ \t\r\n]+/).filter((word) => word !== "");

export function parseUser(line: Bytes): User {
  const [, name = "", ...words] = toEscaped(line).split(" ");
  const rules = words.filter((word) => word !== "" && !LOGIN_RULE.test(word) && !NO_EFFECT.test(word));
  return { name, isEnabled: words.includes("on"), rules: rules.join(" ") };
}

/** A preset's rules for the keys that start with a prefix, which is taken literally. */
export function presetRules(preset: Preset, prefix: string): string {
  return `~${toEscaped(fromText(prefix.replace(/[\\*?[\]]/g, "\\$&")))}* ${preset.rules}`;
}

/** Whether `ACL LIST` has replaced bytes that are not UTF-8, so that the text must not be written back. */
export const isLossy = (text: string): boolean => text.includes("\ufffd");

export function rulesError(rules: string): string | undefined {
  if (isLossy(rules)) {
    return "A pattern has bytes that the server does not list exactly. Write each of them as \\xHH.";
  }
  return wordsOf(rules).some((word) => LOGIN_RULE.test(word))
    ? "Enter only permissions. The console sets the password, and whether the user is on or off."
    : undefined;
}

export function userNameError(name: string): string | undefined {
  return /[\s+/]/.test(name) ? "A name cannot contain spaces, + or /." : undefined;
}

export function ruleArguments(rules: string): Bytes[] {
  return wordsOf(rules).map(fromEscaped);
}

/** The arguments of `ACL SETUSER` that replace a user's permissions in one step, and keep its passwords. */
export function replacementArguments(before: User, after: User): Bytes[] {
  const level = wordsOf(before.rules).some((word) => word.startsWith("consistency=")) ? "consistency=" : "";
  const state = after.isEnabled ? "on" : "off";
  return ruleArguments(`${state} clearselectors resetkeys resetchannels -@all ${level} ${after.rules}`);
}
