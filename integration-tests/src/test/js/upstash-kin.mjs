// SPDX-License-Identifier: Apache-2.0
// What builds on @upstash/redis, and its earlier versions that many programs still have, far from the data's home.
// HOME_URL, FAR_URL, TOKEN.
import assert from "node:assert/strict";
import { Lock } from "@upstash/lock";
import { Queue } from "@upstash/queue";
import { Redis } from "@upstash/redis";
import { createClient } from "@vercel/kv";
import { Redis as Redis134 } from "upstash-1-34";
import { Redis as Redis138 } from "upstash-1-38";
import { check, run, setting } from "./checks.mjs";

const far = { url: setting("FAR_URL"), token: setting("TOKEN") };
const redis = new Redis(far);

for (const [version, Client] of Object.entries({ "1.34.5": Redis134, "1.38.4": Redis138 })) {
  check(`@upstash/redis ${version}`, async () => {
    const old = new Client(far);
    const k = (key) => `${version}:${key}`;
    for (let i = 0; i < 50; i++) {
      await old.set(k("s"), { turn: i });
      assert.deepEqual(await old.get(k("s")), { turn: i });
    }
    assert.deepEqual(await Promise.all([old.incr(k("n")), old.incr(k("n")), old.incr(k("n"))]), [1, 2, 3]);
    assert.deepEqual(await old.pipeline().rpush(k("l"), "a", "b").lrange(k("l"), 0, -1).exec(), [2, ["a", "b"]]);
    assert.deepEqual(await old.multi().hset(k("h"), { f: 1 }).hgetall(k("h")).exec(), [1, { f: 1 }]);
    assert.equal(await old.createScript("return redis.call('GET', KEYS[1])").exec([k("n")], []), 3);
    await assert.rejects(old.incr(k("l")), /WRONGTYPE/);
  });
}

check("@upstash/lock: one at a time, and only its owner releases it", async () => {
  const retry = { attempts: 1, delay: 1 };
  const [mine, theirs] = [1, 2].map(() => new Lock({ id: "the-lock", redis, lease: 60_000, retry }));
  assert.equal(await mine.acquire(), true);
  assert.equal(await theirs.acquire(), false);
  assert.equal(await theirs.release(), false);
  assert.equal(await mine.extend(10_000), true);
  assert.equal(await mine.getStatus(), "ACQUIRED");
  assert.equal(await mine.release(), true);
  assert.equal(await theirs.acquire(), true);
  assert.equal(await theirs.release(), true);
});

check("@upstash/queue: each message once, in order, also to one who waits", async () => {
  const [producer, consumer] = [1, 2].map(() => new Queue({ redis, queueName: "the-queue" }));
  for (const job of ["a", "b"]) {
    await producer.sendMessage({ job });
  }
  assert.deepEqual((await consumer.receiveMessage()).body, { job: "a" });
  assert.deepEqual((await consumer.receiveMessage()).body, { job: "b" });
  const waiting = consumer.receiveMessage(5_000);
  await producer.sendMessage({ job: "c" });
  assert.deepEqual((await waiting).body, { job: "c" });
});

check("@vercel/kv", async () => {
  const kv = createClient(far);
  assert.equal(await kv.set("kv:user", { name: "Ada" }, { ex: 100, nx: true }), "OK");
  assert.deepEqual(await kv.get("kv:user"), { name: "Ada" });
  const found = [];
  for await (const key of kv.scanIterator({ match: "kv:*" })) {
    found.push(key);
  }
  assert.deepEqual(found, ["kv:user"]);
});

await run(() => {});
