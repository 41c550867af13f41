// SPDX-License-Identifier: Apache-2.0
// Posts each BullMQ job's body to its URL. Arguments: the port of Redis, and the concurrency.
import { answerCommands, HOST, load, send } from "./support.mjs";

const { Worker } = load("bullmq");
const [port, concurrency] = process.argv.slice(2).map(Number);

async function post({ data }) {
  const url = new URL(data.url);
  await send("POST", url.port, url.pathname, { "content-type": "text/plain" }, data.body);
}

const worker = new Worker("bench", post, { connection: { host: HOST, port, maxRetriesPerRequest: null }, concurrency });
worker.on("error", (error) => console.error(`BullMQ's worker: ${error.message}`));

await answerCommands({
  async versions() {
    await worker.waitUntilReady();
    return `BullMQ ${load("bullmq/package.json").version} on Node.js ${process.versions.node}`;
  },
});
