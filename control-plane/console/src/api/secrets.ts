// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { sessionValue, type SessionValue } from "../lib/sessionValue";
import { databasePath } from "./database";
import { api, errorOf, noResponse, send } from "./http";

/** The secrets in the API's description of a database. Each is absent if the node cannot or may not show it. */
export interface Secrets {
  rest_token?: string;
  read_only_rest_token?: string;
  /** Those of an adopted database's further users, by name. */
  user_tokens?: Record<string, string>;
  signing_key_id?: string;
  signing_key?: string;
  read_only_signing_key_id?: string;
  read_only_signing_key?: string;
}

const REFRESH_MILLIS = 15_000;

/** Tokens that the node may never show again. They stay in this tab until the user has saved them. */
export function issuedTokens(id: string): SessionValue<Secrets> {
  return sessionValue(`issued-tokens.${id}`);
}

/** Keeps the tokens of a creation or a rotation, unless the node has a token key, as its signing keys show. */
export function keepIssued(id: string, secrets: Secrets): void {
  const { rest_token, read_only_rest_token, user_tokens } = secrets;
  const isShownOnce = secrets.signing_key === undefined && (rest_token ?? user_tokens) !== undefined;
  issuedTokens(id).write(isShownOnce ? { rest_token, read_only_rest_token, user_tokens } : undefined);
}

/** Polls, so that nobody copies a token that someone else has rotated. */
export function secretsQuery(id: string) {
  return queryOptions({
    queryKey: ["database", id, "secrets"],
    queryFn: async ({ signal }) => {
      const secrets = await api<Secrets>(databasePath(id), { signal });
      if (secrets.rest_token !== undefined && secrets.rest_token === issuedTokens(id).read()?.rest_token) {
        issuedTokens(id).write(undefined);
      }
      return secrets;
    },
    refetchInterval: REFRESH_MILLIS,
    gcTime: 0,
  });
}

export interface Rotation {
  secrets: Secrets;
  /** Why the rotation is not confirmed, although it has issued tokens. */
  doubt?: string;
}

export async function rotateTokens(id: string): Promise<Rotation> {
  const response = await send(`/redis/reset-password/${encodeURIComponent(id)}`, { method: "POST" });
  const body = (await response
    .clone()
    .json()
    .catch(() => undefined)) as Secrets | undefined;
  if (body === undefined || (!response.ok && (body.rest_token ?? body.user_tokens) === undefined)) {
    throw response.ok ? noResponse() : await errorOf(response);
  }
  keepIssued(id, body);
  return { secrets: body, doubt: response.ok ? undefined : (await errorOf(response)).message };
}
