// SPDX-License-Identifier: Apache-2.0
// @upstash/redis and an HTTP/2 client at an edge node. HOME_URL, FAR_URL (the edge), TOKEN.
import assert from "node:assert/strict";
import { once } from "node:events";
import http2 from "node:http2";
import { setImmediate } from "node:timers/promises";
import { Redis } from "@upstash/redis";
import { check, run, setting } from "./checks.mjs";

const open = (more) => new Redis({ url: setting("FAR_URL"), token: setting("TOKEN"), enableTelemetry: false, ...more });
const home = open({ url: setting("HOME_URL") });

// The SDK does not show response headers.
let lastSource;
const plainFetch = globalThis.fetch;
globalThis.fetch = async (...args) => {
  const response = await plainFetch(...args);
  lastSource = response.headers.get("meridian-cache");
  return response;
};

/** Repeats the work until it returns true. The test that started the script has the deadline. */
async function until(work) {
  while (!(await work())) {
    await setImmediate();
  }
}

check("the SDK's auto-pipelined reads hit with its default settings", async () => {
  const redis = open();
  await redis.mset({ "sdk:a": "ü", "sdk:b": 2 });
  await redis.hset("sdk:h", { f: [1] });
  await until(async () => {
    const replies = await Promise.all([redis.get("sdk:a"), redis.get("sdk:b"), redis.hgetall("sdk:h")]);
    assert.deepEqual(replies, ["ü", 2, { f: [1] }]);
    return lastSource === "hit";
  });
});

check("a token from a node is honoured for a cached key", async () => {
  const redis = open();
  for (let i = 0; i < 30; i++) {
    await home.set("sdk:handed", i);
    redis.readYourWritesSyncToken = home.readYourWritesSyncToken;
    assert.equal(await redis.get("sdk:handed"), i);
  }
});

check("a client without tokens reads its writes of cached keys", async () => {
  const redis = open({ readYourWrites: false });
  for (let i = 0; i < 30; i++) {
    await (i % 2 === 0 ? redis.multi() : redis.pipeline()).set("sdk:own", i).exec();
    assert.equal(await redis.get("sdk:own"), i);
  }
});

const session = http2.connect(setting("FAR_URL"));
const start = (path, more) => session.request({ ":path": path, authorization: `Bearer ${setting("TOKEN")}`, ...more });

async function send(path, body, more) {
  const stream = start(path, { ":method": body === undefined ? "GET" : "POST", ...more });
  stream.end(body);
  const [headers] = await once(stream, "response");
  const text = (await stream.setEncoding("utf8").toArray()).join("");
  return { status: headers[":status"], source: headers["meridian-cache"], text };
}

check("HTTP/2: concurrent writes and reads", async () => {
  const keys = Array.from({ length: 50 }, (_, i) => `h2:${i}`);
  await Promise.all(
    keys.map(async (key) => {
      assert.equal((await send(`/set/${key}`, key)).text, '{"result":"OK"}');
      assert.equal((await send(`/get/${key}`)).text, `{"result":"${key}"}`);
    }),
  );
  await until(async () => (await send("/get/h2:0")).source === "hit");
});

check("HTTP/2: a large body without a length, and a large response", async () => {
  const value = "x".repeat(5_000_000);
  assert.equal((await send("/set/h2:large", value)).status, 200);
  assert.equal((await send("/get/h2:large")).text, `{"result":"${value}"}`);
});

check("HTTP/2: a refused request leaves the connection usable", async () => {
  assert.equal((await send("/set/h2:no", "x".repeat(3_000_000), { authorization: "Bearer wrong" })).status, 401);
  assert.equal((await send("/ping")).text, '{"result":"PONG"}');
});

check("HTTP/2: events arrive, and a reset stream unsubscribes", async () => {
  const stream = start("/subscribe/h2").setEncoding("utf8");
  assert.deepEqual(await once(stream, "data"), ["data: subscribe,h2,1\n\n"]);
  const message = once(stream, "data");
  await home.publish("h2", "hello");
  assert.deepEqual(await message, ["data: message,h2,hello\n\n"]);
  stream.close(http2.constants.NGHTTP2_CANCEL);
  await until(async () => (await home.publish("h2", "anybody")) === 0);
});

check("HTTP/2: the streams of all connections share the connection limit", async () => {
  const others = [http2.connect(setting("FAR_URL")), http2.connect(setting("FAR_URL"))];
  const unfinished = others.flatMap((other) =>
    Array.from({ length: 90 }, () => other.request({ ":path": "/", ":method": "POST" })),
  );
  const [headers] = await Promise.any(unfinished.map((stream) => once(stream, "response")));
  assert.equal(headers[":status"], 429);
  others.forEach((other) => other.destroy());
  await until(async () => (await send("/ping")).status === 200);
});

await run(async () => session.destroy());
