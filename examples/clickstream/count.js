// SPDX-License-Identifier: Apache-2.0
// A member of a consumer group that counts each page's clicks in Redis, exactly once.
import { Redis } from "ioredis";
import { Kafka, logLevel } from "kafkajs";

const redisUrl = process.env.REDIS_URL ?? "redis://default:demo-token@127.0.0.1:6379";
// After reconnecting, ioredis would resend a transaction without its WATCH. So exit instead; a restart is safe.
const redis = new Redis(redisUrl, { retryStrategy: () => null });
redis.on("end", () => process.exit(1));

const consumer = new Kafka({
  brokers: (process.env.KAFKA_BOOTSTRAP_SERVERS ?? "127.0.0.1:9092").split(","),
  sasl: {
    mechanism: "plain",
    username: process.env.UPSTASH_KAFKA_REST_USERNAME ?? "default",
    password: process.env.UPSTASH_KAFKA_REST_PASSWORD ?? "demo-token",
  },
  logLevel: logLevel.ERROR,
}).consumer({ groupId: "click-counters", maxWaitTimeInMs: 500 });

// Leaving the group hands this member's partitions over at once.
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.once(signal, () => consumer.disconnect().finally(() => process.exit()));
}

await consumer.connect();
await consumer.subscribe({ topic: "page-clicks", fromBeginning: true });
await consumer.run({ eachBatch: ({ batch }) => count(batch) });

/**
 * Commits the counters and the partition's next offset in one transaction. After a crash or a rebalance the group may
 * deliver records again, and that offset tells which of them are already counted.
 * @param {import("kafkajs").Batch} batch
 */
async function count(batch) {
  const offsetKey = `clicks:offset:${batch.partition}`;
  for (;;) {
    // The partition's previous owner may still be counting. If it commits first, EXEC returns null.
    await redis.watch(offsetKey);
    const next = Number(await redis.get(offsetKey));
    const clicks = batch.messages.filter(({ offset }) => Number(offset) >= next);
    const transaction = redis.multi();
    for (const { value } of clicks) {
      transaction.zincrby("clicks:pages", 1, value ?? "");
    }
    transaction.set(offsetKey, Math.max(next, Number(batch.lastOffset()) + 1));
    if (await transaction.exec()) {
      console.log(`counted ${clicks.length}, skipped ${batch.messages.length - clicks.length}`);
      return;
    }
  }
}
