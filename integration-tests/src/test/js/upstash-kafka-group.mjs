// SPDX-License-Identifier: Apache-2.0
// Checks that an instance of @upstash/kafka shares a group with kafkajs, whose assignor no other client has.
// The test has created the topic with two partitions.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka } from "@upstash/kafka";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const topic = setting("TOPIC");
const rest = new Kafka({ url: setting("REST_URL"), username: "default", password: setting("REST_PASSWORD") });
const native = new kafkajs.Kafka({ brokers: [setting("KAFKA_BOOTSTRAP")], logLevel: kafkajs.logLevel.NOTHING });
const consumer = native.consumer({ groupId: topic, heartbeatInterval: 100, maxWaitTimeInMs: 100 });
const request = { consumerGroupId: topic, instanceId: "first", topics: [topic], autoOffsetReset: "earliest" };
const received = [];
let partitions = [];

async function until(condition) {
  while (!condition()) {
    await pause(20);
  }
}

function produceToBoth(value) {
  return rest.producer().produceMany([0, 1].map((partition) => ({ topic, partition, value })));
}

check("kafkajs gives a partition to an instance", async () => {
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    partitions = payload.memberAssignment[topic] ?? [];
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => received.push(message.value.toString()) });
  await until(() => partitions.length === 2);
  await rest.consumer().consume({ ...request, timeout: 0 });
  await until(() => partitions.length === 1);
  await produceToBoth("shared");
  const messages = await rest.consumer().consume({ ...request, timeout: 30_000 });
  assert.deepEqual(messages.map(({ partition }) => partition), [1 - partitions[0]]);
});

check("it continues after the instance's records once that is deleted", async () => {
  await rest.admin().removeConsumerInstance(topic, "first");
  await until(() => partitions.length === 2);
  await produceToBoth("alone");
  await until(() => received.length >= 3);
  assert.deepEqual(received.toSorted(), ["alone", "alone", "shared"]);
});

await run(() => consumer.disconnect());
