// SPDX-License-Identifier: Apache-2.0
// Workflows beyond their steps: triggers, cancellation, the log, the dead-letter queue, limits and bad input.
import assert from "node:assert/strict";
import { Client as QStash } from "@upstash/qstash";
import { Client, serve, WorkflowNonRetryableError, WorkflowRetryAfterError } from "@upstash/workflow";
import { api, check, run, setting, until } from "./qstash-support.mjs";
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

const echo = () => host((context) => context.run("echo", () => context.requestPayload ?? null));
const sleeper = () => host((context) => context.sleep("long", "1d"));
const runsAt = async (workflowUrl, filter) =>
  (await client.logs({ count: 100, filter: { workflowUrl, ...filter } })).runs;
const lettersOf = async (filter) => (await client.dlq.list({ filter })).messages;
const asleep = (id) => until("the sleep", async () => stepsOf(await logOf(id)).find((step) => step.sleepFor));

check("a run's id is taken for the deduplication window", async () => {
  const url = echo();
  const ids = await client.trigger([1, 2].map((body) => ({ url, body, workflowRunId: "once" })));
  assert.deepEqual(ids, [{ workflowRunId: "wfr_once" }, { workflowRunId: "wfr_once" }]);
  assert.equal(resultOf(await ended("wfr_once")), 1);
  await start(url, { body: 3, workflowRunId: "once" });
  assert.equal((await runsAt(url)).length, 1);

  const reusing = new Client({ headers: { "Upstash-Deduplication-Window": "1ms" } });
  for (const body of [4, 5]) {
    await reusing.trigger({ url, body, workflowRunId: "reused" });
    assert.equal(resultOf(await ended("wfr_reused")), body);
  }
});

check("a plain message starts a run", async () => {
  const url = host((context) => context.run("echo", () => [context.requestPayload, context.headers.get("x-user")]));
  await new QStash().publishJSON({ url, body: { a: 1 }, headers: { "x-user": "ada" } });
  const { workflowRunId } = await until("the run", async () => (await runsAt(url))[0]);
  assert.deepEqual(resultOf(await ended(workflowRunId)), [{ a: 1 }, "ada"]);
});

check("runs are triggered without an SDK", async () => {
  const url = echo();
  const one = await api("POST", `/v2/trigger/${url}`, { body: { a: 1 } });
  const log = await ended(one.json.workflowRunId);
  assert.deepEqual([resultOf(log), log.workflowRunCreatedAt], [{ a: 1 }, one.json.workflowCreatedAt]);

  const item = {
    destination: url,
    body: "7",
    headers: { "Upstash-Workflow-RunId": "rest", "Upstash-Workflow-Unknown-Sdk": "true" },
  };
  const batch = await api("POST", "/v2/batch/trigger", { body: [item, item] });
  assert.deepEqual([batch.status, ...batch.json.map((each) => each.deduplicated)], [201, undefined, true]);
  assert.equal(resultOf(await ended("rest")), 7);
});

check("runs are canceled by id, by filter and all at once", async () => {
  const [first, second] = [sleeper(), sleeper()];
  const ids = [await start(first), await start(first), await start(first, { label: "x" }), await start(second)];
  await start(second, { delay: "1d" });
  await asleep(ids[0]);

  assert.deepEqual(await client.cancel([ids[0], "wfr_unknown"]), { cancelled: 1 });
  assert.equal(stepsOf(await logOf(ids[0]))[1].state, "STEP_CANCELED");
  assert.equal((await api("DELETE", "/v2/workflows/runs?workflowURL=typo")).status, 400);
  assert.deepEqual((await api("DELETE", "/v2/workflows/runs", { body: { workflowRunIds: [] } })).json, {
    cancelled: 0,
  });
  assert.deepEqual(await client.cancel({ filter: { label: "x" } }), { cancelled: 1 });
  assert.deepEqual(await client.cancel({ filter: { workflowUrl: first.slice(0, -1) } }), { cancelled: 0 });
  assert.deepEqual(await client.cancel({ urlStartingWith: first }), { cancelled: 1 });
  assert.equal((await api("DELETE", `/v2/workflows/runs/${ids[1]}`)).status, 404);
  assert.deepEqual(await client.cancel({ all: true, count: 1 }), { cancelled: 1 });
  assert.deepEqual(await client.cancel({ all: true }), { cancelled: 1 });
});

check("the message API ends a sleep early, or cancels its run", async () => {
  const url = sleeper();
  const [woken, canceled] = [await start(url), await start(url)];
  const { messageId } = await asleep(woken);
  assert.equal((await client.logs({ filter: { messageId } })).runs[0].workflowRunId, woken);

  assert.ok((await api("POST", `/v2/messages/${messageId}/retry`)).status < 300);
  await api("DELETE", `/v2/messages/${(await asleep(canceled)).messageId}`);

  assert.equal((await ended(woken)).workflowState, "RUN_SUCCESS");
  assert.equal((await ended(canceled)).workflowState, "RUN_CANCELED");
});

check("the log has filters and cursors", async () => {
  const url = echo();
  const ids = [];
  for (const label of ["odd", "even", "odd"]) {
    ids.push((await ended(await start(url, { label }))).workflowRunId);
  }
  const first = await client.logs({ count: 2, filter: { workflowUrl: url } });
  const second = await client.logs({ count: 2, cursor: first.cursor, filter: { workflowUrl: url } });
  assert.deepEqual(
    [...first.runs, ...second.runs].map((each) => each.workflowRunId),
    ids.toReversed(),
  );

  const { host: authority, pathname } = new URL(url);
  assert.equal((await runsAt(url, { label: "odd", state: "RUN_SUCCESS", host: authority, path: pathname })).length, 2);
  assert.equal((await runsAt(url, { state: "RUN_FAILED" })).length, 0);
  assert.equal((await runsAt(url, { toDate: new Date(second.runs[0].workflowRunCreatedAt - 1) })).length, 0);
  assert.equal((await runsAt(url, { workflowCreatedAt: second.runs[0].workflowRunCreatedAt })).length, 1);
  assert.equal((await api("GET", "/v2/workflows/logs?steps=false")).json.runs[0].steps, undefined);
  assert.equal((await api("GET", "/v2/workflows/logs?state=DONE")).status, 400);
});

check("dead runs are listed, restarted, resumed and deleted", async () => {
  let executed = 0;
  let isBroken = true;
  const url = host(async (context) => {
    await context.run("count", () => ++executed);
    await context.run("break", () => assert.ok(!isBroken));
  });
  for (const label of ["a", "a", "b", "c", "c"]) {
    await ended(await start(url, { label }));
  }
  const page = await client.dlq.list({ count: 4, filter: { workflowUrl: url, responseStatus: 500 } });
  const rest = await client.dlq.list({ cursor: page.cursor, filter: { workflowUrl: url } });
  assert.deepEqual(
    [...page.messages, ...rest.messages].map((letter) => letter.label),
    ["c", "c", "b", "a", "a"],
  );
  isBroken = false;

  await assert.rejects(client.dlq.resume([page.messages[2].dlqId, "1-1"]), { status: 404 });
  const flowControl = { key: "revived", parallelism: 1 };
  const restarted = await client.dlq.restart({ filter: { label: "a" } }, { retries: 2, flowControl });
  const resumed = await client.dlq.resume({ dlqId: page.messages[2].dlqId });
  const logs = await Promise.all([...restarted.workflowRuns, resumed].map((each) => ended(each.workflowRunId)));

  logs.forEach(resultOf);
  assert.deepEqual([executed, logs[0].flowControlKey, stepsOf(logs[0])[1].retries], [7, "revived", 2]);
  assert.equal((await client.dlq.delete(page.messages[0].dlqId)).deleted, 1);
  assert.equal((await client.dlq.delete({ filter: { workflowUrl: url } })).deleted, 1);
  assert.deepEqual(await lettersOf({ workflowUrl: url }), []);
});

check("a failure function that has failed is retried on request", async () => {
  let calls = 0;
  const url = host((context) => context.run("break", () => assert.fail()), {
    failureFunction: () => assert.ok(++calls > 1),
  });
  const workflowRunId = await start(url);
  const inState = (failureFunctionState) =>
    until(failureFunctionState, async () => (await lettersOf({ workflowRunId, failureFunctionState }))[0]);
  const { dlqId } = await inState("CALLBACK_FAIL");

  assert.equal((await client.dlq.retryFailureFunction({ dlqId })).workflowRunId, workflowRunId);

  await inState("CALLBACK_SUCCESS");
  assert.equal((await logOf(workflowRunId)).failureFunction.failStatus, 500);
  await assert.rejects(client.dlq.retryFailureFunction({ dlqId }), { status: 400 });
});

check("a failure URL gets the report, and its retries can be stopped", async () => {
  const failureUrl = receiver.on("/failure", () => 500);
  const id = await start(receiver.url("/not-a-workflow"), { failureUrl, retries: 3, body: "p" });
  const report = JSON.parse((await receiver.waitFor("/failure"))[0].body);
  assert.deepEqual([report.workflowRunId, atob(report.sourceBody)], [id, "p"]);
  assert.match(atob(report.body), /detected a non-workflow destination/);

  assert.equal((await api("DELETE", `/v2/workflows/dlq/callback/${report.dlqId}`)).status, 200);
  await until("the cancellation", async () => (await logOf(id)).failureFunction.state === "CALLBACK_CANCELED");
});

check("a step can end its retries, or name their delay", async () => {
  const url = host((context) =>
    context.run("throw", () => {
      throw context.retried === 0 ? new WorkflowRetryAfterError("later", 0) : new WorkflowNonRetryableError("never");
    }),
  );
  const log = await ended(await start(url, { retries: 5 }));
  assert.deepEqual(
    stepsOf(log)
      .at(-1)
      .errors.map((error) => error.status),
    [429, 489],
  );
});

check("a step that the server cannot accept fails its run with the reason", async () => {
  const url = host((context) =>
    context.requestPayload === "sleep" ? context.sleep("s", "400d") : context.call("c", { url: "no url" }),
  );
  for (const [body, reason] of [
    ["sleep", /maxDelay/],
    ["call", /invalid call url/],
  ]) {
    const log = await ended(await start(url, { body, retries: 5 }));
    assert.match(stepsOf(log).at(-1).errors[0].body, reason);
  }
});

check("a large run is fetched lazily", async () => {
  const url = host(async (context) => {
    const large = await context.run("large", () => "x".repeat(2_500_000));
    const sizes = await Promise.all(["a", "b"].map((name) => context.run(name, () => name + large.length)));
    const { status } = await context.call("call", { url: receiver.url("/plain") });
    return [...sizes, status];
  });
  assert.deepEqual(resultOf(await ended(await start(url))), ["a2500000", "b2500000", 200]);
  assert.ok(receiver.received(new URL(url).pathname).some((delivery) => delivery.body === ""));
});

check("redacted fields are delivered, but never shown", async () => {
  const url = host(
    async (context) => {
      const secret = await context.run("copy", () => context.requestPayload + context.headers.get("x-key"));
      await context.call("call", {
        url: receiver.url("/secret"),
        method: "POST",
        body: secret,
        headers: { "x-key": "hush" },
      });
      await context.waitForEvent("wait", "redacted");
      await context.run("break", () => assert.fail("broken"));
    },
    { failureFunction: () => "seen" },
  );
  const id = await start(url, {
    body: "hush",
    headers: { "x-key": "hush" },
    redact: { body: true, header: ["x-key"] },
  });
  await waiterOf("redacted");
  assert.equal((await api("GET", `/v2/workflows/runs/${id}`)).status, 403);
  await client.notify({ eventId: "redacted", eventData: "hush" });
  await until("the failure function", async () => (await logOf(id)).failureFunction?.state === "CALLBACK_SUCCESS");

  assert.equal(receiver.received("/secret")[0].body, "hushhush");
  for (const path of [
    `/v2/workflows/logs?workflowRunId=${id}`,
    `/v2/workflows/dlq?workflowRunId=${id}`,
    "/v2/events?count=60",
  ]) {
    const { text } = await api("GET", path);
    assert.match(text, /REDACTED:/);
    assert.doesNotMatch(text, /hush|aHVz|h1c2|odXNo/, path);
  }
});

check("flow control limits the steps of all runs with one key", async () => {
  let active = 0;
  let activeMax = 0;
  const { handler } = serve((context) => Promise.all(["a", "b", "c"].map((name) => context.run(name, () => name))));
  const url = receiver.serve("/limited", async (request) => {
    activeMax = Math.max(activeMax, ++active);
    return handler(request).finally(() => active--);
  });
  const runs = await client.trigger([1, 2, 3].map(() => ({ url, flowControl: { key: "one", parallelism: 1 } })));
  for (const { workflowRunId } of runs) {
    assert.deepEqual(resultOf(await ended(workflowRunId)), ["a", "b", "c"]);
  }
  assert.equal(activeMax, 1);
});

check("calls to providers and to other workflows are plain requests", async () => {
  const baseURL = receiver.url("/llm");
  receiver.on("/llm/v1/chat/completions", ({ headers }) => ({ body: headers.authorization }));
  const other = { workflowId: "other" };
  const otherUrl = receiver.serve(
    "/calls/other",
    serve((context) => context.run("echo", () => context.requestPayload)).handler,
  );
  const { handler } = serve(async (context) => {
    const settings = { baseURL, token: "key", operation: "chat.completions.create", body: {} };
    const { body } = await context.api.openai.call("ask", settings);
    await context.call("start", { workflow: other, body: { a: 1 } });
    return body;
  });
  assert.equal(resultOf(await ended(await start(receiver.serve("/calls/caller", handler)))), "Bearer key");
  assert.deepEqual(resultOf(await ended((await runsAt(otherUrl))[0].workflowRunId)), { a: 1 });
});

check("the steps of the Python SDK and of older SDKs bring their own options", async () => {
  const headersOf = (init) => ({
    "Upstash-Workflow-Init": init,
    "Upstash-Workflow-RunId": "wfr_older",
    "Upstash-Feature-Set": "LazyFetch,InitialBody",
    "Upstash-Forward-Upstash-Workflow-Sdk-Version": "1",
  });
  const url = receiver.on("/older", async (delivery, nth) => {
    if (nth > 1) {
      return 500;
    }
    const step = {
      stepId: 1,
      stepName: "s",
      stepType: "Run",
      out: `"${"x".repeat(3e6)}"`,
      concurrent: 1,
      targetStep: null,
    };
    const headers = {
      ...headersOf("false"),
      "Upstash-Retries": "0",
      "Upstash-Failure-Callback": receiver.url("/older-failed"),
    };
    await api("POST", "/v2/batch", { body: [{ destination: url, headers, body: JSON.stringify(step), queue: null }] });
    return 200;
  });
  await api("POST", `/v2/publish/${url}`, { headers: headersOf("True"), body: "null" });

  await receiver.waitFor("/older-failed");
  assert.deepEqual(
    receiver.received("/older").map((delivery) => JSON.parse(delivery.body).length),
    [1, 2],
  );
});

check("bad input and a read-only token change nothing", async () => {
  const url = echo();
  await assert.rejects(start(url, { workflowRunId: "a/b" }), { status: 400 });
  await assert.rejects(start(url, { retries: 1_000 }), { status: 412 });
  await assert.rejects(client.trigger([{ url }, { url, retryDelay: "1 +" }]), { status: 400 });
  const late = {
    destination: url,
    headers: { "Upstash-Workflow-RunId": "wfr_none" },
    body: '{"stepId":1,"stepName":"s","stepType":"Run"}',
  };
  assert.equal((await api("POST", "/v2/batch", { body: [{ destination: receiver.url("/never") }, late] })).status, 400);
  await assert.rejects(client.notify({ eventId: "e", workflowRunId: "wfr_none" }), { status: 404 });

  const reader = new Client({ token: setting("QSTASH_READ_ONLY_TOKEN") });
  for (const change of [
    () => reader.trigger({ url }),
    () => reader.cancel({ all: true }),
    () => reader.dlq.delete({ all: true }),
  ]) {
    await assert.rejects(change, { status: 403 });
  }
  assert.deepEqual((await reader.logs({ filter: { workflowUrl: url } })).runs, []);
  assert.deepEqual((await api("GET", `/v2/events?url=${receiver.url("/never")}`)).json.events, []);
});

await run(() => receiver.close());
