// SPDX-License-Identifier: Apache-2.0
// Checks SASL with kafkajs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const caFile = setting("KAFKA_CA_FILE");
const clients = [];

function connection(mechanism, password) {
  return new kafkajs.Kafka({
    brokers: [setting("KAFKA_BOOTSTRAP")],
    logLevel: kafkajs.logLevel.NOTHING,
    ssl: caFile === "" ? false : { ca: readFileSync(caFile) },
    sasl: { mechanism, username: setting("KAFKA_USER"), password },
  });
}

for (const mechanism of ["plain", "scram-sha-256", "scram-sha-512"]) {
  check(`${mechanism} produces and consumes`, async () => {
    const kafka = connection(mechanism, setting("KAFKA_PASSWORD"));
    const topic = `kafkajs-${mechanism}`;
    const producer = kafka.producer();
    const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    clients.push(producer, consumer);
    await producer.connect();
    await producer.send({ topic, messages: [{ value: "from kafkajs" }] });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    const received = await new Promise((resolve, reject) => {
      consumer.run({ eachMessage: async ({ message }) => resolve(message) }).catch(reject);
    });
    assert.equal(received.value.toString(), "from kafkajs");
  });
}

check("a wrong password is refused with the reason", async () => {
  await assert.rejects(connection("scram-sha-512", "wrong").admin().connect(), /wrong name or password/);
});

await run(() => Promise.all(clients.map((client) => client.disconnect())));
