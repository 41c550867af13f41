// SPDX-License-Identifier: Apache-2.0
// Adds jobs to BullMQ. Argument: the port of Redis.
import { publish } from "./publishing.mjs";
import { answerCommands, HOST, load } from "./support.mjs";

const { Queue } = load("bullmq");

const queue = new Queue("bench", {
  connection: { host: HOST, port: Number(process.argv[2]) },
  defaultJobOptions: { attempts: 4, removeOnComplete: true },
});

function jobOf(url, { body, due }) {
  const timestamp = Date.now();
  return { name: "post", data: { url, body }, opts: due ? { timestamp, delay: Math.max(0, due - timestamp) } : {} };
}

function store({ url, batch }, messages) {
  const jobs = messages.map((message) => jobOf(url, message));
  return batch === 1 ? queue.add(jobs[0].name, jobs[0].data, jobs[0].opts) : queue.addBulk(jobs);
}

await answerCommands({
  publish: (options) => publish(options, (messages) => store(options, messages)),
  pause: () => queue.pause(),
  resume: () => queue.resume(),
  unfinished: () => queue.getJobCountByTypes("waiting", "active", "delayed"),
});
