// SPDX-License-Identifier: Apache-2.0
// The clients of @upstash/qstash for messages, dead letters and the log, and the requests that only other clients send.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { Client } from "@upstash/qstash";
import { api, check, run, setting, startReceiver, until } from "./qstash-support.mjs";

// The SDK logs each refusal, which would bury a failed check.
console.error = () => {};

const client = new Client();
const { messages, dlq } = client;
const receiver = await startReceiver();
const refuses = receiver.on("/refuses", () => ({ status: 500, headers: { "x-why": "broken" }, body: "no" }));

const base64 = (text) => Buffer.from(text).toString("base64");
const hidden = (text) => `REDACTED:${createHash("sha256").update(text).digest("hex")}`;
const bodiesOf = (items) => items.map((item) => item.body);
const overview = async () => (await api("GET", "/v2/meridian/overview")).json;
const statesOf = async (id) => (await client.logs({ messageIds: [id] })).logs.map((log) => log.state).reverse();

/** Asserts that an object has these fields, besides others. */
function assertHas(actual, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((field) => [field, actual[field]])), expected);
}

/** Publishes a message that is not due during the test, and returns its id. */
async function waiting(options = {}) {
  return (await client.publish({ url: receiver.url("/later"), delay: "1h", ...options })).messageId;
}

/** Publishes a message that fails, and returns its dead letter. */
async function deadLetter(options = {}) {
  const { messageId } = await client.publish({ url: refuses, retries: 0, ...options });
  return until("a dead letter", async () => (await dlq.listMessages({ filter: { messageId } })).messages[0]);
}

/** Follows a cursor to its end, and returns the pages. */
async function pagesOf(read) {
  const pages = [await read(undefined)];
  while (pages.at(-1).cursor !== undefined) {
    pages.push(await read(pages.at(-1).cursor));
  }
  return pages;
}

check("get returns a message until it is canceled", async () => {
  const flowControl = { key: "get", rate: 2, period: "1m" };
  const id = await waiting({ body: "é", method: "PUT", headers: { "x-a": "1" }, label: "get", flowControl });
  const message = await messages.get(id);
  assertHas(message, { messageId: id, body: "é", method: "PUT", label: "get", ratePerSecond: 2 });
  assert.deepEqual(message.header["X-A"], ["1"]);
  assert.equal(message.notBefore - message.createdAt, 3_600_000);

  assert.deepEqual(await messages.cancel(id), { cancelled: 1 });
  await assert.rejects(messages.get(id), { status: 404 });
  await assert.rejects(messages.cancel(id), { status: 404 });
  await assert.rejects(messages.get("nonsense"), { status: 404 });
  assert.deepEqual(await statesOf(id), ["CREATED", "CANCEL_REQUESTED", "CANCELED"]);
});

check("cancel takes ids, filters or all, and the deprecated methods work", async () => {
  const ids = await Promise.all(["a", "a", "a", "a", "b", "c", "d", "d"].map((label) => waiting({ label })));
  await messages.delete(ids[0]);
  assert.equal(await messages.deleteMany([ids[0], ids[1]]), 1);
  assert.deepEqual(await messages.cancel([ids[2], "msg_unknown"]), { cancelled: 1 });
  assert.deepEqual((await api("DELETE", "/v2/messages", { body: { messageIds: [ids[3]] } })).json, { cancelled: 1 });
  assert.deepEqual(await messages.cancel({ filter: { label: "b", path: "/other" } }), { cancelled: 0 });
  assert.deepEqual(await messages.cancel({ filter: { toDate: new Date(0) } }), { cancelled: 0 });
  assert.deepEqual(await messages.cancel({ filter: { label: ["b", "c"], host: "127.0.0.1" } }), { cancelled: 2 });
  assert.equal(await messages.deleteAll(), 2);
});

check("cancel covers all matches, although the SDK sends a count of 100", async () => {
  const batch = Array.from({ length: 600 }, () => ({ url: receiver.url("/later"), delay: "1h", label: "many" }));
  await client.batch(batch);
  await client.batch(batch);
  const rare = await waiting({ label: "rare" });
  const first = await api("GET", "/v2/meridian/messages?label=rare&order=earliestFirst&count=1");
  assert.deepEqual([first.json.messages[0].messageId, first.json.cursor], [rare, undefined]);
  assert.deepEqual(await messages.cancel({ all: true }), { cancelled: 1_201 });
  assert.equal((await overview()).backlog, 0);
});

check("runNow ends a delay and a retry's wait, and the log has each step", async () => {
  const url = receiver.on("/now", (_, nth) => (nth === 1 ? { status: 503, headers: { "x-b": "2" }, body: "no" } : 200));
  const id = await waiting({ url, body: "now", retryDelay: "3600000", timeout: "5s" });
  await messages.runNow(id);
  await until("the retry", async () => (await statesOf(id)).includes("RETRY"));
  const [listed] = (await api("GET", "/v2/meridian/messages?stage=DELAYED")).json.messages;
  assertHas(listed, { messageId: id, stage: "DELAYED", retried: 1 });
  await messages.runNow(id);
  await until("the delivery", async () => (await statesOf(id)).includes("DELIVERED"));
  await assert.rejects(messages.runNow(id), { status: 404 });
  assert.equal((await messages.get(id)).body, "now");

  assert.deepEqual(await statesOf(id), ["CREATED", "ACTIVE", "ERROR", "RETRY", "ACTIVE", "DELIVERED"]);
  const { events } = await client.events({ filter: { url, state: "IN_PROGRESS" } });
  const [, retry, error] = events;
  assert.equal(events.length, 4);
  assert.equal(retry.nextDeliveryTime, listed.nextDeliveryTime);
  assertHas(error, {
    body: base64("now"),
    timeout: 5_000,
    responseStatus: 503,
    responseBody: base64("no"),
    responseHeaders: error.responseHeader,
    retryDelayExpr: "3600000",
    retryDelayExpression: "3600000",
  });
  assert.deepEqual(error.responseHeader["X-B"], ["2"]);
  assert.match(error.error, /503/);
});

check("the log is paged in both orders, and filtered by time", async () => {
  const filter = { url: receiver.url("/now") };
  const pages = await pagesOf((cursor) => client.logs({ filter, count: 3, cursor }));
  const logs = pages.flatMap((page) => page.logs);
  assert.deepEqual([pages.length, logs.length], [2, 6]);
  const earliestFirst = (await api("GET", "/v2/logs?path=/now&order=earliestFirst&cursor=")).json.logs;
  assert.deepEqual(earliestFirst.map((log) => log.state).reverse(), logs.map((log) => log.state));

  const time = logs[2].time;
  const countOf = async (request) => (await client.logs(request)).logs.length;
  const countWhere = (holds) => logs.filter((log) => holds(log.time)).length;
  assert.equal(await countOf({ filter: { ...filter, fromDate: time, toDate: time } }), countWhere((t) => t === time));
  assert.equal(await countOf({ filter, cursor: time }), countWhere((t) => t <= time));
  assert.equal((await api("GET", `/v2/dlq?cursor=${pages[0].cursor}`)).status, 400);
});

check("dead letters are listed, filtered and deleted", async () => {
  const letters = [];
  for (const body of "abcdefgh") {
    letters.push(await deadLetter({ body, label: body }));
  }
  const ids = letters.map((letter) => letter.dlqId);
  assertHas(letters[0], { responseStatus: 500, responseBody: "no", url: refuses });
  assert.deepEqual(letters[0].responseHeader["X-Why"], ["broken"]);
  assert.equal((await api("GET", `/v2/dlq/${ids[0]}`)).json.body, "a");
  const pages = await pagesOf((cursor) => dlq.listMessages({ count: 4, cursor, filter: { responseStatus: [500] } }));
  assert.deepEqual(pages.map((page) => bodiesOf(page.messages).join("")), ["hgfe", "dcba"]);
  assert.deepEqual(bodiesOf((await dlq.listMessages({ dlqIds: ids.slice(0, 2) })).messages), ["b", "a"]);
  assert.deepEqual((await dlq.listMessages({ filter: { responseStatus: 404 } })).messages, []);

  assert.deepEqual(await dlq.delete(ids[0]), { deleted: 1 });
  await assert.rejects(dlq.delete(ids[0]), { status: 404 });
  assert.equal((await api("GET", `/v2/dlq/${ids[0]}`)).status, 404);
  assert.deepEqual(await dlq.delete([ids[0], ids[1]]), { deleted: 1 });
  assert.deepEqual(await dlq.deleteMany({ dlqIds: [ids[2]] }), { deleted: 1 });
  assert.deepEqual((await api("DELETE", "/v2/dlq", { body: { dlqIds: [ids[3]] } })).json, { deleted: 1 });
  assert.deepEqual(await dlq.delete({ filter: { label: "e" } }), { deleted: 1 });
  const steps = await pagesOf((cursor) => dlq.delete({ all: true, count: 2, cursor }));
  assert.deepEqual(steps.map((step) => step.deleted), [2, 1]);
});

check("a bulk request that is not understood changes nothing", async () => {
  await waiting();
  await deadLetter();
  const routes = [
    ["DELETE", "/v2/messages", "messageIds"],
    ["DELETE", "/v2/dlq", "dlqIds"],
    ["POST", "/v2/dlq/retry", "dlqIds"],
  ];
  for (const [method, path, ids] of routes) {
    for (const query of ["lable=a", "label=", `${ids}=`, "fromDate=today", "state=ERROR", "source=workflow", "cursor=1"]) {
      assert.equal((await api(method, `${path}?${query}`)).status, 400, `${path}?${query}`);
    }
    for (const body of ["{", { ids: ["a"] }, { [ids]: null }, { label: [] }]) {
      assert.equal((await api(method, path, { body })).status, 400, `${path} ${JSON.stringify(body)}`);
    }
    assert.ok((await api(method, path, { body: { [ids]: [] } })).status < 300);
    assert.equal((await api(method, `${path}/`)).status, 404, "an empty id does not mean all");
    assert.equal((await api(method, path, { token: setting("QSTASH_READ_ONLY_TOKEN") })).status, 403);
  }
  assertHas(await overview(), { backlog: 1, deadLetters: 1, paused: false });
  assert.deepEqual((await api("DELETE", "/v2/dlq")).json, { deleted: 1 });
  assert.equal(await messages.deleteAll(), 1);
});

check("retry replaces letters by new messages, or none if one is missing", async () => {
  const url = receiver.on("/again", (_, nth) => (nth <= 3 ? 500 : 200));
  const [a, b, c] = [await deadLetter({ url, body: "a" }), await deadLetter({ url, body: "b" }), await deadLetter({ url })];
  await assert.rejects(dlq.retry([a.dlqId, "1-1"]), { status: 404 });
  const { responses } = await dlq.retry([b.dlqId, a.dlqId]);
  assert.deepEqual(bodiesOf(await Promise.all(responses.map(({ messageId }) => messages.get(messageId)))), ["b", "a"]);
  await assert.rejects(dlq.retry(a.dlqId), { status: 404 });
  await receiver.waitFor("/again", 5);

  const path = `/v2/dlq/retry/${c.dlqId}`;
  assert.equal((await api("POST", path, { headers: { "upstash-delay": "soon" } })).status, 400);
  const { status, json } = await api("POST", path, { headers: { "upstash-method": "PUT", "upstash-forward-x-c": "3" } });
  const last = (await receiver.waitFor("/again", 6))[5];
  assert.deepEqual([status, last.method, last.headers["x-c"]], [201, "PUT", "3"]);
  assert.equal(last.headers["upstash-message-id"], json.messageId);
});

check("a bulk retry keeps the order, and does not meet its own failures", async () => {
  for (const body of "abc") {
    await deadLetter({ body });
  }
  const steps = await pagesOf(async (cursor) => {
    const step = await dlq.retry({ all: true, count: 1, cursor });
    await until("the new failure", async () => (await overview()).deadLetters === 3);
    return step;
  });
  assert.equal(steps.length, 3);
  assert.deepEqual(bodiesOf(receiver.received("/refuses").slice(-3)), ["a", "b", "c"]);
  assert.equal((await dlq.retry({ filter: { url: refuses } })).responses.length, 3);
  await until("the new failures", async () => (await overview()).deadLetters === 3);
  await dlq.delete({ all: true });
});

check("the error of a later step says how many letters were retried", async () => {
  // The first step copies only this letter, the second 200 more, and the last letter cannot take further headers.
  await deadLetter({ body: "x".repeat(1_100_000) });
  const headers = Object.fromEntries(Array.from({ length: 95 }, (_, i) => [`x-${i}`, "1"]));
  for (let i = 0; i < 4; i++) {
    await client.batch(Array.from({ length: 50 }, () => ({ url: refuses, retries: 0 })));
  }
  await until("the failures", async () => (await overview()).deadLetters === 201);
  await deadLetter({ headers });
  const tooMany = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`upstash-forward-y-${i}`, "1"]));
  const { status, json } = await api("POST", "/v2/dlq/retry?count=500", { headers: { ...tooMany, "upstash-delay": "1h" } });
  assert.equal(status, 400);
  assert.match(json.error, /; 201 dead letters were retried before this error$/);
  assert.equal(await messages.deleteAll(), 201);
  assert.deepEqual((await api("DELETE", "/v2/dlq")).json, { deleted: 1 });
});

check("redacted fields are hidden everywhere, and a retry delivers the real ones", async () => {
  const redact = { body: true, header: ["X-Key"] };
  const letter = await deadLetter({ body: "secret body", headers: { "x-key": "secret key" }, redact, label: "hide" });
  assert.deepEqual([letter.body, letter.header["X-Key"]], [hidden("secret body"), [hidden("secret key")]]);
  const { messageId } = (await api("POST", `/v2/dlq/retry/${letter.dlqId}`, { headers: { "upstash-delay": "1h" } })).json;
  for (const path of [`/v2/messages/${messageId}`, "/v2/meridian/messages", `/v2/meridian/messages/${messageId}`]) {
    const { text } = await api("GET", path);
    assert.ok(text.includes(hidden("secret body")) && !text.includes("secret"), path);
  }
  const { logs } = await client.logs({ filter: { label: "hide" } });
  assert.deepEqual(new Set(bodiesOf(logs)), new Set([base64(hidden("secret body"))]));
  assert.ok(!JSON.stringify(logs).includes("secret"));
  const [shortened] = (await api("GET", "/v2/meridian/messages?maxBodyBytes=1")).json.messages;
  assert.deepEqual([shortened.body, shortened.bodyRedacted], [undefined, true]);

  await messages.runNow(messageId);
  await until("the new failure", async () => (await dlq.delete({ all: true })).deleted === 1);
  const last = receiver.received("/refuses").at(-1);
  assert.deepEqual([last.body, last.headers["x-key"]], ["secret body", "secret key"]);
});

check("large bodies end a page early, unless they are shortened", async () => {
  const id = await waiting({ body: "é".repeat(1_100_000) });
  await messages.cancel(id);
  const pages = await pagesOf((cursor) => client.logs({ filter: { messageId: id }, cursor }));
  assert.deepEqual(pages.map((page) => page.logs.length), [2, 1]);
  assert.equal((await api("GET", `/v2/events?messageId=${id}&maxBodyBytes=0`)).json.events.length, 3);
  const { json } = await api("GET", `/v2/meridian/messages/${id}?maxBodyBytes=3`);
  assertHas(json, { body: "é", bodyTruncated: true, bodyBytes: 2_200_000, stage: "CANCELED" });
});

check("the overview counts each message once", async () => {
  const { days, limits, backlog, active } = await overview();
  const sum = (field) => days.reduce((total, day) => total + day[field], 0);
  assert.equal(sum("published"), sum("delivered") + sum("failed") + sum("canceled") + backlog + active);
  assert.equal(sum("delivered"), 4);
  assert.equal(limits.retries, 100);
});

await run(() => receiver.close());
