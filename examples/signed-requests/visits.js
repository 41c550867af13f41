// SPDX-License-Identifier: Apache-2.0
// Counts a visit with signed requests, so that no secret is sent: visits.js PAGE
import { Redis } from "@upstash/redis";
import { signRequestsTo } from "./sign.js";

const url = process.env.UPSTASH_REDIS_REST_URL ?? "http://127.0.0.1:8090";
const { SIGNING_KEY_ID: keyId, SIGNING_KEY: secret } = process.env;
const [page] = process.argv.slice(2);
if (page === undefined || keyId === undefined || secret === undefined) {
  console.error("Usage: SIGNING_KEY_ID=... SIGNING_KEY=... visits.js PAGE");
  process.exit(2);
}

signRequestsTo(url, keyId, secret);
// The client insists on a token, but this one is never sent.
const redis = new Redis({ url, token: "unused" });

await redis.multi().hincrby("visits", page, 1).incr("visits:total").exec();
console.log(`${page}: ${await redis.hget("visits", page)} of ${await redis.get("visits:total")} visits`);
