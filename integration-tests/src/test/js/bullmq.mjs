// SPDX-License-Identifier: Apache-2.0
// BullMQ, whose queues are built of scripts, streams, sorted sets and commands that wait. PORT, TOKEN.
import assert from "node:assert/strict";
import { FlowProducer, Queue, QueueEvents, Worker } from "bullmq";
import { check, run, setting } from "./checks.mjs";

const JOBS = 100;
const PATIENCE_MILLIS = 30_000;
const connection = {
  host: "127.0.0.1",
  port: Number(setting("PORT")),
  password: setting("TOKEN"),
  maxRetriesPerRequest: null,
};
const queue = new Queue("mail", { connection });
const events = new QueueEvents("mail", { connection });
const done = [];
const worker = new Worker(
  "mail",
  async (job) => {
    if (job.data.failures > job.attemptsMade) {
      throw new Error("not yet");
    }
    done.push(job.name);
    return job.data.n * 2;
  },
  { connection, concurrency: 4 },
);
const finished = (job) => job.waitUntilFinished(events, PATIENCE_MILLIS);

check("each job is done once", async () => {
  await events.waitUntilReady();
  const jobs = await queue.addBulk(Array.from({ length: JOBS }, (_, n) => ({ name: `job ${n}`, data: { n } })));
  assert.deepEqual(await Promise.all(jobs.map(finished)), Array.from({ length: JOBS }, (_, n) => 2 * n));
  assert.equal(new Set(done).size, JOBS);
  assert.equal(done.length, JOBS);
});

check("jobs that are delayed, tried again, or more urgent", async () => {
  const begun = Date.now();
  assert.equal(await finished(await queue.add("later", { n: 1 }, { delay: 300 })), 2);
  assert.ok(Date.now() - begun >= 300);
  assert.equal(await finished(await queue.add("again", { n: 2, failures: 2 }, { attempts: 3, backoff: 10 })), 4);
  assert.equal(await finished(await queue.add("urgent", { n: 3 }, { priority: 1 })), 6);
});

check("a job that comes again and again", async () => {
  await queue.upsertJobScheduler("clock", { every: 100 }, { name: "tick", data: { n: 0 } });
  while (done.filter((name) => name === "tick").length < 3) {
    await new Promise((resolve) => setTimeout(resolve, 20)); // it ticks by itself
  }
  assert.ok(await queue.removeJobScheduler("clock"));
});

check("a job that waits for others", async () => {
  const flows = new FlowProducer({ connection });
  const child = (name) => ({ name, queueName: "mail", data: { n: 1 } });
  const { job } = await flows.add({ ...child("parent"), children: [child("one"), child("other")] });
  assert.equal(await finished(job), 2);
  assert.deepEqual(done.slice(-3).sort(), ["one", "other", "parent"]);
  assert.equal(done.at(-1), "parent");
  await flows.close();
});

await run(async () => {
  await worker.close();
  await events.close();
  await queue.close();
});
