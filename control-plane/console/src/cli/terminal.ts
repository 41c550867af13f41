// SPDX-License-Identifier: Apache-2.0
import { ApiError } from "../api/http";
import { NUMBERED_DATABASES, Redis } from "../api/redis";
import { RedisError, type Reply } from "../api/resp";
import { onSessionChange } from "../api/session";
import { formatCount, plural } from "../lib/format";
import { whenVisible } from "../lib/visibility";
import { MASK } from "../ui/copy";
import { messageOf } from "../ui/states";
import { connectionAdvice, isFlush, mayBlock, returnsReport, wordsBeforeSecret } from "./commands";
import { bounded, type Entry, type Origin, type Outcome } from "./entries";
import { loadHistory, saveHistory, withLines } from "./history";
import { BAD_BOUND, headerOf, type LevelChoice } from "./levels";
import { keyword, parseLines, type Line } from "./lines";
import { sizeOf } from "./replies";

export interface TerminalState {
  entries: readonly Entry[];
  input: string;
  /** Why the input was not run, or why it has come back. */
  inputNotice?: string;
  history: readonly string[];
  choice: LevelChoice;
  /** The numbered database that SELECT has chosen. */
  number: number;
  /** The commands since MULTI, none of which has been sent. */
  transaction?: readonly Line[];
  isBusy: boolean;
  /** Present while a flush waits for the user's decision. */
  confirmation?: { command: string; decide: (isConfirmed: boolean) => void };
}

const ECHO_CHARS_MAX = 2000;
/** For waiting commands, and for those of a transaction. */
const COMMANDS_MAX = 1000;

const MAY_HAVE_RUN = "It may have run: check before you repeat it.";
const BLOCKING_IS_LIMITED = "Here a command blocks no longer than the node's request timeout, 10 s by default.";

function echoOf(line: Line): string {
  const safeWords = wordsBeforeSecret(line);
  const secret = safeWords === undefined ? undefined : line.words[safeWords];
  const text = secret ? line.text.slice(0, secret.start - line.start) + MASK : line.text;
  return text.length > ECHO_CHARS_MAX ? `${text.slice(0, ECHO_CHARS_MAX)}…` : text;
}

function ownReply(reply: Reply): Outcome {
  return { kind: "reply", reply };
}

function replyOutcome(lines: readonly Line[], reply: Reply, origin: Origin): Outcome {
  const advice = connectionAdvice(reply);
  if (advice !== undefined) {
    return { kind: "notice", tone: "info", ...advice };
  }
  if (reply instanceof RedisError && reply.isOutcomeUnknown) {
    return { kind: "reply", reply, origin, note: MAY_HAVE_RUN };
  }
  const note = reply === null && lines.some(mayBlock) ? BLOCKING_IS_LIMITED : undefined;
  return { kind: "reply", reply, origin, isReport: lines.some(returnsReport), note };
}

function refusedTransaction(error: RedisError): Outcome {
  const note = error.isOutcomeUnknown ? MAY_HAVE_RUN : "The transaction was discarded.";
  const advice = connectionAdvice(error);
  return advice
    ? { kind: "notice", tone: "info", ...advice, text: `${note} ${advice.text}` }
    : { kind: "reply", reply: error, note };
}

function hasFailed(outcome: Outcome): boolean {
  if (outcome.kind !== "reply") {
    return outcome.kind === "notice";
  }
  const replies = Array.isArray(outcome.reply) ? outcome.reply : [outcome.reply];
  return replies.some((reply) => reply instanceof RedisError);
}

/** One database's command line. It runs commands one at a time, and outlives its view. */
export class Terminal {
  readonly redis: Redis;
  private current: TerminalState;
  private readonly listeners = new Set<() => void>();
  private waiting: { line: Line; consistency: string }[] = [];
  private request?: AbortController;
  private nextId = 0;

  constructor(databaseId: string) {
    this.redis = new Redis(databaseId);
    const choice: LevelChoice = { level: "default", bound: "500" };
    this.current = { entries: [], input: "", history: loadHistory(databaseId), choice, number: 0, isBusy: false };
  }

  readonly state = (): TerminalState => this.current;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  setInput(input: string): void {
    this.update({ input, inputNotice: undefined });
  }

  choose(choice: LevelChoice): void {
    this.update({ choice, inputNotice: undefined });
  }

  clear(): void {
    this.update({ entries: this.current.entries.filter(({ outcome }) => outcome.kind === "running") });
  }

  /** Runs the input after any earlier commands. If any of it is invalid, none of it runs and it stays. */
  submit(databaseLevel: string): void {
    const { input, choice } = this.current;
    const lines = parseLines(input);
    const invalid = lines.find(({ error }) => error !== undefined);
    const consistency = headerOf(choice, databaseLevel);
    if (invalid !== undefined) {
      const where = input.includes("\n") ? `Line ${input.slice(0, invalid.start).split("\n").length}: ` : "";
      this.update({ inputNotice: `${where}${invalid.error}` });
    } else if (consistency === undefined) {
      this.update({ inputNotice: BAD_BOUND });
    } else if (this.waiting.length + lines.length > COMMANDS_MAX) {
      this.update({ inputNotice: `Run at most ${formatCount(COMMANDS_MAX)} commands at a time, or use redis-cli.` });
    } else {
      const history = withLines(this.current.history, lines);
      saveHistory(this.redis.databaseId, history);
      this.waiting.push(...lines.map((line) => ({ line, consistency })));
      this.update({ input: "", inputNotice: undefined, history });
      void this.runWaiting();
    }
  }

  /** Stops waiting for the running command, and runs no further one. */
  cancel(): void {
    this.returnWaiting();
    this.request?.abort();
    this.current.confirmation?.decide(false);
  }

  private update(change: Partial<TerminalState>): void {
    this.current = { ...this.current, ...change };
    this.listeners.forEach((listener) => listener());
  }

  private async runWaiting(): Promise<void> {
    if (this.current.isBusy) {
      return;
    }
    this.update({ isBusy: true });
    while (this.waiting.length > 0) {
      await whenVisible();
      const next = this.waiting.shift();
      if (next !== undefined) {
        await this.run(next.line, next.consistency);
      }
    }
    this.update({ isBusy: false });
  }

  private async run(line: Line, consistency: string): Promise<void> {
    if (keyword(line.words[0]) === "CLEAR" && line.words.length === 1) {
      return this.clear();
    }
    const entry: Entry = { id: this.nextId++, text: echoOf(line), outcome: { kind: "running" }, bytes: 0 };
    this.update({ entries: bounded([...this.current.entries, entry]) });
    const outcome = await this.outcomeOf(line, consistency);
    const done = { ...entry, outcome, bytes: outcome.kind === "reply" ? sizeOf(outcome.reply) : 0 };
    this.update({ entries: bounded(this.current.entries.map((each) => (each === entry ? done : each))) });
    // Later commands may depend on this one: after a refused SELECT or WATCH they would do harm.
    if (hasFailed(outcome)) {
      this.returnWaiting();
    }
  }

  private returnWaiting(): void {
    const texts = this.waiting.splice(0).map(({ line }) => line.text);
    if (texts.length > 0) {
      this.update({
        input: [...texts, this.current.input].join("\n").replace(/\n$/, ""),
        inputNotice: `Stopped with ${plural(texts.length, "command")} left. Press Enter to continue.`,
      });
    }
  }

  private async outcomeOf(line: Line, consistency: string): Promise<Outcome> {
    const name = keyword(line.words[0]);
    const { transaction } = this.current;
    if (name === "HELP") {
      return { kind: "help", topic: line.words.slice(1, 3).map(keyword) };
    }
    if (["MULTI", "EXEC", "DISCARD"].includes(name) && line.words.length > 1) {
      return ownReply(new RedisError(`ERR wrong number of arguments for '${name.toLowerCase()}' command`));
    }
    if (name === "MULTI") {
      this.update({ transaction: transaction ?? [] });
      return ownReply(transaction ? new RedisError("ERR MULTI calls can not be nested") : "OK");
    }
    if (name === "EXEC" || name === "DISCARD") {
      this.update({ transaction: undefined });
      if (transaction === undefined) {
        return ownReply(new RedisError(`ERR ${name} without MULTI`));
      }
      if (name === "DISCARD") {
        return ownReply("OK");
      }
      return transaction.length === 0 ? ownReply([]) : this.send(transaction, consistency, "multi-exec");
    }
    if (transaction === undefined) {
      return name === "SELECT" ? ownReply(this.select(line)) : this.send([line], consistency);
    }
    if (transaction.length === COMMANDS_MAX) {
      const text = `Not queued: a transaction here has at most ${formatCount(COMMANDS_MAX)} commands.`;
      return { kind: "notice", tone: "danger", text };
    }
    this.update({ transaction: [...transaction, line] });
    return ownReply("QUEUED");
  }

  /** Each later request names the number. */
  private select({ words }: Line): Reply {
    const text = keyword(words[1]);
    if (words.length !== 2) {
      return new RedisError("ERR wrong number of arguments for 'select' command");
    }
    if (!/^(0|-?[1-9]\d*)$/.test(text)) {
      return new RedisError("ERR value is not an integer or out of range");
    }
    const number = Number(text);
    if (number < 0 || number >= NUMBERED_DATABASES) {
      return new RedisError("ERR DB index is out of range");
    }
    this.update({ number });
    return "OK";
  }

  private async confirm(command: string): Promise<boolean> {
    const isConfirmed = await new Promise<boolean>((decide) => this.update({ confirmation: { command, decide } }));
    this.update({ confirmation: undefined });
    return isConfirmed;
  }

  private async send(lines: readonly Line[], consistency: string, mode?: "multi-exec"): Promise<Outcome> {
    const flush = lines.find(isFlush);
    if (flush && !(await this.confirm(keyword(flush.words[0])))) {
      return { kind: "notice", tone: "info", text: mode ? "The transaction was discarded." : "Nothing was deleted." };
    }
    this.request = new AbortController();
    const { signal } = this.request;
    try {
      const commands = lines.map(({ words }) => words.map(({ bytes }) => bytes));
      const redis = new Redis(this.redis.databaseId, this.current.number);
      const { replies, ...origin } = await redis.send(commands, { mode, consistency, mayWrite: true, signal });
      return replyOutcome(lines, mode ? replies : (replies[0] ?? null), origin);
    } catch (error) {
      if (error instanceof RedisError) {
        return refusedTransaction(error);
      }
      if (signal.aborted) {
        return { kind: "notice", tone: "warning", text: `Cancelled. ${MAY_HAVE_RUN}` };
      }
      // A transient error may answer the browser's own repetition of a request that has run.
      const wasRefused = error instanceof ApiError && !error.isTransient;
      const text = `${messageOf(error)} ${wasRefused ? "The command has not run." : MAY_HAVE_RUN}`;
      return { kind: "notice", tone: "danger", text };
    }
  }
}

const TERMINALS_MAX = 4;
const terminals = new Map<string, Terminal>();

function close(databaseId: string): void {
  terminals.get(databaseId)?.cancel();
  terminals.delete(databaseId);
}

onSessionChange(() => [...terminals.keys()].forEach(close));

/** The terminals of the last few databases are kept until the user signs out. */
export function terminalOf(databaseId: string): Terminal {
  const terminal = terminals.get(databaseId) ?? new Terminal(databaseId);
  terminals.delete(databaseId);
  terminals.set(databaseId, terminal);
  [...terminals.keys()].slice(0, -TERMINALS_MAX).forEach(close);
  return terminal;
}
