// SPDX-License-Identifier: Apache-2.0
import { currentToken, dropToken } from "./session";

const TIMEOUT_MILLIS = 60_000;

/** A request that failed. The status is 0 if there was no response. */
export class ApiError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }

  /** Whether a change may have been applied despite the error. */
  get isOutcomeUnknown(): boolean {
    return [0, 500, 502, 504].includes(this.status);
  }

  get isTransient(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

export interface RequestOptions {
  method?: "GET" | "POST" | "PATCH" | "DELETE";
  query?: Record<string, string | number | undefined>;
  /** Bytes are sent as they are, and anything else as JSON. */
  body?: unknown;
  headers?: Record<string, string>;
  signal?: AbortSignal;
  /** Replaces the session's token. */
  token?: string;
  /** For event streams and blocking commands. */
  hasNoTimeout?: boolean;
}

function encode(body: unknown): BodyInit | undefined {
  return body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body);
}

/** Sends a request to a path below `/v2`, and returns the response whatever its status. A 401 ends the session. */
export async function send(path: string, options: RequestOptions = {}): Promise<Response> {
  const url = new URL(`../v2${path}`, document.baseURI);
  for (const [name, value] of Object.entries(options.query ?? {})) {
    if (value !== undefined) {
      url.searchParams.set(name, String(value));
    }
  }
  const token = options.token ?? currentToken();
  const signals = [options.signal, options.hasNoTimeout ? undefined : AbortSignal.timeout(TIMEOUT_MILLIS)];
  let response: Response;
  try {
    response = await fetch(url, {
      method: options.method ?? "GET",
      headers: { Authorization: `Bearer ${token ?? ""}`, ...options.headers },
      body: encode(options.body),
      signal: AbortSignal.any(signals.filter((signal) => signal !== undefined)),
    });
  } catch {
    options.signal?.throwIfAborted();
    throw noResponse();
  }
  if (response.status === 401 && token === currentToken()) {
    dropToken();
  }
  return response;
}

export function noResponse(): ApiError {
  return new ApiError(0, "This node does not respond. Check your connection, or open the console on another node.");
}

/** GraphQL has a list of errors, and every other API one. */
interface ErrorBody {
  error?: unknown;
  errors?: { message?: unknown }[];
}

/** Reads the message of an error response. */
export async function errorOf(response: Response): Promise<ApiError> {
  const body = (await response.json().catch(() => undefined)) as ErrorBody | null | undefined;
  const message = body?.error ?? body?.errors?.[0]?.message;
  return new ApiError(
    response.status,
    message === undefined ? `The request failed (${response.status}).` : String(message),
  );
}

/** Like {@link send}, but throws an {@link ApiError} unless the request succeeded. */
export async function request(path: string, options: RequestOptions = {}): Promise<Response> {
  const response = await send(path, options);
  if (!response.ok) {
    throw await errorOf(response);
  }
  return response;
}

/** Calls the management API. `/v2/openapi.json` describes the results. */
export async function api<T>(path: string, options: RequestOptions = {}): Promise<T> {
  const response = await request(path, options);
  return (await response.json().catch(() => {
    options.signal?.throwIfAborted();
    throw noResponse();
  })) as T;
}
