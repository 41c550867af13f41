// SPDX-License-Identifier: Apache-2.0
// Runs workflows with @upstash/workflow, which verifies the signature of each delivery: every kind of step.
import assert from "node:assert/strict";
import { Client as QStash } from "@upstash/qstash";
import { createWorkflow, serveMany } from "@upstash/workflow/nextjs";
import { api, check, run, until } from "./qstash-support.mjs";
import {
  client,
  ended,
  host,
  logOf,
  receiver,
  resultOf,
  start,
  stepsOf,
  waiterOf,
} from "./qstash-workflow-support.mjs";

check("steps run once each, with the trigger's headers and labels", async () => {
  const executed = [];
  const url = host(async (context) => {
    const first = await context.run("first", () => executed.push("first") && context.requestPayload.n + 1);
    const second = await context.run("zweiter Schritt ✓", () => executed.push("second") && "grüße ✓");
    return {
      first,
      second,
      user: context.headers.get("x-user"),
      labels: context.labels,
      at: context.workflowRunCreatedAt,
    };
  });
  const log = await ended(await start(url, { body: { n: 1 }, headers: { "x-user": "ada" }, label: ["a", "b"] }));

  assert.deepEqual(resultOf(log), {
    first: 2,
    second: "grüße ✓",
    user: "ada",
    labels: ["a", "b"],
    at: log.workflowRunCreatedAt,
  });
  assert.deepEqual(executed, ["first", "second"]);
  assert.deepEqual(
    stepsOf(log).map(({ stepName, stepType, out, state }) => [stepName, stepType, out, state]),
    [
      ["init", "Initial", '{"n":1}', "STEP_SUCCESS"],
      ["first", "Run", "2", "STEP_SUCCESS"],
      ["zweiter Schritt ✓", "Run", '"grüße ✓"', "STEP_SUCCESS"],
    ],
  );
  assert.deepEqual([log.workflowUrl, log.label, log.labels], [url, "a", ["a", "b"]]);
});

check("parallel steps, sleeps and calls", async () => {
  const foreign = receiver.on("/foreign", ({ method, body, headers }) => ({
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ method, body, key: headers["x-key"], user: headers["x-user"] }),
  }));
  const broken = receiver.on("/broken", () => ({ status: 503, body: "down" }));
  const url = host(async (context) => {
    const [a, , b, answer] = await Promise.all([
      context.run("a", () => "A"),
      context.sleep("nap", 0.05),
      context.run("b", () => "B"),
      context.call("café", { url: foreign, method: "PUT", body: "grüße", headers: { "x-key": "k" } }),
    ]);
    const due = await context.run("due", () => Date.now() + 100);
    await context.sleepUntil("until", due / 1000);
    const isEarly = await context.run("woke", () => Date.now() < due - 50);
    const failed = await context.call("broken", { url: broken, retries: 1, retryDelay: "0", timeout: 5 });
    return { a, b, answer: answer.body, isEarly, failed: [failed.status, failed.body] };
  });
  const log = await ended(await start(url, { headers: { "x-user": "ada" } }));

  assert.deepEqual(resultOf(log), {
    a: "A",
    b: "B",
    answer: { method: "PUT", body: "grüße", key: "k" },
    isEarly: false,
    failed: [503, "down"],
  });
  assert.deepEqual([receiver.received("/foreign").length, receiver.received("/broken").length], [1, 2]);
  assert.deepEqual(
    log.steps[1].steps.map((step) => step.stepName),
    ["a", "nap", "b", "café"],
  );
  const call = log.steps[1].steps[3];
  assert.deepEqual(
    [log.steps[1].type, call.callUrl, call.callMethod, call.callResponseStatus],
    ["parallel", foreign, "PUT", 200],
  );
  assert.equal(JSON.parse(call.callResponseBody).body, "grüße");
  assert.equal(stepsOf(log).at(-1).errors.length, 2);
});

check("events wake waiting runs, are kept for a named run, and time out", async () => {
  const url = host(async (context) => {
    const broadcast = await context.waitForEvent("broadcast", "paid");
    const kept = await context.waitForEvent("kept", "early", { timeout: "1h" });
    const none = await context.waitForEvent("none", "never", { timeout: "20ms" });
    return { broadcast, kept, none };
  });
  const notifier = host((context) => context.notify("tell", "paid", { sum: 5 }));
  const id = await start(url);
  assert.equal((await client.notify({ eventId: "early", eventData: "✓", workflowRunId: id })).length, 1);
  assert.equal((await waiterOf("paid")).url, url);
  const waiting = stepsOf(await logOf(id)).at(-1);
  assert.deepEqual([waiting.waitEventId, waiting.state], ["paid", "STEP_PROGRESS"]);

  const { notifyResponse } = resultOf(await ended(await start(notifier)));

  assert.deepEqual(
    notifyResponse.map((each) => [each.workflowRunId, each.waiter.url]),
    [[id, url]],
  );
  assert.deepEqual(resultOf(await ended(id)), {
    broadcast: { eventData: { sum: 5 }, timeout: false },
    kept: { eventData: "✓", timeout: false },
    none: { timeout: true },
  });
  assert.deepEqual(await client.notify({ eventId: "paid" }), []);
});

check("a webhook takes requests without a token while its run lasts", async () => {
  let webhookUrl;
  const url = host(async (context) => {
    const webhook = await context.createWebhook("create");
    webhookUrl = webhook.webhookUrl;
    const { request } = await context.waitForWebhook("wait", webhook, "1m");
    const late = await context.waitForWebhook("again", webhook, "20ms");
    return [request.method, request.url, request.headers.get("x-sign"), await request.text(), late.timeout];
  });
  const id = await start(url);
  await until("the webhook", () => webhookUrl);

  assert.equal((await fetch(webhookUrl + "x")).status, 404);
  const response = await fetch(webhookUrl + "?a=1", { method: "PATCH", headers: { "x-sign": "s" }, body: "grüße" });

  assert.equal(response.status, 200);
  assert.deepEqual(resultOf(await ended(id)), ["PATCH", webhookUrl + "?a=1", "s", "grüße", true]);
  assert.equal((await fetch(webhookUrl)).status, 404);
});

check("invoked runs report their results, failures and cancellations", async () => {
  const child = createWorkflow(async (context) => {
    const { mode } = context.requestPayload;
    await context.run("work", () => assert.notEqual(mode, "fail"));
    if (mode === "cancel") {
      await context.cancel();
    }
    return mode === "silent" ? undefined : { mode, user: context.headers.get("x-user") };
  });
  const parent = createWorkflow((context) =>
    Promise.all(
      ["ok", "silent", "fail", "cancel"].map((mode) =>
        context.invoke(mode, {
          workflow: child,
          body: { mode },
          retries: 0,
          headers: { "x-user": "ada" },
          label: "child",
        }),
      ),
    ),
  );
  const { POST } = serveMany({ parent, child });
  receiver.serve("/many/child", POST);
  const log = await ended(await start(receiver.serve("/many/parent", POST)));

  assert.deepEqual(resultOf(log), [
    { body: { mode: "ok", user: "ada" }, isFailed: false, isCanceled: false },
    { isFailed: false, isCanceled: false },
    { isFailed: true, isCanceled: false },
    { isFailed: false, isCanceled: true },
  ]);
  const { invoker, label } = await logOf(stepsOf(log)[1].invokedWorkflowRunId);
  assert.deepEqual([invoker.workflowRunId, label], [log.workflowRunId, "child"]);
});

check("a failed run calls its failure function, and resumes from the dead-letter queue", async () => {
  const executed = [];
  let isBroken = true;
  const url = host(
    async (context) => {
      await context.run("first", () => executed.push("first"));
      await context.run("second", () => assert.ok(!isBroken, "it broke"));
      return context.requestPayload;
    },
    {
      failureFunction: ({ context, failResponse }) =>
        `${context.requestPayload} ${context.headers.get("x-user")} ${failResponse}`,
    },
  );
  const id = await start(url, { body: "order", headers: { "x-user": "ada" }, retries: 1, retryDelay: "0" });
  const letter = await until("the failure function", async () =>
    (await client.dlq.list({ filter: { workflowRunId: id, failureFunctionState: "CALLBACK_SUCCESS" } })).messages.at(0),
  );

  assert.deepEqual([letter.body, letter.workflowUrl, letter.responseStatus], ["order", url, 500]);
  assert.deepEqual(JSON.parse(letter.failureCallbackInfo.responseBody), { result: "order ada it broke" });
  const log = await logOf(id);
  const [next] = log.steps.at(-1).steps;
  assert.deepEqual([log.workflowState, log.dlqId, log.steps.at(-1).type], ["RUN_FAILED", letter.dlqId, "next"]);
  assert.deepEqual([next.stepName, next.state, next.errors.length], ["second", "STEP_FAILED", 2]);
  assert.deepEqual((await new QStash().dlq.listMessages()).messages, []);

  isBroken = false;
  const { workflowRuns } = await client.dlq.resume(letter.dlqId);
  assert.equal(resultOf(await ended(workflowRuns[0].workflowRunId)), "order");
  assert.deepEqual(executed, ["first"]);
  assert.equal((await api("GET", `/v2/workflows/dlq/${letter.dlqId}`)).status, 404);
});

await run(() => receiver.close());
