// SPDX-License-Identifier: Apache-2.0
// ioredis and node-redis in cluster mode, with their own settings. PORTS of a region's nodes, TOKEN.
import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { createCluster } from "redis";
import { check, run, setting } from "./checks.mjs";

const ports = setting("PORTS").split(",").map(Number);
const redisOptions = { username: "default", password: setting("TOKEN") };
const seed = [{ host: "127.0.0.1", port: ports[0] }];
const cluster = new Cluster(seed, { redisOptions, shardedSubscribers: true });
const keys = Array.from({ length: 300 }, (_, i) => `cluster:${i}`);

const portsOf = (nodes) => nodes.map((node) => node.options.port).sort();

check("it learns all nodes of the region from one, and no other", async () => {
  assert.equal(await cluster.set("k", "v"), "OK");
  assert.equal(await cluster.get("k"), "v");
  assert.deepEqual(portsOf(cluster.nodes("all")), [...ports].sort());
  assert.equal(cluster.nodes("master").length, 1);
});

check("keys of many slots, one by one", async () => {
  await Promise.all(keys.map((key, i) => cluster.set(key, i)));
  assert.deepEqual(await Promise.all(keys.map((key) => cluster.get(key))), keys.map((_, i) => String(i)));
});

check("keys of many slots in one pipeline, one transaction and one command", async () => {
  const pipeline = cluster.pipeline();
  keys.forEach((key) => pipeline.incr(key).get(key));
  const replies = await pipeline.exec();
  keys.forEach((_, i) => assert.deepEqual(replies.slice(2 * i, 2 * i + 2), [[null, i + 1], [null, String(i + 1)]]));
  assert.deepEqual(await cluster.multi().set("one", 1).set("two", 2).exec(), [[null, "OK"], [null, "OK"]]);
  assert.deepEqual(await cluster.mget("one", "two"), ["1", "2"]);
});

check("reads from replicas", async () => {
  const reader = new Cluster(seed, { redisOptions, scaleReads: "slave" });
  assert.equal(await reader.set("replicated", "v"), "OK");
  while ((await reader.get("replicated")) !== "v") {
    // A replica shows it a moment later, as in Redis.
  }
  reader.disconnect();
});

check("messages, and those of shards", async () => {
  const heard = new Promise((resolve) => cluster.on("smessage", (channel, message) => resolve([channel, message])));
  await cluster.ssubscribe("orders");
  const plain = new Promise((resolve) => cluster.on("message", (channel, message) => resolve([channel, message])));
  await cluster.subscribe("news");
  await cluster.spublish("orders", "first");
  await cluster.publish("news", "hello");
  assert.deepEqual(await heard, ["orders", "first"]);
  assert.deepEqual(await plain, ["news", "hello"]);
});

check("node-redis", async () => {
  const other = createCluster({
    rootNodes: [{ url: `redis://127.0.0.1:${ports[1]}` }],
    defaults: redisOptions,
    useReplicas: true,
  });
  other.on("error", () => {});
  await other.connect();
  assert.equal(await other.set("node", "redis"), "OK");
  assert.equal(await other.incr("node:count"), 1);
  assert.deepEqual(await other.multi().set("{t}a", "1").get("{t}a").exec(), ["OK", "1"]);
  const heard = new Promise((resolve) => other.sSubscribe("orders", resolve));
  // How many clients got it does not tell whether this one has subscribed yet.
  const pause = () => new Promise((resolve) => setTimeout(resolve, 20, ""));
  do {
    await other.sPublish("orders", "second");
  } while ((await Promise.race([heard, pause()])) === "");
  assert.equal(await heard, "second");
  other.destroy();
});

// The test that started this kills the node that leads as soon as it sees the first key, and sets the other one when
// another node leads.
check("writes go on when another node comes to lead", async () => {
  let written = 0;
  for (let more = 100; more > 0; more -= (await cluster.exists("leader:changed")) === 1 ? 1 : 0) {
    assert.equal(await cluster.set(`written:${written}`, written), "OK");
    written++;
    if (written === 10) {
      await cluster.set("leader:may-change", 1);
    }
  }
  for (let i = 0; i < written; i++) {
    assert.equal(await cluster.get(`written:${i}`), String(i));
  }
});

await run(async () => cluster.disconnect());
