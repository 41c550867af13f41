// SPDX-License-Identifier: Apache-2.0
//
// Points Upstash's CLI and MCP server, which have no setting for another address, at Meridian's management API:
//
//   MERIDIAN_API_URL=http://127.0.0.1:8000 NODE_OPTIONS=--import=$PWD/bin/upstash-fetch.mjs upstash redis list
//
// It replaces the global fetch. Requests for Upstash's API go to MERIDIAN_API_URL, and those for a database that this
// API has described go to the database's REST URL. Those for QStash go to the queue whose token they carry. Every
// other request is refused, so that no key reaches Upstash.

const UPSTASH_API = "https://api.upstash.com";
const QSTASH = /^https:\/\/qstash(-[a-z0-9-]+)?\.upstash\.io$/;

const api = (process.env.MERIDIAN_API_URL ?? "").replace(/\/+$/, "");
if (!/^https?:\/\//.test(api)) {
  throw new Error("upstash-fetch: set MERIDIAN_API_URL to the management API, like http://127.0.0.1:8000");
}

/** The base URL for each origin that a client may ask for. */
const targets = new Map([[UPSTASH_API, api]]);

/**
 * The base URL of each queue, by the Authorization header with one of its tokens.
 *
 * @type {Map<string, string>}
 */
const queues = new Map();

const plainFetch = globalThis.fetch;

/**
 * Remembers the REST URLs of the databases in an answer. The MCP server calls "https://" + endpoint instead.
 *
 * @param {unknown} answer
 */
function learnDatabases(answer) {
  for (const database of Array.isArray(answer) ? answer : [answer]) {
    if (typeof database?.endpoint === "string" && typeof database.rest_url === "string") {
      const host = database.endpoint.includes(":") ? `[${database.endpoint}]` : database.endpoint;
      for (const url of [`https://${host}`, database.rest_url]) {
        const { origin } = new URL(url);
        if (origin !== UPSTASH_API) {
          targets.set(origin, database.rest_url);
        }
      }
    }
  }
}

/**
 * Remembers the URLs of the QStash users in an answer. The MCP server calls a host of its own choice instead.
 *
 * @param {unknown} answer
 */
function learnQueues(answer) {
  for (const user of Array.isArray(answer) ? answer : [answer]) {
    if (typeof user?.qstash_url === "string") {
      for (const token of [user.token, user.read_only_token].filter(Boolean)) {
        queues.set(`Bearer ${token}`, user.qstash_url);
      }
      const { origin } = new URL(user.qstash_url);
      if (origin !== UPSTASH_API) {
        targets.set(origin, user.qstash_url);
      }
    }
  }
}

/** @type {typeof fetch} */
const meridianFetch = async (input, init) => {
  const request = new Request(input, init);
  const { origin, pathname, search } = new URL(request.url);
  const target = QSTASH.test(origin) ? queues.get(request.headers.get("authorization") ?? "") : targets.get(origin);
  if (target === undefined) {
    throw new TypeError(`upstash-fetch: ${origin} is not part of the Meridian cluster at ${api}`);
  }
  const response = await plainFetch(target + pathname + search, {
    method: request.method,
    headers: request.headers,
    body: request.body === null ? null : await request.arrayBuffer(),
    signal: request.signal,
    redirect: "error",
  });
  if (origin === UPSTASH_API && response.ok && response.headers.get("content-type")?.startsWith("application/json")) {
    const answer = await response.clone().json();
    learnDatabases(answer);
    learnQueues(answer);
  }
  return response;
};

Object.assign(globalThis, { fetch: meridianFetch });
