// SPDX-License-Identifier: Apache-2.0
import { useMemo } from "react";
import { fromText, toBase64, type Bytes } from "../lib/bytes";
import { databasePath, useDatabase } from "./database";
import { errorOf, noResponse, send } from "./http";
import { parseReplies, RedisError, type Reply } from "./resp";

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
  /** Whether later `session` reads must see what this request wrote. */
  mayWrite?: boolean;
  signal?: AbortSignal;
}

/** The session token of each database's last write. A slow read must not replace it with an older one. */
const sessionTokens = new Map<string, string>();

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

  constructor(databaseId: string) {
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
    const sessionToken = sessionTokens.get(this.databaseId);
    const started = performance.now();
    const response = await send(`${databasePath(this.databaseId)}/rest${options.mode ? `/${options.mode}` : ""}`, {
      method: "POST",
      body: options.mode ? commands.map(encode) : encode(commands[0] ?? []),
      headers: {
        "Meridian-Request-Encoding": "base64",
        "Upstash-Response-Format": "resp2",
        ...(sessionToken && { "Upstash-Sync-Token": sessionToken }),
        ...(options.consistency && { "Meridian-Consistency": options.consistency }),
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
    const newToken = header("Upstash-Sync-Token");
    if (options.mayWrite && newToken) {
      sessionTokens.set(this.databaseId, newToken);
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

/** The client of the database whose page is open. */
export function useRedis(): Redis {
  const id = useDatabase().database_id;
  return useMemo(() => new Redis(id), [id]);
}
