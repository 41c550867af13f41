// SPDX-License-Identifier: Apache-2.0
// What the scripts that test workflows share. The SDK reads its URL, token and signing keys from the environment.
import assert from "node:assert/strict";
import { Client, serve } from "@upstash/workflow";
import { api, startReceiver, until } from "./qstash-support.mjs";

export const receiver = await startReceiver();
export const client = new Client({});

// The SDK prints each error that a step throws, and many checks throw on purpose.
console.error = () => {};
console.warn = () => {};

let hosted = 0;

/** Serves a workflow's function, and returns its URL. */
export function host(route, options) {
  return receiver.serve(`/workflow/${++hosted}/`, serve(route, options).handler);
}

/** Triggers a run, by default without retries, and returns its id. */
export async function start(url, options) {
  return (await client.trigger({ url, retries: 0, ...options })).workflowRunId;
}

export async function logOf(workflowRunId) {
  return (await client.logs({ filter: { workflowRunId } })).runs[0];
}

/** Waits for the end of a run, and returns its log. */
export async function ended(id) {
  const { json } = await api("GET", `/v2/meridian/workflows/runs/${id}?wait=30s`);
  assert.ok(json.workflowRunCompletedAt, `run ${id} has not ended: ${JSON.stringify(await logOf(id))}`);
  return logOf(id);
}

/** What the function of a successful run has returned. */
export function resultOf(log) {
  assert.equal(log.workflowState, "RUN_SUCCESS", JSON.stringify(log).slice(-4000));
  return log.workflowRunResponse && JSON.parse(log.workflowRunResponse);
}

export const stepsOf = (log) => log.steps.flatMap((group) => group.steps);

export const waiterOf = (eventId) =>
  until(`a waiter for ${eventId}`, async () => (await client.getWaiters({ eventId }))[0]);
