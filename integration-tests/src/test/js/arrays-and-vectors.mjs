// SPDX-License-Identifier: Apache-2.0
// Arrays and vectors through @upstash/redis and node-redis. URL, PORT, TOKEN; ROUND counts the runs from 0.
import assert from "node:assert/strict";
import { Redis } from "@upstash/redis";
import { createClient } from "redis";
import { check, run, setting } from "./checks.mjs";

const round = Number(setting("ROUND"));
const upstash = new Redis({ url: setting("URL"), token: setting("TOKEN"), enableTelemetry: false });
const redis = createClient({ socket: { host: "127.0.0.1", port: Number(setting("PORT")) }, password: setting("TOKEN") });
await redis.connect();

check("an array continues at its cursor", async () => {
  assert.equal(await upstash.arinsert("log", `round ${round}`), String(round));
  assert.equal(await upstash.arget("log", 0), "round 0");
  assert.deepEqual(await upstash.argrep("log", "-", "+", { predicates: [{ re: `d ${round}$` }] }), [String(round)]);
});

check("a vector index keeps the vectors of earlier rounds", async () => {
  const index = await upstash.vector.createIndex({ name: "index", dimension: 2, metric: "EUCLIDEAN", existsOk: true });
  assert.equal(await index.add(`v${round}`, new Float32Array([round, 0.5])), 1);
  assert.deepEqual(await index.get("v0"), [0, 0.5]);
  const hits = await index.query({ vector: [round, 0.5], topK: 10 });
  assert.deepEqual([hits.length, hits[0]], [round + 1, { id: `v${round}`, score: 1 }]);
});

check("a vector set keeps vectors and attributes", async () => {
  assert.equal(await redis.vAdd("set", [1, round], `e${round}`, { SETATTR: { round } }), true);
  assert.deepEqual(await redis.vSim("set", [1, round], { FILTER: ".round == 0" }), ["e0"]);
  assert.equal(Object.keys(await redis.vSimWithScores("set", "e0")).length, round + 1);
});

await run(() => redis.close());
