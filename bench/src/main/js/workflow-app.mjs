// SPDX-License-Identifier: Apache-2.0
// Serves and triggers a workflow with @upstash/workflow. Arguments: Meridian's REST port, the token, and the runs at once.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { answerCommands, HOST, inParallel, load, send } from "./support.mjs";

const STEPS = 10;

const [port, token, concurrency] = process.argv.slice(2);
const read = async (path) => JSON.parse(await send("GET", port, path, { authorization: `Bearer ${token}` }));
const keys = await read("/v2/keys");
Object.assign(process.env, {
  QSTASH_URL: `http://${HOST}:${port}`,
  QSTASH_TOKEN: token,
  QSTASH_CURRENT_SIGNING_KEY: keys.current,
  QSTASH_NEXT_SIGNING_KEY: keys.next,
});
// The standard output carries the replies.
console.log = console.error;

const { Client, serve } = load("@upstash/workflow");
let executed = 0;

const { handler } = serve(async (context) => {
  let sum = 0;
  for (let step = 0; step < STEPS; step++) {
    sum = await context.run(`step ${step}`, () => {
      executed++;
      return sum + 1;
    });
  }
  assert.equal(sum, STEPS);
});

const server = createServer(async (request, response) => {
  const { method, headers } = request;
  const answer = await handler(new Request(url, { method, headers, body: await buffer(request) }));
  response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.text());
});
await once(server.listen(0, HOST), "listening");
const url = `http://${HOST}:${server.address().port}/`;
const client = new Client({});

await answerCommands({
  async stepsPerSecond(runs) {
    executed = 0;
    const start = performance.now();
    await inParallel(Number(concurrency), runs, async () => {
      const { workflowRunId } = await client.trigger({ url, retries: 0 });
      const run = await read(`/v2/meridian/workflows/runs/${workflowRunId}?wait=60s`);
      assert.equal(run.workflowState, "RUN_SUCCESS");
    });
    assert.equal(executed, runs * STEPS, "each step runs once");
    return (executed * 1000) / (performance.now() - start);
  },
});
