// SPDX-License-Identifier: Apache-2.0
// @upstash/redis on a node far from the data's home. HOME_URL, FAR_URL, TOKEN, READER_TOKEN.
import assert from "node:assert/strict";
import { Ratelimit } from "@upstash/ratelimit";
import { Redis, errors } from "@upstash/redis";
import { Redis as LateRedis } from "upstash-late";
import { check, run, setting } from "./checks.mjs";

const TURNS = Number(process.env.TURNS ?? 100);
const open = (more) => new Redis({ url: setting("FAR_URL"), token: setting("TOKEN"), enableTelemetry: false, ...more });
const home = open({ url: setting("HOME_URL") });
const pipelining = open({ enableAutoPipelining: true });
const single = open({ enableAutoPipelining: false });
const plain = open({ responseEncoding: false, enableAutoPipelining: false });

for (const [name, redis] of Object.entries({ pipelining, single, plain })) {
  const k = (key) => `${name}:${key}`;

  check(`${name}: what was written is read, every time, far from home`, async () => {
    for (let i = 0; i < TURNS; i++) {
      assert.equal(await redis.set(k("s"), `turn ${i}`), "OK");
      assert.equal(await redis.get(k("s")), `turn ${i}`);
    }
  });

  check(`${name}: counting, hashes, lists`, async () => {
    assert.equal(await redis.incrby(k("n"), 4), 4);
    assert.equal(await redis.get(k("n")), 4);
    assert.equal(await redis.incrbyfloat(k("f"), 0.5), 0.5);
    assert.equal(await redis.hset(k("h"), { a: "x", b: { deep: [1, "zwei", null] } }), 2);
    assert.deepEqual(await redis.hgetall(k("h")), { a: "x", b: { deep: [1, "zwei", null] } });
    assert.equal(await redis.hgetall(k("none")), null);
    assert.deepEqual(await redis.hmget(k("h"), "a", "z"), { a: "x", z: null });
    assert.equal(await redis.rpush(k("l"), "a", "b", "ü", "€"), 4);
    assert.deepEqual(await redis.lrange(k("l"), 0, -1), ["a", "b", "ü", "€"]);
    assert.deepEqual(await redis.lpop(k("l"), 2), ["a", "b"]);
    assert.deepEqual(await redis.mget(k("n"), k("none")), [4, null]);
  });

  check(`${name}: sets, sorted sets, streams`, async () => {
    assert.equal(await redis.sadd(k("set"), "a", { b: 1 }), 2);
    assert.equal((await redis.smembers(k("set"))).length, 2);
    assert.equal(await redis.zadd(k("z"), { score: 2, member: "two" }, { score: 1.5, member: "less" }), 2);
    assert.deepEqual(await redis.zrange(k("z"), 0, -1, { withScores: true }), ["less", 1.5, "two", 2]);
    const id = await redis.xadd(k("log"), "*", { what: "begun" });
    assert.deepEqual(await redis.xrange(k("log"), "-", "+"), { [id]: { what: "begun" } });
  });

  check(`${name}: documents`, async () => {
    assert.equal(await redis.json.set(k("doc"), "$", { name: "Ada", tags: ["a"], visits: 1 }), "OK");
    assert.deepEqual(await redis.json.get(k("doc"), "$.name"), ["Ada"]);
    assert.deepEqual(await redis.json.arrappend(k("doc"), "$.tags", '"b"', '"c"'), [3]);
    assert.deepEqual(await redis.json.numincrby(k("doc"), "$.visits", 2), [3]);
    assert.deepEqual(await redis.json.get(k("doc")), { name: "Ada", tags: ["a", "b", "c"], visits: 3 });
    assert.deepEqual(await redis.json.mget([k("doc"), k("none")], "$.visits"), [[3], null]);
    assert.equal(await redis.json.del(k("doc"), "$.tags"), 1);
  });

  check(`${name}: places, bits, HyperLogLogs, fields that end`, async () => {
    const palermo = { longitude: 13.361389, latitude: 38.115556, member: "Palermo" };
    const catania = { longitude: 15.087269, latitude: 37.502669, member: "Catania" };
    assert.equal(await redis.geoadd(k("places"), palermo, catania), 2);
    assert.equal(Number(await redis.geodist(k("places"), "Palermo", "Catania", "KM")), 166.2742);
    const near = { type: "BYRADIUS", radius: 200, radiusType: "KM" };
    const found = await redis.geosearch(k("places"), { type: "FROMMEMBER", member: "Palermo" }, near, "ASC");
    assert.deepEqual(
      found.map((place) => place.member),
      ["Palermo", "Catania"],
    );
    assert.equal(await redis.setbit(k("bits"), 7, 1), 0);
    assert.equal(await redis.bitcount(k("bits"), 0, -1), 1);
    assert.equal(await redis.pfadd(k("visitors"), "a", "b", "a"), 1);
    assert.equal(await redis.pfcount(k("visitors")), 2);
    await redis.hset(k("session"), { user: "ada" });
    assert.deepEqual(await redis.hexpire(k("session"), "user", 100), [1]);
    assert.ok((await redis.httl(k("session"), "user"))[0] > 90);
  });

  check(`${name}: keys, types, expiry`, async () => {
    assert.equal(await redis.ping(), "PONG");
    assert.equal(await redis.echo("OK"), "OK");
    assert.equal(await redis.type(k("h")), "hash");
    assert.equal(await redis.type(k("none")), "none");
    assert.equal(await redis.set(k("e"), "v", { ex: 100, nx: true }), "OK");
    assert.equal(await redis.set(k("e"), "v", { nx: true }), null);
    assert.ok((await redis.ttl(k("e"))) > 90);
    assert.equal(await redis.persist(k("e")), 1);
    assert.equal(await redis.getdel(k("e")), "v");
    assert.equal(await redis.exists(k("e"), k("h")), 1);
    assert.equal(await redis.del(k("h"), k("none")), 1);
  });

  check(`${name}: pipelines`, async () => {
    const p = redis.pipeline();
    for (let i = 0; i < 50; i++) {
      p.set(k(`p${i}`), i).get(k(`p${i}`));
    }
    const replies = await p.exec();
    assert.equal(replies.length, 100);
    assert.equal(replies[99], 49);
    await assert.rejects(redis.pipeline().set(k("s"), "v").lpush(k("s"), 1).exec(), errors.UpstashError);
    const kept = await redis.pipeline().set(k("s"), "v").lpush(k("s"), 1).get(k("s")).exec({ keepErrors: true });
    assert.equal(kept[0].result, "OK");
    assert.match(kept[1].error, /WRONGTYPE/);
    assert.equal(kept[2].result, "v");
  });

  check(`${name}: transactions`, async () => {
    assert.deepEqual(await redis.multi().set(k("t"), 1).incr(k("t")).get(k("t")).exec(), ["OK", 2, 2]);
    assert.equal(await redis.get(k("t")), 2);
  });

  check(`${name}: errors`, async () => {
    await redis.set(k("s"), "v");
    await assert.rejects(redis.lpush(k("s"), 1), /WRONGTYPE/);
    await assert.rejects(redis.exec(["NOSUCH", "a"]), /NOSUCH/);
    await assert.rejects(redis.set("k".repeat(40_000), "v"), /max key size exceeded/);
  });

  check(`${name}: SCAN to its end`, async () => {
    const seen = new Set();
    let cursor = "0";
    do {
      const [next, keys] = await redis.scan(cursor, { match: k("p*"), count: 10 });
      keys.forEach((key) => seen.add(key));
      cursor = next;
    } while (cursor !== "0");
    assert.ok(seen.size >= 50);
  });

  check(`${name}: bytes that look like numbers or JSON come back`, async () => {
    for (const value of ["", "0x10", "1e400", "null", "{", "  x ", "\u0000\u0001", "😀"]) {
      await redis.set(k("odd"), value);
      assert.equal(String(await redis.get(k("odd"))), value);
    }
  });
}

check("many at a time, each sees its own", async () => {
  await Promise.all(
    Array.from({ length: 20 }, async (_, i) => {
      for (let turn = 0; turn < 10; turn++) {
        await pipelining.set(`own:${i}`, turn);
        assert.equal(await pipelining.get(`own:${i}`), turn);
      }
    }),
  );
});

check("1.37, which sends each token one request late, reads its writes over new connections too", async () => {
  const late = new LateRedis({
    url: setting("FAR_URL"),
    token: setting("TOKEN"),
    enableTelemetry: false,
    enableAutoPipelining: false,
    keepAlive: false,
  });
  for (let i = 0; i < TURNS; i++) {
    await late.set("late", i);
    assert.equal(await late.get("late"), i);
  }
});

check("a token given at home holds far from it", async () => {
  const far = open({ enableAutoPipelining: false });
  for (let i = 0; i < TURNS; i++) {
    await home.set("handed", i);
    const token = home.client.upstashSyncToken;
    assert.match(token, /^[A-Za-z0-9_-]+$/);
    far.client.upstashSyncToken = token;
    assert.equal(await far.get("handed"), i);
  }
});

check("a reader may read only", async () => {
  const reader = open({ token: setting("READER_TOKEN"), enableAutoPipelining: false });
  assert.equal(typeof (await reader.exists("handed")), "number");
  await assert.rejects(reader.set("a", "b"), /NOPERM/);
  await assert.rejects(reader.scan("0"), /NOPERM/);
});

check("a wrong token is refused", async () => {
  await assert.rejects(open({ token: "wrong", enableAutoPipelining: false }).get("a"), /WRONGPASS/);
});

const limiters = {
  "a fixed window": Ratelimit.fixedWindow(3, "1 h"),
  "a sliding window": Ratelimit.slidingWindow(3, "1 h"),
  "a bucket of tokens": Ratelimit.tokenBucket(3, "1 h", 3),
};
for (const [name, limiter] of Object.entries(limiters)) {
  check(`@upstash/ratelimit lets as many through as it should, by ${name}`, async () => {
    const limit = new Ratelimit({ redis: single, limiter, prefix: `limit:${name}`, ephemeralCache: false });
    const answers = [];
    for (let i = 0; i < 5; i++) {
      answers.push((await limit.limit("somebody")).success);
    }
    assert.deepEqual(answers, [true, true, true, false, false]);
    assert.equal((await limit.limit("somebody else")).remaining, 2);
    await limit.resetUsedTokens("somebody");
    assert.equal((await limit.limit("somebody")).success, true);
  });
}

check("scripts", async () => {
  const script = single.createScript("return {KEYS[1], ARGV[1], redis.call('INCR', KEYS[1])}");
  assert.deepEqual(await script.exec(["scripted"], ["a"]), ["scripted", "a", 1]);
  assert.deepEqual(await script.exec(["scripted"], ["a"]), ["scripted", "a", 2]);
  assert.equal(await single.eval("return redis.call('GET', KEYS[1])", ["scripted"], []), 2);
});

check("messages, by name and by pattern", async () => {
  const hear = (subscription, begun, kind) =>
    new Promise((resolve, reject) => {
      subscription.on("error", reject);
      subscription.on(begun, () => home.publish("chat", { hello: "world", to: ["a", "b"] }).catch(reject));
      subscription.on(kind, (event) => {
        resolve(event);
        subscription.unsubscribe();
      });
    });
  const direct = await hear(single.subscribe("chat"), "subscribe", "message");
  assert.deepEqual(direct, { channel: "chat", message: { hello: "world", to: ["a", "b"] } });
  const matched = await hear(single.psubscribe("ch*"), "psubscribe", "pmessage");
  assert.deepEqual(matched, { pattern: "ch*", channel: "chat", message: { hello: "world", to: ["a", "b"] } });
});

await run(async () => {});
