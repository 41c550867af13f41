// SPDX-License-Identifier: Apache-2.0
//
// Points Upstash's CLI and MCP server, which have no setting for another address, at Meridian's management API:
//
//   MERIDIAN_API_URL=http://127.0.0.1:8000 NODE_OPTIONS=--import=$PWD/bin/upstash-fetch.mjs upstash redis list
//
// It replaces the global fetch. Requests for Upstash's API go to MERIDIAN_API_URL, and those for a database that this
// API has described go to the database's REST URL. Every other request is refused, so that no key reaches Upstash.

const UPSTASH_API = "https://api.upstash.com";

const api = (process.env.MERIDIAN_API_URL ?? "").replace(/\/+$/, "");
if (!/^https?:\/\//.test(api)) {
  throw new Error("upstash-fetch: set MERIDIAN_API_URL to the management API, like http://127.0.0.1:8000");
}

/** The base URL for each origin that a client may ask for. */
const targets = new Map([[UPSTASH_API, api]]);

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

/** @type {typeof fetch} */
const meridianFetch = async (input, init) => {
  const request = new Request(input, init);
  const { origin, pathname, search } = new URL(request.url);
  const target = targets.get(origin);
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
    learnDatabases(await response.clone().json());
  }
  return response;
};

Object.assign(globalThis, { fetch: meridianFetch });
