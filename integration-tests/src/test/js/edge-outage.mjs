// SPDX-License-Identifier: Apache-2.0
// ioredis at an edge that has no origin, and has cached the key "city".
import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { check, run, setting } from "./checks.mjs";

const redis = new Redis(setting("REDIS_URL"), { maxRetriesPerRequest: 1 });

check("a new client passes its ready check and reads a stale entry", async () => {
  assert.equal(await redis.get("city"), "Lima");
});

await run(() => redis.disconnect());
