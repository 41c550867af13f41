// SPDX-License-Identifier: Apache-2.0
// The workflow of "meridian chaos --queue". The arguments are the nodes' URLs. It prints its own URL, and then a line
// for each result that a step produces or that a replay sees. It exits when its input closes.
import { randomInt, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import process from "node:process";
import { buffer } from "node:stream/consumers";
import { Client } from "@upstash/qstash";
import { serve } from "@upstash/workflow";

const print = (line) => process.stdout.write(`${line}\n`);
// The SDK's own output must not mix with the results.
console.log = console.info = console.error;

async function step(context, name) {
  const report = (value, isExecution) => {
    print(JSON.stringify({ run: context.workflowRunId, step: name, value, isExecution, millis: Date.now() }));
    return value;
  };
  const value = await context.run(name, () => report(randomUUID(), true));
  report(value, false);
}

async function workflow(context) {
  await step(context, "first");
  await context.sleep("nap", 1);
  await Promise.all([step(context, "left"), step(context, "right")]);
  await step(context, "last");
}

// Each request submits its step to a random node, as behind a load balancer. The SDK repeats a failed submission once.
const handlers = process.argv.slice(2).map((baseUrl) => {
  const qstashClient = new Client({ baseUrl, token: process.env.QSTASH_TOKEN, retry: { retries: 1 } });
  return serve(workflow, { qstashClient }).handler;
});

async function handle(request, response) {
  const { method, headers } = request;
  const body = await buffer(request);
  const result = await handlers[randomInt(handlers.length)](new Request(url, { method, headers, body }));
  response.writeHead(result.status, Object.fromEntries(result.headers)).end(await result.text());
}

const server = createServer((request, response) =>
  handle(request, response).catch((error) => {
    console.error(error);
    response.destroy();
  }),
);
await once(server.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${server.address().port}/workflow`;
print(url);
process.stdin.on("end", () => process.exit()).resume();
