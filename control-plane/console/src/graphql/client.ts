// SPDX-License-Identifier: Apache-2.0
import { databasePath } from "../api/database";
import { errorOf, noResponse, send } from "../api/http";
import { isKeyRefusal, sessionOf } from "../api/redis";
import { randomHex } from "../lib/randomHex";

/** The body of a response. Its 64-bit numbers are strings where a double cannot hold them. */
export interface Result {
  data?: unknown;
  errors?: { message: string; extensions?: { outcome?: string } }[];
}

export function graphqlPath(databaseId: string): string {
  return `${databasePath(databaseId)}/rest/graphql`;
}

async function post(databaseId: string, body: Uint8Array, once: Record<string, string>): Promise<Result> {
  const session = sessionOf(databaseId);
  const sent = session.known;
  const response = await send(graphqlPath(databaseId), {
    method: "POST",
    body,
    headers: {
      "Content-Type": "application/json",
      "Meridian-Consistency": sent.isPartial ? "linearizable" : "session",
      ...(sent.token && { "Upstash-Sync-Token": sent.token }),
      ...once,
    },
  });
  if (!response.ok) {
    const error = await errorOf(response);
    const nonce = response.headers.get("Meridian-Nonce");
    if (nonce && isKeyRefusal(error.message)) {
      return post(databaseId, body, { "Meridian-Nonce": nonce });
    }
    throw error;
  }
  const token = response.headers.get("Upstash-Sync-Token");
  if (token) {
    session.wrote(sent, token);
  }
  return (await response.json().catch(() => Promise.reject(noResponse()))) as Result;
}

/** Runs a query or a mutation. Throws if it is refused as a whole. */
export function execute(databaseId: string, body: Uint8Array): Promise<Result> {
  // A browser silently repeats a request whose reused connection closes. A query ignores the key.
  return post(databaseId, body, { "Idempotency-Key": randomHex() });
}
