// SPDX-License-Identifier: Apache-2.0
// Checks consumer groups with kafkajs: a rebalance, offsets, and their administration.
// The test has created the topic with four partitions, and has set the group's offsets to 0.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import kafkajs from "kafkajs";
import { check, run, setting } from "./checks.mjs";

const kafka = new kafkajs.Kafka({ brokers: [setting("KAFKA_BOOTSTRAP")], logLevel: kafkajs.logLevel.NOTHING });
const topic = "kafkajs-grouped";
const groupId = "kafkajs-group";
const admin = kafka.admin();
await admin.connect();
const members = [];

async function join() {
  const consumer = kafka.consumer({ groupId, heartbeatInterval: 100, maxWaitTimeInMs: 100 });
  const member = { consumer, partitions: [] };
  members.push(member);
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    member.partitions = payload.memberAssignment[topic] ?? [];
    consumer.pause([{ topic }]);
  });
  await consumer.connect();
  await consumer.subscribe({ topic });
  await consumer.run({ autoCommit: false, eachMessage: async () => {} });
}

check("two members share the partitions", async () => {
  await join();
  await join();
  while (members.some((member) => member.partitions.length !== 2)) {
    await pause(20);
  }
  assert.deepEqual(members.flatMap((member) => member.partitions).sort(), [0, 1, 2, 3]);
  const [group] = (await admin.describeGroups([groupId])).groups;
  assert.equal(group.state, "Stable");
});

check("an offset outlives the members, but not their group", async () => {
  const committed = async () => {
    const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topic] });
    return partitions.find(({ partition }) => partition === 0).offset;
  };
  await members[0].consumer.commitOffsets([{ topic, partition: 0, offset: "3" }]);
  await Promise.all(members.map((member) => member.consumer.disconnect()));
  assert.equal(await committed(), "3");
  await admin.deleteGroups([groupId]);
  assert.equal(await committed(), "-1");
});

await run(() => admin.disconnect());
