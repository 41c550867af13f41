// SPDX-License-Identifier: Apache-2.0
// Checks transactions with kafkajs: commit, abort, offsets and fencing.
import assert from "node:assert/strict";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const kafka = new kafkajs.Kafka({ brokers: [setting("KAFKA_BOOTSTRAP")], logLevel: kafkajs.logLevel.NOTHING });
const topic = "kafkajs-transacted";
const admin = kafka.admin();
const clients = [admin];
await admin.connect();
await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });

async function connect(client) {
  clients.push(client);
  await client.connect();
  return client;
}

function newProducer() {
  return connect(kafka.producer({ transactionalId: "kafkajs", idempotent: true, maxInFlightRequests: 1 }));
}

async function begin(producer, value) {
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value }] });
  return transaction;
}

/** The committed values up to a given one. */
async function readUntil(last) {
  const consumer = await connect(kafka.consumer({ groupId: `kafkajs-until-${last}`, maxWaitTimeInMs: 100 }));
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  return new Promise((resolve, reject) => {
    const eachMessage = async ({ message }) => {
      values.push(message.value.toString());
      if (values.at(-1) === last) {
        resolve([...values]);
      }
    };
    consumer.run({ eachMessage }).catch(reject);
  });
}

check("records and offsets count only if their transaction commits", async () => {
  const producer = await newProducer();
  const groupId = "kafkajs-transacting";
  const offsets = (offset) => ({ consumerGroupId: groupId, topics: [{ topic, partitions: [{ partition: 0, offset }] }] });
  const committed = await begin(producer, "a");
  await committed.sendOffsets(offsets("1"));
  await committed.commit();
  const aborted = await begin(producer, "aborted");
  await aborted.sendOffsets(offsets("2"));
  await aborted.abort();
  await (await begin(producer, "b")).commit();

  assert.deepEqual(await readUntil("b"), ["a", "b"]);
  const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topic] });
  assert.equal(partitions[0].offset, "1");
});

check("a second producer fences the first", async () => {
  const zombie = await begin(await newProducer(), "fenced");
  await (await begin(await newProducer(), "c")).commit();

  await assert.rejects(zombie.commit(), { type: "INVALID_PRODUCER_EPOCH" });
  assert.deepEqual(await readUntil("c"), ["a", "b", "c"]);
});

await run(() => Promise.all(clients.map((client) => client.disconnect())));
