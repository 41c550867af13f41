// SPDX-License-Identifier: Apache-2.0
import { sessionValue } from "../lib/sessionValue";
import { hasSecret } from "./commands";
import type { Line } from "./lines";

export const HISTORY_LINES_MAX = 200;
const LINE_CHARS_MAX = 4096;

/** Adds the lines that may be kept: none with a password, none that is very long, and no direct repetition. */
export function withLines(history: readonly string[], lines: readonly Line[]): string[] {
  const kept = lines.filter((line) => line.text.length <= LINE_CHARS_MAX && !hasSecret(line)).map(({ text }) => text);
  return [...history, ...kept].filter((text, i, all) => text !== all[i - 1]).slice(-HISTORY_LINES_MAX);
}

const storedHistory = (databaseId: string) => sessionValue<string[]>(`cli.history.${databaseId}`);

/** A database's history, oldest first. It lasts until the browser tab closes or the user signs out. */
export function loadHistory(databaseId: string): string[] {
  return storedHistory(databaseId).read() ?? [];
}

export function saveHistory(databaseId: string, history: readonly string[]): void {
  storedHistory(databaseId).writeIfRoom([...history]);
}
