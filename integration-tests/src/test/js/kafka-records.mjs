// SPDX-License-Identifier: Apache-2.0
// Produces and consumes with kafkajs.
import assert from "node:assert/strict";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const kafka = new kafkajs.Kafka({ brokers: [setting("KAFKA_BOOTSTRAP")], logLevel: kafkajs.logLevel.NOTHING });
const topic = "kafkajs-records";
const values = Array.from({ length: 100 }, (_, i) => `value ${i}`);
const producer = kafka.producer({ idempotent: true });
const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 20 });

check("an idempotent producer creates the topic, and gets consecutive offsets", async () => {
  await producer.connect();
  const send = async (some, compression) => {
    const [{ baseOffset }] = await producer.send({ topic, compression, messages: some.map((value) => ({ value })) });
    return baseOffset;
  };
  assert.equal(await send(values.slice(0, 50), kafkajs.CompressionTypes.None), "0");
  assert.equal(await send(values.slice(50), kafkajs.CompressionTypes.GZIP), "50");
});

check("a group reads the records in order", async () => {
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const received = [];
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ message }) => {
      if (received.push(message.value.toString()) === values.length) {
        resolve();
      }
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  assert.deepEqual(received, values);
});

await run(() => Promise.all([producer.disconnect(), consumer.disconnect()]));
