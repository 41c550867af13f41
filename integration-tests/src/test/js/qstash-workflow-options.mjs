// SPDX-License-Identifier: Apache-2.0
// The options of triggers, steps and handlers, and the ways to start a run, as Upstash's guides describe them.
import assert from "node:assert/strict";
import { Client as QStash } from "@upstash/qstash";
import { WorkflowMiddleware, WorkflowNonRetryableError } from "@upstash/workflow";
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

const qstash = new QStash();
const DAY_MILLIS = 86_400_000;
const lettersOf = async (filter) => (await client.dlq.list({ filter })).messages;
const firstRunAt = (workflowUrl) =>
  until("a run", async () => (await client.logs({ filter: { workflowUrl } })).runs[0]?.workflowRunId);

check("a sleep takes weeks, months, years, seconds and dates", async () => {
  const date = new Date(Date.now() + 2 * DAY_MILLIS);
  const url = host((context) =>
    Promise.all([
      ...["1w", "1mo", "1y", 86_400].map((duration) => context.sleep(`${duration}`, duration)),
      context.sleepUntil("date", date),
      context.sleepUntil("text", date.toISOString()),
      context.waitForEvent("year", "yearly", { timeout: "1y" }),
    ]),
  );
  const id = await start(url);
  await waiterOf("yearly");
  const sleeps = await until("the sleeps", async () => {
    const steps = stepsOf(await logOf(id)).filter((step) => step.stepType?.startsWith("Sleep"));
    return steps.length === 6 && steps;
  });
  const messages = await Promise.all(sleeps.map((step) => qstash.messages.get(step.messageId)));
  assert.deepEqual(
    messages.map((message) => Math.round((message.notBefore - Date.now()) / DAY_MILLIS)),
    [7, 30, 365, 1, 2, 2],
  );
  assert.deepEqual(await client.cancel({ ids: id }), { cancelled: 1 });
});

check("a trigger takes a start time and a period, and its filters take lists and dates", async () => {
  const url = host((context) => context.run("never", () => 1));
  const notBefore = Math.floor(Date.now() / 1000) + 3_600;
  const flowControl = { key: "signup", parallelism: 1, rate: 10, period: 100 };
  const id = await start(url, { delay: 5, notBefore, flowControl, label: "b", disableTelemetry: true });
  const message = await qstash.messages.get(stepsOf(await logOf(id))[0].messageId);
  assert.deepEqual([message.notBefore, message.period], [notBefore * 1000, 100]);

  const [fromDate, toDate] = [new Date(Date.now() - DAY_MILLIS), new Date(Date.now() + DAY_MILLIS)];
  const filter = { label: ["a", "b"], fromDate, toDate, callerIp: "127.0.0.1", flowControlKey: "signup" };
  assert.equal((await client.logs({ filter })).runs[0].workflowRunId, id);
  assert.deepEqual(await client.cancel({ filter: { ...filter, workflowUrlStartingWith: receiver.url("") } }), {
    cancelled: 1,
  });
});

check("a call has its own method, timeout and flow control, and returns the response's headers", async () => {
  const plain = receiver.on("/plain", ({ method }) => ({ status: 201, headers: { "x-page": "2" }, body: method }));
  const silent = receiver.on("/silent", () => new Promise(() => {}));
  const url = host(async (context) => {
    const answer = await context.call("plain", { url: plain, flowControl: { key: "outside", rate: 5, period: "1h" } });
    const late = await context.call("silent", { url: silent, timeout: "50ms" });
    return [answer.status, answer.body, answer.header["X-Page"], late.status >= 200 && late.status < 300];
  });
  const id = await start(url, { retries: 2, flowControl: { key: "inside", parallelism: 1 } });
  assert.deepEqual(resultOf(await ended(id)), [201, "GET", ["2"], false]);
  assert.equal((await qstash.flowControl.get("outside")).rateCount, 1);
});

check("an invoked run has its own id, retries and flow control", async () => {
  const child = createWorkflow((context) =>
    context.run("third", () => (assert.equal(context.retried, 2), context.requestPayload)),
  );
  const settings = { workflowRunId: "named", retries: 2, retryDelay: "0", flowControl: { key: "child", rate: 100 } };
  const parent = createWorkflow((context) => context.invoke("child", { workflow: child, body: "text", ...settings }));
  const { POST } = serveMany({ parent, child });
  receiver.serve("/many/child", POST);
  const log = await ended(await start(receiver.serve("/many/parent", POST)));
  assert.equal(resultOf(log).body, "text");
  const { workflowRunId, flowControlKey } = await logOf(stepsOf(log)[1].invokedWorkflowRunId);
  assert.deepEqual([workflowRunId, flowControlKey], ["wfr_named", "child"]);
});

check("a webhook keeps the calls that arrive before its waits, in order", async () => {
  const url = host(async (context) => {
    const webhook = await context.createWebhook("create");
    await context.run("report", async () => {
      for (const body of ["10", "60", "100"]) {
        await fetch(webhook.webhookUrl, { method: "POST", body });
      }
    });
    const seen = [];
    while (seen.at(-1) !== 100) {
      seen.push(await (await context.waitForWebhook(`wait ${seen.length}`, webhook, "1m")).request.json());
    }
    return seen;
  });
  assert.deepEqual(resultOf(await ended(await start(url))), [10, 60, 100]);
});

check("a step notifies one named run, which has not begun to wait", async () => {
  const url = host(async (context) => {
    await context.waitForEvent("gate", "gate", { timeout: 600 });
    return (await context.waitForEvent("kept", "kept")).eventData;
  });
  const id = await start(url);
  await waiterOf("gate");
  resultOf(await ended(await start(host((context) => context.notify("tell", "kept", { sum: 5 }, id)))));
  await client.notify({ eventId: "gate" });
  assert.deepEqual(resultOf(await ended(id)), { sum: 5 });
});

check("a failure function gets the failure and the credentials, and the run's retries", async () => {
  const calls = [];
  const url = host(
    async (context) => {
      await context.run("look", () => false);
      throw new WorkflowNonRetryableError("no such user");
    },
    {
      failureFunction: ({ context, failStatus, failResponse, failHeaders, failStack }) => {
        const hasDetails = failHeaders["Upstash-Nonretryable-Error"]?.[0] === "true" && failStack.includes("at ");
        const token = context.headers.get("authorization");
        calls.push([context.workflowRunId, context.url, token, failStatus, failResponse, hasDetails]);
        assert.ok(calls.length > 2);
      },
    },
  );
  const id = await start(url, { retries: 2, retryDelay: "0", headers: { authorization: "Bearer own" } });
  await until("the failure function", async () => (await logOf(id)).failureFunction?.state === "CALLBACK_SUCCESS");
  assert.deepEqual(calls, Array(3).fill([id, url, "Bearer own", 489, "no such user", true]));
});

check("a run that cancels itself has no failure, and one that returns before a step fails", async () => {
  const url = host(async (context) => {
    if (context.requestPayload === "cancel") {
      await context.run("look", () => false);
      await context.cancel();
    }
  });
  const canceled = await ended(await start(url, { body: "cancel" }));
  assert.deepEqual([canceled.workflowState, canceled.failureFunction], ["RUN_CANCELED", undefined]);
  assert.deepEqual(await lettersOf({ workflowUrl: url }), []);
  assert.equal((await ended(await start(url, { body: "refuse" }))).workflowState, "RUN_FAILED");
});

check("a renamed step fails its runs, which cursors then resume, restart and delete", async () => {
  let name = "old";
  const url = host(async (context) => {
    await context.run(context.requestPayload === name ? "old" : "new", () => 1);
    await context.waitForEvent("wait", `deployed-${context.workflowRunId}`);
  });
  const id = await start(url, { body: "old" });
  await waiterOf(`deployed-${id}`);
  name = "new";
  await client.notify({ eventId: `deployed-${id}` });
  assert.match(stepsOf(await ended(id)).at(-1).errors[0].body, /Incompatible step name/);
  name = "old";
  const { workflowRuns } = await client.dlq.resume({ filter: { workflowUrl: url } });
  resultOf(await ended(workflowRuns[0].workflowRunId));

  const failing = receiver.on("/failing", () => 500);
  for (const action of ["resume", "restart", "delete"]) {
    await Promise.all([1, 2, 3].map(async () => ended(await start(failing, { label: action }))));
    let [cursor, count] = [undefined, 0];
    do {
      const page = await client.dlq[action]({ filter: { label: [action, "other"] }, count: 2, cursor });
      count += page.deleted ?? page.workflowRuns.length;
      cursor = page.cursor;
    } while (cursor);
    assert.equal(count, 3, action);
  }
});

check("a schedule starts runs, and a redacted message starts a redacted run", async () => {
  const route = (context) => context.run("echo", () => context.requestPayload.user);
  const [ticked, redacted] = [host(route), host(route)];
  const body = JSON.stringify({ user: "hush" });
  const { scheduleId } = await qstash.schedules.create({ destination: ticked, cron: "@every 1s", body });
  assert.equal(resultOf(await ended(await firstRunAt(ticked))), "hush");
  await qstash.schedules.delete(scheduleId);

  const headers = { "Upstash-Redact-Fields": "body, header[Authorization]", "Upstash-Forward-Authorization": "hush" };
  await api("POST", `/v2/publish/${redacted}`, { headers, body });
  const log = await ended(await firstRunAt(redacted));
  assert.equal(log.workflowState, "RUN_SUCCESS");
  for (const path of [`/v2/workflows/logs?workflowUrl=${redacted}`, `/v2/events?url=${redacted}`]) {
    assert.doesNotMatch((await api("GET", path)).text, new RegExp(`hush|${btoa(body)}`), path);
    assert.doesNotMatch((await api("GET", path)).text, /upstash-signature/i, path);
  }
});

check("a handler parses its own payload, and a middleware sees each event once", async () => {
  const events = [];
  const names = ["runStarted", "beforeExecution", "afterExecution", "runCompleted"];
  const callbacks = Object.fromEntries(names.map((name) => [name, () => void events.push(name)]));
  const url = host((context) => context.run("sum", () => context.requestPayload.length), {
    initialPayloadParser: (text) => text.split(";"),
    baseUrl: receiver.url(""),
    middlewares: [new WorkflowMiddleware({ name: "events", callbacks })],
  });
  const { json } = await api("POST", `/v2/trigger/${url}`, { body: "a;b;c" });
  assert.equal(resultOf(await ended(json.workflowRunId)), 3);
  assert.deepEqual(events, names);
});

check("a canceled run keeps its id for the deduplication window", async () => {
  const url = host((context) => context.waitForEvent("wait", `rebuild-${context.requestPayload}`));
  await start(url, { workflowRunId: "rebuild", body: "old" });
  await waiterOf("rebuild-old");
  assert.deepEqual(await client.cancel("wfr_rebuild"), { cancelled: 1 });

  await start(url, { workflowRunId: "rebuild", body: "new" });

  assert.equal((await logOf("wfr_rebuild")).workflowState, "RUN_CANCELED");
});

check("options for a single step are refused, not ignored", async () => {
  const url = host((context) => context.waitForEvent("wait", "configured"));
  const id = await start(url);
  await waiterOf("configured");
  const headers = {
    "Upstash-Workflow-RunId": id,
    "Upstash-Feature-Set": "WF_TriggerOnConfig,WF_StepConfig",
    "Upstash-Retries": "1",
  };
  for (const body of [{ targetStep: 1 }, { stepId: 0, targetStep: 1, stepName: "a", stepType: "Run", concurrent: 2 }]) {
    const { status, json } = await api("POST", `/v2/publish/${url}`, { headers, body });
    assert.deepEqual([status, /options for a single step/.test(json.error)], [412, true]);
  }
  await client.cancel(id);
});

await run(() => receiver.close());
