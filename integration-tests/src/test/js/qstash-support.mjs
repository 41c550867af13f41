// SPDX-License-Identifier: Apache-2.0
// What the scripts that test the queue share: a receiver on loopback, waiting, and raw requests to the API.
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { Receiver } from "@upstash/qstash";
import { setting } from "./checks.mjs";

export { check, run, setting } from "./checks.mjs";

const WAIT_MILLIS_MAX = 30_000;

/** Polls until the condition yields a truthy value, and returns that value. */
export async function until(what, condition) {
  const deadline = Date.now() + WAIT_MILLIS_MAX;
  for (;;) {
    const result = await condition();
    if (result) {
      return result;
    }
    if (Date.now() > deadline) {
      throw new Error(`timed out waiting for ${what}`);
    }
    await pause(10);
  }
}

/** Sends a request without the SDK. A body that is a plain object or an array is sent as JSON; a null token is omitted. */
export async function api(method, path, { headers = {}, body, token = setting("QSTASH_TOKEN") } = {}) {
  const isJson = Array.isArray(body) || body?.constructor === Object;
  const response = await fetch(setting("QSTASH_URL") + path, {
    method,
    headers: { ...(token === null ? {} : { authorization: `Bearer ${token}` }), ...headers },
    body: isJson ? JSON.stringify(body) : body,
  });
  const text = await response.text();
  const hasJson = text !== "" && response.headers.get("content-type")?.includes("json");
  return { status: response.status, headers: response.headers, text, json: hasJson ? JSON.parse(text) : undefined };
}

/** Why the SDK rejects a delivery's signature; undefined if it accepts it. */
async function signatureError({ headers, body, url }) {
  const verify = ({ current, next }) =>
    new Receiver({ currentSigningKey: current, nextSigningKey: next })
      .verify({ signature: headers["upstash-signature"] ?? "", body, url })
      .then(
        () => undefined,
        (error) => error,
      );
  const first = { current: setting("QSTASH_CURRENT_SIGNING_KEY"), next: setting("QSTASH_NEXT_SIGNING_KEY") };
  // The script may have rotated the keys.
  return (await verify(first)) && verify((await api("GET", "/v2/keys")).json);
}

/** Writes a handler's result: a status, an object with status, headers and body, or a Response. */
async function respond(response, result = 200) {
  if (result instanceof Response) {
    response.writeHead(result.status, Object.fromEntries(result.headers));
    response.end(Buffer.from(await result.arrayBuffer()));
    return;
  }
  const { status = 200, headers = {}, body = "" } = typeof result === "number" ? { status: result } : result;
  response.writeHead(status, headers).end(body);
}

/**
 * Starts a receiver on loopback. It verifies the signature of each delivery, records the delivery under its path, and
 * answers 200 unless the path has a handler. An unsigned delivery or a handler that throws makes `waitFor` and `close`
 * fail.
 */
export async function startReceiver() {
  const handlers = new Map();
  const deliveries = [];
  const errors = [];
  const received = (path) => deliveries.filter((delivery) => delivery.path === path);
  const throwErrors = () => {
    if (errors.length > 0) {
      throw errors[0];
    }
  };

  async function handle(request, response) {
    const time = Date.now();
    const bytes = await buffer(request);
    const { method, headers } = request;
    const path = request.url.split("?")[0];
    const delivery = { method, path, url: origin + request.url, headers, body: bytes.toString(), bytes, time };
    // The SDK verifies text, so it cannot check a body that is not UTF-8.
    const invalid = Buffer.from(delivery.body).equals(bytes) && (await signatureError(delivery));
    if (invalid) {
      throw new Error(`the delivery to ${request.url} is not signed: ${invalid.message}`);
    }
    deliveries.push(delivery);
    await respond(response, await handlers.get(path)?.(delivery, received(path).length));
  }

  const server = createServer({ maxHeaderSize: 128 * 1024 }, (request, response) =>
    handle(request, response).catch((error) => {
      // A sender may abort its request.
      if (request.complete) {
        errors.push(error);
      }
      response.destroy();
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;

  return {
    url: (path) => origin + path,
    received,
    /** Sets the handler of a path. It gets the delivery and its number at this path, from 1. */
    on(path, handler) {
      handlers.set(path, handler);
      return origin + path;
    },
    /** Sets a handler that takes a Request and returns a Response, such as a workflow's. */
    serve(path, handler) {
      return this.on(path, ({ method, url, headers, bytes }) =>
        handler(new Request(url, { method, headers, body: bytes.length > 0 && method !== "GET" ? bytes : undefined })),
      );
    },
    /** Waits until a path has had at least this many deliveries, and returns them all. */
    waitFor: (path, count = 1) =>
      until(`${count} deliveries to ${path}`, () => {
        throwErrors();
        return received(path).length >= count && received(path);
      }),
    close() {
      server.closeAllConnections();
      server.close();
      throwErrors();
    },
  };
}
