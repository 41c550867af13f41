// SPDX-License-Identifier: Apache-2.0
// Signs requests to Meridian's REST API (RFC 9421). It needs only fetch and Web Crypto.

/** The headers that a signature must cover if the request has them. */
const COVERED = [
  "content-digest",
  "idempotency-key",
  "last-event-id",
  "meridian-consistency",
  "upstash-encoding",
  "upstash-response-format",
  "upstash-sync-token",
];

/** @param {ArrayBuffer} bytes */
const base64 = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)));

/**
 * Returns a copy of the request that has a signature in place of its token. It can be sent once, within a minute.
 *
 * @param {Request} request
 * @param {string} keyId
 * @param {string} secret
 */
export async function sign(request, keyId, secret) {
  const url = new URL(request.url);
  const headers = new Headers(request.headers);
  headers.delete("authorization");
  const body = request.body === null ? null : await request.arrayBuffer();
  if (body !== null) {
    headers.set("content-digest", `sha-256=:${base64(await crypto.subtle.digest("SHA-256", body))}:`);
  }
  const components = [
    ["@method", request.method],
    ["@authority", url.host],
    ["@path", url.pathname],
    ["@query", url.search || "?"],
    ...COVERED.filter((name) => headers.has(name)).map((name) => [name, headers.get(name)]),
  ];
  const names = components.map(([name]) => `"${name}"`).join(" ");
  const created = Math.floor(Date.now() / 1000);
  const input = `(${names});created=${created};nonce="${crypto.randomUUID()}";keyid=${JSON.stringify(keyId)}`;
  const base = [...components, ["@signature-params", input]].map(([name, value]) => `"${name}": ${value}`).join("\n");

  const utf8 = new TextEncoder();
  const hmac = { name: "HMAC", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("raw", utf8.encode(secret), hmac, false, ["sign"]);
  headers.set("signature-input", `sig=${input}`);
  headers.set("signature", `sig=:${base64(await crypto.subtle.sign("HMAC", key, utf8.encode(base)))}:`);
  return new Request(request, { headers, body });
}

/**
 * Makes the global fetch sign every request to the origin of this URL. Each retry gets a new signature.
 *
 * @param {string} url
 * @param {string} keyId
 * @param {string} secret
 */
export function signRequestsTo(url, keyId, secret) {
  const { origin } = new URL(url);
  const plainFetch = globalThis.fetch;
  globalThis.fetch = async (input, options) =>
    new URL(input instanceof Request ? input.url : input, Reflect.get(globalThis, "location")?.href).origin === origin
      ? plainFetch(await sign(new Request(input, options), keyId, secret))
      : plainFetch(input, options);
}
