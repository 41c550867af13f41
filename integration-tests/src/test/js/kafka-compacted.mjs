// SPDX-License-Identifier: Apache-2.0
// Checks that kafkajs, which advances only by the records that it gets, reads past the end of a compacted segment.
import assert from "node:assert/strict";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const kafka = new kafkajs.Kafka({ brokers: [setting("KAFKA_BOOTSTRAP")], logLevel: kafkajs.logLevel.NOTHING });

check("a consumer gets the records of all segments", async () => {
  const consumer = kafka.consumer({ groupId: "kafkajs-compacted", maxWaitTimeInMs: 100 });
  const offsets = [];
  await consumer.connect();
  await consumer.subscribe({ topic: setting("KAFKA_TOPIC"), fromBeginning: true });
  await new Promise((resolve) => {
    consumer.run({ eachMessage: async ({ message }) => offsets.push(message.offset) === 4 && resolve() });
  });
  await consumer.disconnect();
  assert.deepEqual(offsets, ["0", "2", "4", "5"]);
});

await run(() => {});
