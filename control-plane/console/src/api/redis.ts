// SPDX-License-Identifier: Apache-2.0
import { createContext, use, useMemo } from "react";
import { fromText, toBase64, type Bytes } from "../lib/bytes";
import { randomHex } from "../lib/randomHex";
import { databasePath, useDatabase } from "./database";
import { errorOf, noResponse, send } from "./http";
import { parseReplies, RedisError, type Reply } from "./resp";
import { SessionToken } from "./SessionToken";

/** A `string` is sent as UTF-8. */
export type Argument = Bytes | string | number | bigint;
export type Command = readonly Argument[];

/** The replies to one request, and where they came from. */
export interface Answer {
  /** One per command. Errors are among them. */
  replies: Reply[];
  servedBy?: string;
  consistency?: string;
  stalenessMillis?: number;
  elapsedMillis: number;
}

export interface SendOptions {
  /** The default is a single command. */
  mode?: "pipeline" | "multi-exec";
  /** The default is the database's level. */
  consistency?: string;
  /** Applies the request only once, and makes later `session` reads see what it wrote. */
  mayWrite?: boolean;
  signal?: AbortSignal;
}

const sessionTokens = new Map<string, SessionToken>();

/** The token that all views of a database share. */
export function sessionOf(databaseId: string): SessionToken {
  const session = sessionTokens.get(databaseId) ?? new SessionToken();
  sessionTokens.set(databaseId, session);
  return session;
}

/** The refusals that an `Idempotency-Key` alone can cause. They come with a nonce to send in its place. */
const KEY_REFUSALS = [
  // Storing the key takes memory, even if the command frees some.
  /^(EXECABORT .*)?OOM command not allowed when used memory > 'maxmemory'\.?$/,
  // The key makes the command a transaction, which must stay within one home.
  /^(EXECABORT .*CROSSREGION |CROSSREGION Keys in request don't have the same home$)/,
  /^ERR a blocking command cannot have an Idempotency-Key/,
  /^(EXECABORT .*)?BUSY too many requests had an Idempotency-Key/,
];

export function isKeyRefusal(message: string): boolean {
  return KEY_REFUSALS.some((refusal) => refusal.test(message));
}

function encode(command: Command): string[] {
  return command.map((argument) => toBase64(argument instanceof Uint8Array ? argument : fromText(String(argument))));
}

function orThrow(reply: Reply | undefined): Reply {
  if (reply instanceof RedisError) {
    throw reply;
  }
  return reply ?? null;
}

/** Runs commands over the REST API, with exact bytes in both directions. Reads see this tab's earlier writes. */
export class Redis {
  readonly databaseId: string;
  /** The numbered database, as with SELECT. */
  readonly number: number;

  constructor(databaseId: string, number = 0) {
    this.number = number;
    this.databaseId = databaseId;
  }

  /** Throws if the reply is an error. */
  async read(command: Command, signal?: AbortSignal): Promise<Reply> {
    return orThrow((await this.send([command], { consistency: "session", signal })).replies[0]);
  }

  /** A pipeline. Errors are among the replies. */
  async readAll(commands: readonly Command[], signal?: AbortSignal): Promise<Reply[]> {
    return commands.length === 0
      ? []
      : (await this.send(commands, { mode: "pipeline", consistency: "session", signal })).replies;
  }

  /** Throws if the reply is an error. */
  async write(command: Command): Promise<Reply> {
    return orThrow((await this.send([command], { mayWrite: true })).replies[0]);
  }

  /** A transaction. Throws if it was refused or any command failed; Redis does not undo the others then. */
  async writeAll(commands: readonly Command[]): Promise<Reply[]> {
    const { replies } = await this.send(commands, { mode: "multi-exec", mayWrite: true });
    return replies.map(orThrow);
  }

  /** Throws if a pipeline or transaction is refused as a whole. */
  async send(commands: readonly Command[], options: SendOptions = {}): Promise<Answer> {
    // A browser silently repeats a request whose reused connection closes before the response.
    return this.post(commands, options, options.mayWrite ? { "Idempotency-Key": randomHex() } : {});
  }

  /** @param once the header that keeps a repetition from running */
  private async post(
    commands: readonly Command[],
    options: SendOptions,
    once: Record<string, string>,
  ): Promise<Answer> {
    const session = sessionOf(this.databaseId);
    const sent = session.known;
    const consistency = sent.isPartial && options.consistency === "session" ? "linearizable" : options.consistency;
    const started = performance.now();
    const response = await send(`${databasePath(this.databaseId)}/rest${options.mode ? `/${options.mode}` : ""}`, {
      method: "POST",
      body: options.mode ? commands.map(encode) : encode(commands[0] ?? []),
      headers: {
        "Meridian-Request-Encoding": "base64",
        "Upstash-Response-Format": "resp2",
        ...(sent.token && { "Upstash-Sync-Token": sent.token }),
        ...once,
        ...(this.number !== 0 && { "Meridian-Db": String(this.number) }),
        ...(consistency && { "Meridian-Consistency": consistency }),
      },
      signal: options.signal,
    });
    const header = (name: string): string | undefined => response.headers.get(name) ?? undefined;
    if (!header("Content-Type")?.startsWith("application/octet-stream")) {
      throw await errorOf(response);
    }
    const body = await response.arrayBuffer().catch(() => {
      options.signal?.throwIfAborted();
      throw noResponse();
    });
    const replies = parseReplies(new Uint8Array(body));
    const nonce = header("Meridian-Nonce");
    if (nonce && replies[0] instanceof RedisError && isKeyRefusal(replies[0].message)) {
      return this.post(commands, options, { "Meridian-Nonce": nonce });
    }
    const newToken = header("Upstash-Sync-Token");
    if (newToken && options.mayWrite) {
      session.wrote(sent, newToken);
    } else if (newToken && header("Meridian-Consistency") === "linearizable") {
      session.caughtUp(sent, newToken);
    }
    if (options.mode && !response.ok) {
      orThrow(replies[0]);
    }
    const staleness = header("Meridian-Staleness-Ms");
    return {
      replies,
      servedBy: header("Meridian-Served-By"),
      consistency: header("Meridian-Consistency"),
      stalenessMillis: staleness === undefined ? undefined : Number(staleness),
      elapsedMillis: performance.now() - started,
    };
  }
}

export const NUMBERED_DATABASES = 16;

/** The numbered database that a view has selected. */
export const NumberContext = createContext(0);

/** The client of the database whose page is open. */
export function useRedis(): Redis {
  const id = useDatabase().database_id;
  const number = use(NumberContext);
  return useMemo(() => new Redis(id, number), [id, number]);
}
