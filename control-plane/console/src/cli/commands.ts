// SPDX-License-Identifier: Apache-2.0
import { RedisError, type Reply } from "../api/resp";
import type { DatabaseTab } from "../lib/paths";
import { keyword, type Line } from "./lines";

// What the command line must know about particular commands.

function nameOf({ words }: Line): [string, string] {
  return [keyword(words[0]), keyword(words[1])];
}

const ACL_WITHOUT_SECRETS = ["", "CAT", "DELUSER", "GENPASS", "GETUSER", "HELP", "LIST", "LOG", "USERS", "WHOAMI"];
const URL_WITH_PASSWORD = /:\/\/[^\s/:@]*:[^\s/@]+@/;

/** How many leading words are safe to show if the line may contain a password; otherwise undefined. */
export function wordsBeforeSecret(line: Line): number | undefined {
  const [name, subcommand] = nameOf(line);
  const words = line.words.map(keyword);
  if (name === "ACL" && !ACL_WITHOUT_SECRETS.includes(subcommand)) {
    return 2;
  }
  if (name === "CONFIG" && subcommand !== "GET" && words.some((word) => /PASS|AUTH/.test(word))) {
    return 2;
  }
  const logsIn = ["HELLO", "MIGRATE"].includes(name) && words.some((word) => word.startsWith("AUTH"));
  return logsIn || name === "AUTH" || name === "REDIS-CLI" ? 1 : undefined;
}

export function hasSecret(line: Line): boolean {
  // A message's headers often have the destination's credentials.
  const isMessage = nameOf(line)[0] === "QUEUE.PUBLISH";
  return isMessage || wordsBeforeSecret(line) !== undefined || URL_WITH_PASSWORD.test(line.text);
}

export function isFlush(line: Line): boolean {
  return ["FLUSHALL", "FLUSHDB"].includes(nameOf(line)[0]);
}

export function mayBlock(line: Line): boolean {
  const [name] = nameOf(line);
  return /^B[LRZ]/.test(name) || (name.startsWith("XREAD") && line.words.some((word) => keyword(word) === "BLOCK"));
}

const REPORTS = ["MEMORY DOCTOR", "MEMORY MALLOC-STATS", "LATENCY DOCTOR", "LATENCY GRAPH"];

/** Whether the reply is text for people, which redis-cli shows without quotes. */
export function returnsReport(line: Line): boolean {
  const [name, subcommand] = nameOf(line);
  return name === "INFO" || name === "LOLWUT" || REPORTS.includes(`${name} ${subcommand}`);
}

export interface Advice {
  text: string;
  /** Where to go instead. `view` is the rest of the address after the tab's. */
  link?: { tab: DatabaseTab; view: string; label: string };
}

function inDiagnostics(text: string, view: string, name: string): Advice {
  return { text, link: { tab: "diagnostics", view, label: `Open ${name} in Diagnostics` } };
}

function withClient(text: string): Advice {
  return { text, link: { tab: "connect", view: "", label: "Connect a client" } };
}

const PUB_SUB = inDiagnostics("You can receive messages in another view.", "/pubsub", "Pub/sub");

const INSTEAD: Record<string, Advice> = {
  MONITOR: inDiagnostics("You can watch the commands of all nodes in another view.", "/monitor", "Monitor"),
  SUBSCRIBE: PUB_SUB,
  PSUBSCRIBE: PUB_SUB,
  SSUBSCRIBE: PUB_SUB,
  CLIENT: inDiagnostics("You can list the clients of all nodes in another view.", "/clients", "Clients"),
  AUTH: { text: "To use another key or token, sign out and sign in with it." },
  SELECT: { text: "Run it before MULTI." },
  WATCH: { text: "To compare before you write, use SET with IFEQ, or a script." },
  MERIDIAN: withClient("To choose a consistency level, use the switch above."),
};

/** Explains the REST API's refusal of a command that needs a connection; undefined for any other reply. */
export function connectionAdvice(reply: Reply): Advice | undefined {
  const refusal = reply instanceof RedisError ? /Command "([^"]+)" is not allowed in REST/.exec(reply.message) : null;
  const name = refusal?.[1]?.toUpperCase();
  if (name === undefined) {
    return undefined;
  }
  const { text, link } = INSTEAD[name] ?? withClient("Run it in redis-cli or another Redis client.");
  return { text: `${name} needs a connection of its own, and the console sends separate HTTP requests. ${text}`, link };
}
