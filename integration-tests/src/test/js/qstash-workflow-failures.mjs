// SPDX-License-Identifier: Apache-2.0
// What a failed run keeps and reports, and the parameters that find it in the log.
import assert from "node:assert/strict";
import { api, check, run, setting, until } from "./qstash-support.mjs";
import { client, ended, host, logOf, receiver, resultOf, start, stepsOf } from "./qstash-workflow-support.mjs";

check("a resumed run repeats no call, step or wait that ended after the failure", async () => {
  const failure = {};
  failure.promise = new Promise((resolve) => (failure.resolve = resolve));
  const slow = receiver.on("/slow", () => failure.promise.then(() => ({ body: "charged" })));
  let steps = 0;
  let isRepaired = false;
  const url = host(async (context) => {
    const [call, step, event] = await Promise.all([
      context.call("call", { url: slow, method: "POST", body: "x" }),
      context.run("step", async () => (++steps, await failure.promise, "done")),
      context.waitForEvent("wait", "late-event"),
      context.run("broken", async () => {
        await receiver.waitFor("/slow");
        await until("the other steps", async () => isRepaired || (steps && (await waiters()).length));
        assert.ok(isRepaired);
      }),
    ]);
    return [call.body, step, event.eventData];
  });
  const waiters = () => client.getWaiters({ eventId: "late-event" });
  const id = await start(url);
  const { dlqId } = await ended(id);
  failure.resolve();
  await client.notify({ eventId: "late-event", eventData: "paid" });
  await until("the step", async () => stepsOf(await logOf(id)).some((s) => s.stepName === "step" && s.out));

  isRepaired = true;
  const { workflowRunId } = (await api("POST", `/v2/workflows/dlq/resume/${dlqId}`)).json;
  assert.deepEqual(resultOf(await ended(workflowRunId)), ["charged", "done", "paid"]);
  assert.deepEqual([receiver.received("/slow").length, steps], [1, 1]);
});

check("a resumed run waits for a step that is still executing", async () => {
  let steps = 0;
  let isRepaired = false;
  let hasResumed = false;
  const url = host((context) =>
    Promise.all([
      context.run("slow", async () => (++steps, await until("the resumed run", () => hasResumed), "done")),
      context.run("broken", async () => {
        await until("the other step", () => steps);
        assert.ok(isRepaired);
        return (hasResumed = true);
      }),
    ]),
  );
  const { dlqId } = await ended(await start(url));
  isRepaired = true;
  const { workflowRunId } = (await api("POST", `/v2/workflows/dlq/resume/${dlqId}`)).json;
  assert.deepEqual([resultOf(await ended(workflowRunId)), steps], [["done", true], 1]);
});

check("the failure function gets a long error whole, and the start of a huge one", async () => {
  for (const message of ["e".repeat(33_000), 'a"\u0001'.repeat(200_000)]) {
    let given;
    const fail = (context) => context.run("throw", () => Promise.reject(new Error(message)));
    await start(host(fail, { failureFunction: ({ failResponse }) => void (given = failResponse) }));
    await until("the failure function", () => given);
    assert.ok(given.length >= 33_000 && message.startsWith(given), given.slice(0, 200));
  }
});

check("a start that forwards Upstash-Workflow-Unknown-Sdk succeeds", async () => {
  const url = host((context) => context.run("step", () => "done"));
  const id = "wfr_forwarded";
  const headers = {
    "Upstash-Workflow-RunId": id,
    "Upstash-Workflow-Init": "true",
    "Upstash-Forward-Upstash-Workflow-Unknown-Sdk": "true",
    "Upstash-Retries": "0",
  };
  await api("POST", `/v2/publish/${url}`, { headers, body: "1" });
  assert.equal(resultOf(await ended(id)), "done");
});

check("the run log takes workflowRuns, the states of steps, and trimBody", async () => {
  const id = await start(receiver.on("/fails", () => 500), { body: "0123456789" });
  const { workflowRunCreatedAt: created } = await ended(id);
  const runsOf = async (query) => {
    const { status, json, text } = await api("GET", `/v2/workflows/logs?${query}`);
    assert.equal(status, 200, text);
    return json.runs;
  };
  const own = `workflowRuns=${id}@${created}`;
  const state = `workflowRunId=${id}&state`;
  const queries = [own, `${own}1`, `${state}=STEP_FAILED`, `${state}=STEP_RETRY&steps=false`];
  assert.deepEqual(await Promise.all(queries.map(async (query) => (await runsOf(query)).length)), [1, 0, 1, 0]);
  const payloadOf = async (trim) => stepsOf((await runsOf(`${own}&trimBody=${trim}`))[0])[0].out;
  assert.deepEqual([await payloadOf(-1), await payloadOf(4), await payloadOf(99)], [undefined, "0123", "0123456789"]);
  assert.equal((await runsOf(`${own}&rawSteps=true`))[0].rawSteps[0].stepName, "init");
  assert.equal((await api("GET", "/v2/events?trimBody=-1")).status, 200);
});

check("a final slash is accepted, except where a missing id would select everything", async () => {
  const statuses = [
    await api("GET", "/v2/topics/"),
    await api("POST", "/v2/queues/", { body: { queueName: "slash" } }),
    await api("DELETE", "/v2/messages/"),
    await api("POST", "/v2/dlq/retry/"),
  ].map((response) => response.status);
  assert.deepEqual(statuses, [200, 200, 404, 404]);
});

check("a relayed webhook keeps its Authorization, and follows a redirect if it asks to", async () => {
  receiver.on("/relay", (_, number) => (number === 1 ? { status: 308, headers: { location: "/relay" } } : 200));
  const token = encodeURIComponent(setting("QSTASH_TOKEN"));
  const query = `upstash-header-forward=true&upstash-follow-redirects=true&upstash-retries=0&qstash_token=${token}`;
  await api("POST", `/v2/publish/${receiver.url("/relay")}?${query}`, { token: "of-the-sender" });
  assert.equal((await receiver.waitFor("/relay"))[0].headers.authorization, "Bearer of-the-sender");
  await receiver.waitFor("/relay", 2);
});

await run(() => receiver.close());
