// SPDX-License-Identifier: Apache-2.0
// The rules that runs share with messages: pages, cursors, bulk changes, deduplication, counters and rights.
import assert from "node:assert/strict";
import { api, check, run, setting, until } from "./qstash-support.mjs";
import { ended, host, logOf, receiver, start, stepsOf } from "./qstash-workflow-support.mjs";

const failing = receiver.on("/failing", () => 500);
const statusOf = async (path) => (await api("GET", path)).status;
const overview = async () => (await api("GET", "/v2/meridian/overview")).json;
const later = { "Upstash-Delay": "1d" };

/** Starts runs that fail, and waits until they all have. */
async function fail(count, label) {
  const item = { destination: failing, headers: { "Upstash-Retries": "0", "Upstash-Label": label } };
  for (let left = count; left > 0; left -= 500) {
    assert.equal((await api("POST", "/v2/batch/trigger", { body: Array(Math.min(left, 500)).fill(item) })).status, 201);
  }
  const path = `/v2/workflows/logs?label=${label}&state=RUN_STARTED&steps=false`;
  await until("the failures", async () => (await api("GET", path)).json.runs.length === 0);
}

check("failed runs are counted as dead letters", async () => {
  await fail(2, "first");
  const { deadLetters, deadRuns } = await overview();
  assert.deepEqual([deadLetters, deadRuns], [2, 2]);
});

check("only a page that is followed by a match has a cursor", async () => {
  await fail(1, "only");
  for (const list of ["logs", "dlq"]) {
    assert.equal((await api("GET", `/v2/workflows/${list}?label=only&count=1`)).json.cursor, undefined);
  }
});

check("a cursor keeps its list and its order, and filters are checked", async () => {
  const first = (await api("GET", "/v2/workflows/dlq?count=1&order=earliestFirst")).json;
  const rest = (await api("GET", `/v2/workflows/dlq?cursor=${first.cursor}`)).json;
  assert.deepEqual(
    [
      rest.messages.map((letter) => letter.label),
      await statusOf(`/v2/workflows/logs?cursor=${first.cursor}`),
      await statusOf(`/v2/dlq?cursor=${first.cursor}`),
      await statusOf("/v2/workflows/dlq?responseStatus=abc"),
      await statusOf("/v2/workflows/logs?state=run_failed"),
    ],
    [["first", "only"], 400, 400, 400, 200],
  );
});

check("a bulk restart does not meet its own new failures", async () => {
  const path = "/v2/workflows/dlq/restart?label=first&count=1&order=earliestFirst";
  const first = (await api("POST", path)).json;
  await ended(first.workflowRuns[0].workflowRunId);
  const second = (await api("POST", `${path}&cursor=${first.cursor}`)).json;
  assert.deepEqual([second.workflowRuns.length, second.cursor], [1, undefined]);
});

check("a deletion without a count deletes all matches", async () => {
  await fail(1_001, "many");
  assert.deepEqual((await api("DELETE", "/v2/workflows/dlq?label=many")).json, { deleted: 1_001 });
});

check("no deduplication id of a message takes the id of a run", async () => {
  for (const id of ["workflow-run:wfr_mine", "wfr_mine"]) {
    await api("POST", `/v2/publish/${failing}`, { headers: { ...later, "Upstash-Deduplication-Id": id } });
  }
  const headers = { ...later, "Upstash-Workflow-RunId": "wfr_mine" };
  assert.equal((await api("POST", `/v2/trigger/${failing}`, { headers })).status, 200);
});

check("a trigger that is repeated with its Idempotency-Key starts no further run", async () => {
  const headers = { ...later, "Idempotency-Key": "key" };
  const trigger = async (body) => (await api("POST", `/v2/trigger/${failing}`, { headers, body })).json;
  const first = await trigger("a");
  assert.deepEqual(await trigger("a"), { ...first, deduplicated: true });
  assert.equal((await trigger("b")).deduplicated, undefined);

  const body = Array(2).fill({ destination: failing, body: "c", headers: later });
  const batch = async () => (await api("POST", "/v2/batch/trigger", { headers, body })).json;
  assert.deepEqual(
    [...(await batch()), ...(await batch())].map((each) => each.deduplicated),
    [undefined, undefined, true, true],
  );
});

check("too many kept events are not reported as a daily quota", async () => {
  const id = await start(failing, { delay: "1d" });
  for (let i = 0; i < 100; i++) {
    await api("POST", `/v2/notify/${id}/early`);
  }
  const { status, headers } = await api("POST", `/v2/notify/${id}/early`);
  assert.deepEqual([status, headers.get("ratelimit-limit"), headers.get("retry-after")], [429, null, "1"]);
});

check("a read-only token does not see the secret in a webhook's URL", async () => {
  let webhook;
  const url = host(async (context) => {
    webhook = await context.createWebhook("create");
    await context.run("copy", () => webhook.webhookUrl);
    await context.waitForWebhook("wait", webhook, "1d");
  });
  const id = await start(url);
  await until("the webhook", () => webhook);
  await until("the wait", async () => stepsOf(await logOf(id)).some((step) => step.waitEventId === webhook.eventId));

  const token = setting("QSTASH_READ_ONLY_TOKEN");
  const { text } = await api("GET", `/v2/workflows/logs?workflowRunId=${id}`, { token });
  const { status } = await api("GET", `/v2/workflows/runs/${id}`, { token });
  assert.deepEqual([text.includes("WaitForWebhook"), text.includes(webhook.eventId), status], [true, false, 403]);
});

check("a run whose id has a comma is found", async () => {
  const id = await start(failing, { delay: "1d", workflowRunId: "a,b" });
  assert.equal((await logOf(id)).workflowRunId, "wfr_a,b");
});

await run(() => receiver.close());
