// SPDX-License-Identifier: Apache-2.0
// A shop whose slow work is done by requests that the queue sends back to it.
import { Client, Receiver } from "@upstash/qstash";
import { Redis } from "@upstash/redis";
import { Client as WorkflowClient, serve } from "@upstash/workflow";
import { listen } from "./http.js";

if (!process.env.QSTASH_URL) {
  // Without it, the SDKs would send the token to Upstash.
  console.error("Export the QSTASH_ variables that bin/meridian demo prints.");
  process.exit(2);
}

// A job commits with its order, so the keys must be in the queue's database.
const url = process.env.QSTASH_URL;
const token = redisTokenIn(process.env.QSTASH_TOKEN ?? "");
const redis = new Redis({ url, token });
const queue = new Client();
const workflows = new WorkflowClient({});
const receiver = new Receiver();

const origin = await listen({
  "POST /orders": placeOrder,
  "GET /orders": async (_, id) => Response.json(await redis.hgetall(`order:${id}`)),
  "POST /payments": reportPayment,
  "GET /report": async () => Response.json(await redis.get("report")),
  "POST /jobs/charge": signed(charge),
  "POST /jobs/report": signed(writeReport),
  // serve() verifies the signature itself.
  "POST /jobs/fulfil": serve(fulfil).handler,
});

// With its own id, the schedule is replaced at each start and not added again.
await queue.schedules.create({ scheduleId: "shop-report", destination: `${origin}/jobs/report`, cron: "@every 2s" });
console.log(origin);

/**
 * A token in QStash's form is base64 of JSON, and contains the database's token. Any other is that token itself.
 * @param {string} queueToken
 * @returns {string}
 */
function redisTokenIn(queueToken) {
  try {
    return JSON.parse(atob(queueToken)).Password ?? queueToken;
  } catch {
    return queueToken;
  }
}

/**
 * Stores an order together with its job: a crash cannot leave one without the other.
 * @param {Request} request
 * @param {string} id
 */
async function placeOrder(request, id) {
  if (!/^[\w-]{1,64}$/.test(id)) {
    return new Response("An order's id has 1 to 64 letters, digits and dashes\n", { status: 400 });
  }
  await transaction(
    ["HSETNX", `order:${id}`, "item", await request.text()],
    ["QUEUE.PUBLISH", `${origin}/jobs/charge`, id],
  );
  return new Response(null, { status: 202 });
}

/**
 * Runs commands between MULTI and EXEC. The SDK's multi() takes only the commands that it knows.
 * @param {string[][]} commands
 */
async function transaction(...commands) {
  const response = await fetch(`${url}/multi-exec`, {
    method: "POST",
    headers: { Authorization: `Bearer ${token}` },
    body: JSON.stringify(commands),
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
}

/**
 * Runs a job only for requests that the queue has signed for this URL and body.
 * @param {(body: string) => Promise<unknown>} job
 * @returns {(request: Request) => Promise<Response>}
 */
function signed(job) {
  return async (request) => {
    const body = await request.text();
    const signature = request.headers.get("Upstash-Signature") ?? "";
    if (!(await receiver.verify({ signature, body, url: request.url }).catch(() => false))) {
      console.error(`Rejected ${request.url}: invalid signature. Are the QSTASH_ signing keys this database's?`);
      return new Response("Invalid signature\n", { status: 401 });
    }
    await job(body);
    return new Response(null, { status: 204 });
  };
}

/**
 * Counts a sale, and starts the order's workflow. A job can arrive twice, so repeating either part changes nothing.
 * @param {string} id
 */
async function charge(id) {
  await redis.eval(
    `if redis.call('HSETNX', KEYS[1], 'state', 'charged') == 1 then redis.call('INCR', KEYS[2]) end`,
    [`order:${id}`, "sales"],
    [],
  );
  // A run's id is taken until the run ends, and by then the order has another state.
  if ((await redis.hget(`order:${id}`, "state")) === "charged") {
    await workflows.trigger({ url: `${origin}/jobs/fulfil`, workflowRunId: `order-${id}`, body: { id } });
  }
}

/**
 * Ships an order once it is paid. No process waits meanwhile: the queue calls the function again for each step.
 * @param {import("@upstash/workflow").WorkflowContext<{id: string}>} context
 */
async function fulfil(context) {
  const { id } = context.requestPayload;
  const { timeout } = await context.waitForEvent("payment", "paid", { timeout: "1h" });
  if (!timeout) {
    await context.sleep("packing", "1s");
  }
  await context.run("finish", () => redis.hset(`order:${id}`, { state: timeout ? "canceled" : "shipped" }));
}

/**
 * Tells an order's workflow of the payment. An event for a named run is kept until that run waits for it.
 * @param {Request} _
 * @param {string} id
 */
async function reportPayment(_, id) {
  await workflows.notify({ eventId: "paid", workflowRunId: `wfr_order-${id}` });
  return new Response(null, { status: 204 });
}

async function writeReport() {
  await redis.set("report", { sales: (await redis.get("sales")) ?? 0 });
}
