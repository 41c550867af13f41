// SPDX-License-Identifier: Apache-2.0
// Checks every call of @upstash/kafka. The test has created the topic "orders" with three partitions, in a new database.
// The SDK repeats a failure for 15 seconds, so errors are left to the tests with raw HTTP.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import http2 from "node:http2";
import { json } from "node:stream/consumers";
import { Kafka } from "@upstash/kafka";
import { check, run, setting } from "./checks.mjs";

const kafka = new Kafka({ url: setting("REST_URL"), username: "default", password: setting("REST_PASSWORD") });
const producer = kafka.producer();
const consumer = kafka.consumer();
const admin = kafka.admin();
const clicks = { topic: "clicks", partition: 0 };
const valuesOf = (messages) => messages.map((message) => message.value);

check("a produced record creates its topic, and is fetched as it was sent", async () => {
  const headers = [{ key: "trace", value: "7" }];
  const first = await producer.produce("clicks", { page: "/é" }, { key: "ann", headers, timestamp: 1000 });
  assert.deepEqual(first, { ...clicks, offset: 0, timestamp: 1000 });
  const second = await producer.produce("clicks", "plain");
  assert.deepEqual(await consumer.fetch({ ...clicks, offset: 0 }), [
    { ...first, key: "ann", value: '{"page":"/é"}', headers },
    { ...second, key: "", value: "plain", headers: [] },
  ]);
  assert.deepEqual(await admin.topics(), { clicks: 1, orders: 3 });
});

check("many records keep their order, and several partitions are fetched at once", async () => {
  const produced = await producer.produceMany([2, 0, 2].map((partition, i) => ({ topic: "orders", partition, value: `v${i}` })));
  assert.deepEqual(produced.map(({ partition, offset }) => [partition, offset]), [[2, 0], [0, 0], [2, 1]]);
  const topicPartitionOffsets = [2, 0].map((partition) => ({ topic: "orders", partition, offset: 0 }));
  for (const parallel of [true, false]) {
    assert.deepEqual(valuesOf(await consumer.fetch({ topicPartitionOffsets }, { parallel })), ["v0", "v2", "v1"]);
  }
});

check("offsets are found by time", async () => {
  const offsetAt = async (timestamp) => (await admin.topicPartitionOffsets({ timestamp, topicPartition: clicks }))[0].offset;
  assert.deepEqual(await Promise.all(["earliest", "latest", 1001, 2 ** 50].map(offsetAt)), [0, 2, 1, -1]);
});

check("a fetch at the end waits for a record", async () => {
  const waiting = consumer.fetch({ ...clicks, offset: 2, timeout: 30_000 });
  await producer.produce("clicks", "late");
  assert.deepEqual(valuesOf(await waiting), ["late"]);
});

check("an instance commits what its previous call returned", async () => {
  const id = { consumerGroupId: "automatic", instanceId: "a" };
  const request = { ...id, topics: ["clicks"], autoOffsetReset: "earliest", autoCommitInterval: 0, timeout: 30_000 };
  const committed = async () => (await admin.committedOffsets({ ...id, topicPartition: clicks }))[0].offset;
  assert.equal((await consumer.consume(request)).length, 3);
  assert.equal(await committed(), -1);
  await producer.produce("clicks", "fourth");
  assert.deepEqual(valuesOf(await consumer.consume(request)), ["fourth"]);
  assert.equal(await committed(), 3);
  await admin.removeConsumerInstance(id.consumerGroupId, id.instanceId);
  assert.equal(await committed(), 4);
});

check("an instance commits explicitly, and is listed", async () => {
  const id = { consumerGroupId: "explicit", instanceId: "b" };
  const request = { ...id, topics: ["clicks", "orders"], autoOffsetReset: "earliest", autoCommit: false, timeout: 30_000 };
  const committed = () => consumer.committed({ ...id, topicPartitions: [clicks] });
  assert.equal((await consumer.consume(request)).length, 7);
  await consumer.commit({ ...id, offset: { ...clicks, offset: 1 } });
  assert.deepEqual(await committed(), [{ ...clicks, offset: 1 }]);
  await consumer.commit(id);
  assert.deepEqual(await committed(), [{ ...clicks, offset: 4 }]);
  const topics = [{ topic: "clicks", partitions: [0] }, { topic: "orders", partitions: [0, 1, 2] }];
  assert.deepEqual(await admin.consumers(), [{ name: "explicit", instances: [{ name: "b", topics }] }]);
  await admin.removeConsumerInstance(id.consumerGroupId, id.instanceId);
  assert.deepEqual(await admin.consumers(), []);
});

check("an instance also advances over HTTP/2", async () => {
  const connection = http2.connect(setting("REST_URL"));
  const authorization = `Basic ${Buffer.from(`default:${setting("REST_PASSWORD")}`).toString("base64")}`;
  const headers = { authorization, "kafka-auto-offset-reset": "earliest" };
  const consume = (timeout) => json(connection.request({ ...headers, ":path": `/consume/h2/c/clicks?timeout=${timeout}` }));
  assert.equal((await consume(30_000)).length, 4);
  await producer.produce("clicks", "fifth");
  assert.deepEqual(valuesOf(await consume(30_000)), ["fifth"]);
  connection.close();
  await admin.removeConsumerInstance("h2", "c");
});

await run(() => {});
