// SPDX-License-Identifier: Apache-2.0
// Schedules, FIFO queues, flow control and URL groups, with every method of their clients in @upstash/qstash.
import assert from "node:assert/strict";
import { Client } from "@upstash/qstash";
import { api, check, run, setting, startReceiver, until } from "./qstash-support.mjs";

const client = new Client();
const { schedules, flowControl, urlGroups } = client;
const receiver = await startReceiver();
const YEARLY = "0 0 1 1 *";

const bodiesAt = async (path, count) => (await receiver.waitFor(path, count)).map((delivery) => delivery.body);
const pick = (object, expected) => Object.fromEntries(Object.keys(expected).map((key) => [key, object[key]]));
const assertHas = (object, expected) => assert.deepEqual(pick(object, expected), expected);
const refused = (request, status, cause) => assert.rejects(request, { status, message: cause });

async function assertRefused(response, status, cause) {
  const { status: actual, json } = await response;
  assert.equal(actual, status, json?.error);
  assert.match(json.error, cause);
}

/** Publishes a message and waits for it. Whatever was ready before it has been claimed by then. */
async function dispatcherHasRun() {
  const count = receiver.received("/marker").length;
  await client.publish({ url: receiver.url("/marker") });
  await receiver.waitFor("/marker", count + 1);
}

/** A path that holds its requests until it is opened, and records how many it had at once. */
function gate(path) {
  const state = { active: 0, peak: 0 };
  const opened = new Promise((resolve) => {
    state.open = resolve;
  });
  state.url = receiver.on(path, async () => {
    state.peak = Math.max(state.peak, ++state.active);
    await opened;
    state.active--;
  });
  return state;
}

// ---------------------------------------------------------------- schedules

check("a schedule is read back with all its options", async () => {
  const destination = receiver.url("/options?a=1");
  const { scheduleId } = await schedules.create({
    destination,
    cron: "CRON_TZ=Asia/Tokyo 0 9 1 1 *",
    body: "héllo",
    headers: { "X-Open": "1", "X-Secret": "2" },
    method: "PUT",
    delay: 90,
    timeout: "30s",
    retries: 2,
    retryDelay: "100 * retried",
    callback: receiver.url("/done"),
    failureCallback: receiver.url("/failed"),
    queueName: "made-by-schedule",
    flowControl: { key: "scheduled", parallelism: 3, rate: 4, period: "1m" },
    label: ["a", "b"],
    redact: { header: ["X-Secret"] },
  });
  const schedule = await schedules.get(scheduleId);
  assert.match(scheduleId, /^scd_/);
  assertHas(schedule, {
    destination,
    cron: "CRON_TZ=Asia/Tokyo 0 9 1 1 *",
    body: "héllo",
    method: "PUT",
    delay: 90,
    timeout: 30,
    retries: 2,
    retryDelayExpression: "100 * retried",
    callback: receiver.url("/done"),
    failureCallback: receiver.url("/failed"),
    queueName: "made-by-schedule",
    flowControlKey: "scheduled",
    parallelism: 3,
    rate: 4,
    period: 60,
    labels: ["a", "b"],
    isPaused: false,
    callerIP: "127.0.0.1",
    nextScheduleTime: Date.UTC(new Date(schedule.createdAt).getUTCFullYear() + 1, 0, 1),
    lastScheduleTime: undefined,
  });
  assert.deepEqual(schedule.header["X-Open"], ["1"]);
  assert.match(schedule.header["X-Secret"][0], /^REDACTED:/);
  assert.deepEqual(await schedules.list(), [schedule]);

  await schedules.delete(scheduleId);
  await refused(schedules.get(scheduleId), 404, /not found/);
  await client.queue({ queueName: "made-by-schedule" }).delete();
});

check("a tick reaches each endpoint through a queue, with the values that are redacted", async () => {
  const endpoints = [{ url: receiver.url("/tick") }, { url: receiver.on("/tick-fails", () => 500) }];
  await urlGroups.addEndpoints({ name: "ticking", endpoints });
  const { scheduleId } = await schedules.create({
    destination: "ticking",
    cron: "@every 1s",
    body: "secret",
    retries: 0,
    queueName: "ticks",
    redact: { body: true },
  });
  const [delivery] = await receiver.waitFor("/tick");
  await schedules.pause({ schedule: scheduleId });
  assert.equal(delivery.body, "secret");
  assertHas(delivery.headers, { "upstash-schedule-id": scheduleId, "upstash-topic-name": "ticking" });
  const schedule = await until("the tick's outcomes", async () => {
    const read = await schedules.get(scheduleId);
    return !Object.values(read.lastScheduleStates).includes("IN_PROGRESS") && read;
  });
  assert.deepEqual(Object.values(schedule.lastScheduleStates), ["SUCCESS", "FAIL"]);
  assert.match(schedule.body, /^REDACTED:/);
  assert.ok(schedule.lastScheduleTime >= Number(delivery.headers["upstash-schedule-time"]));

  await refused(urlGroups.delete("ticking"), 412, /delete it first/);
  await schedules.delete(scheduleId);
  await urlGroups.delete("ticking");
  await client.queue({ queueName: "ticks" }).delete();
});

check("a schedule is paused, resumed and replaced by its id", async () => {
  const destination = receiver.url("/replaced");
  await schedules.create({ destination, cron: YEARLY, scheduleId: "mine", body: "old", retries: 1 });
  await schedules.pause({ schedule: "mine" });
  assertHas(await schedules.get("mine"), { isPaused: true, nextScheduleTime: undefined });
  await schedules.resume({ schedule: "mine" });
  assert.ok((await schedules.get("mine")).nextScheduleTime > Date.now());
  for (const [action, isPaused] of Object.entries({ pause: true, resume: false })) {
    assert.equal((await api("POST", `/v2/schedules/mine/${action}`)).status, 200);
    assertHas(await schedules.get("mine"), { isPaused });
  }

  await schedules.create({ destination, cron: "@monthly", scheduleId: "mine" });
  assert.equal((await schedules.list()).length, 1);
  assertHas(await schedules.get("mine"), { cron: "@monthly", body: undefined, retries: 3 });
  await schedules.delete("mine");
  await refused(schedules.pause({ schedule: "mine" }), 404, /not found/);
});

check("a publish with Upstash-Cron makes a schedule, once for an idempotency key", async () => {
  const headers = { "Upstash-Cron": YEARLY, "Idempotency-Key": "once" };
  const first = await api("POST", `/v1/publish/${receiver.url("/cron")}`, { headers, body: "x" });
  const again = await api("POST", `/v2/publish/${receiver.url("/cron")}`, { headers, body: "x" });
  assert.deepEqual([first.status, again.status, again.json], [201, 201, first.json]);
  assert.equal((await schedules.list()).length, 1);
  await schedules.delete(first.json.scheduleId);
});

check("an invalid schedule is refused with the cause, and nothing is stored", async () => {
  const valid = { destination: receiver.url("/never"), cron: YEARLY };
  await refused(schedules.create({ ...valid, cron: "61 * * * *" }), 400, /minute must be from 0 to 59/);
  await refused(schedules.create({ ...valid, cron: "0 0 30 2 *" }), 400, /never fires/);
  await refused(schedules.create({ ...valid, cron: "" }), 400, /needs the header Upstash-Cron/);
  await refused(schedules.create({ ...valid, scheduleId: "a b" }), 400, /invalid schedule id/);
  await refused(schedules.create({ ...valid, queueName: "a b" }), 400, /invalid queue name/);
  await refused(schedules.create({ ...valid, destination: "nobody" }), 404, /URL group nobody/);
  await refused(schedules.create({ ...valid, retries: 1000 }), 412, /maxRetries/);
  await refused(schedules.create({ ...valid, headers: { "Upstash-Deduplication-Id": "x" } }), 400, /deduplicate/);
  await refused(schedules.create({ ...valid, headers: { "Upstash-Not-Before": "1" } }), 400, /Not-Before/);
  assert.deepEqual(await schedules.list(), []);
});

check("a list of schedules omits large bodies, and can be read in parts", async () => {
  const large = "x".repeat(1_500_000);
  for (const [scheduleId, body] of Object.entries({ a: large, b: large, c: "small" })) {
    await schedules.create({ destination: receiver.url("/never"), cron: YEARLY, scheduleId, body });
  }
  const sizes = (await schedules.list()).map(({ body, bodyOmitted }) => body?.length ?? bodyOmitted);
  assert.deepEqual(sizes, [large.length, true, 5]);
  assert.equal((await schedules.get("b")).body.length, large.length);

  const first = await api("GET", "/v2/schedules?count=2&omitBodies=true");
  const rest = await api("GET", `/v2/schedules?count=2&cursor=${first.headers.get("upstash-cursor")}`);
  const listed = [...first.json, ...rest.json].map(({ scheduleId, body }) => `${scheduleId} ${body}`);
  assert.deepEqual(listed, ["a undefined", "b undefined", "c small"]);
  assert.equal(rest.headers.get("upstash-cursor"), null);
  await Promise.all(["a", "b", "c"].map((id) => schedules.delete(id)));
});

check("the next ticks of an expression can be previewed", async () => {
  const { json } = await api("GET", `/v2/meridian/cron?count=3&expression=${encodeURIComponent("30 4 * * *")}`);
  assert.equal(new Date(json.ticks[0]).toISOString().slice(11), "04:30:00.000Z");
  assert.deepEqual(
    json.ticks.map((tick) => (tick - json.ticks[0]) / 86_400_000),
    [0, 1, 2],
  );
  await assertRefused(api("GET", "/v2/meridian/cron?expression=x"), 400, /expected 5 fields/);
});

// ---------------------------------------------------------------- FIFO queues

check("a queue delivers in order, also through retries", async () => {
  const queue = client.queue({ queueName: "ordered" });
  const url = receiver.on("/ordered", (_, nth) => (nth === 2 || nth === 3 ? 500 : 200));
  await queue.upsert({ paused: true });
  for (const body of [1, 2, 3]) {
    await queue.enqueueJSON({ url, body, retryDelay: "20" });
  }
  await queue.enqueue({ url, body: "4" });
  await dispatcherHasRun();
  assertHas(await queue.get(), { name: "ordered", parallelism: 1, paused: true, lag: 4 });
  assert.deepEqual(await queue.list(), [await queue.get()]);
  assert.equal(receiver.received("/ordered").length, 0);

  await queue.resume();
  assert.deepEqual(await bodiesAt("/ordered", 6), ["1", "2", "2", "2", "3", "4"]);
  await until("no lag", async () => (await queue.get()).lag === 0);
});

check("a queue keeps to its parallelism, which can be raised while it runs", async () => {
  const queue = client.queue({ queueName: "parallel" });
  const held = gate("/parallel");
  await queue.upsert({ parallelism: 2 });
  await Promise.all(Array.from({ length: 8 }, () => queue.enqueue({ url: held.url })));
  await receiver.waitFor("/parallel", 2);
  await dispatcherHasRun();
  assert.equal(held.peak, 2);

  await queue.upsert({ parallelism: 3 });
  await receiver.waitFor("/parallel", 3);
  held.open();
  await receiver.waitFor("/parallel", 8);
  assert.equal(held.peak, 3);
});

check("deleting a queue cancels its messages, and frees its name", async () => {
  const queue = client.queue({ queueName: "deleted" });
  const url = receiver.url("/deleted");
  await queue.upsert({});
  await queue.pause();
  await client.batch(Array.from({ length: 150 }, () => ({ queueName: "deleted", url, body: "old" })));
  await queue.delete();
  await refused(queue.get(), 404, /not found/);

  await queue.enqueue({ url, body: "new" });
  assert.deepEqual(await bodiesAt("/deleted", 1), ["new"]);
  const canceled = () => client.logs({ filter: { queueName: "deleted", state: "CANCELED", count: 200 } });
  await until("all cancellations", async () => (await canceled()).logs.length === 150);
});

check("invalid settings of a queue are refused", async () => {
  const queue = client.queue({ queueName: "invalid" });
  await refused(queue.upsert({ parallelism: 0 }), 400, /at least 1/);
  await refused(queue.upsert({ parallelism: 1.5 }), 400, /must be an integer/);
  await refused(queue.upsert({ parallelism: 1_000_000 }), 412, /maxParallelism/);
  await refused(client.queue({ queueName: "a b" }).upsert({}), 400, /invalid queue name/);
  await refused(queue.pause(), 404, /not found/);
});

// ---------------------------------------------------------------- flow control

check("a key limits parallelism, and a pin overrides its messages", async () => {
  const held = gate("/flow");
  const publish = () => client.publish({ url: held.url, flowControl: { key: "flow", parallelism: 1 } });
  await Promise.all([publish(), publish(), publish()]);
  await receiver.waitFor("/flow");
  assertHas(await flowControl.get("flow"), { waitListSize: 2, parallelismMax: 1, parallelismCount: 1, rateMax: 0 });
  const { parallelismMax, parallelismCount } = await flowControl.getGlobalParallelism();
  assert.ok(parallelismCount >= 1 && parallelismMax > parallelismCount);

  await flowControl.pin("flow", { parallelism: 2 });
  await publish();
  await receiver.waitFor("/flow", 2);
  assertHas(await flowControl.get("flow"), { parallelismMax: 2, isPinnedParallelism: true, isPinnedRate: false });
  await flowControl.unpin("flow", { parallelism: true });
  await publish();
  assertHas(await flowControl.get("flow"), { parallelismMax: 1, isPinnedParallelism: false, waitListSize: 3 });
  held.open();
  await receiver.waitFor("/flow", 5);
  assert.equal(held.peak, 2);
});

check("a key limits the rate, and can be paused, reset and found", async () => {
  const limits = { key: "hourly", rate: 1, period: "1h" };
  for (const body of ["1", "2", "3"]) {
    await client.publish({ url: receiver.url("/rate"), body, flowControl: limits });
  }
  await receiver.waitFor("/rate");
  assertHas(await flowControl.get("hourly"), { waitListSize: 2, rateMax: 1, rateCount: 1, ratePeriod: 3600 });
  await flowControl.pause("hourly");
  await flowControl.resetRate("hourly");
  await dispatcherHasRun();
  assertHas(await flowControl.get("hourly"), { waitListSize: 2, rateCount: 0, isPaused: true });
  await flowControl.resume("hourly");
  await receiver.waitFor("/rate", 2);
  await flowControl.pin("hourly", { rate: 5, period: 60 });
  assert.deepEqual(await bodiesAt("/rate", 3), ["1", "2", "3"]);

  const { json } = await api("GET", "/v2/flowControl?search=our");
  assert.equal(json.length, 1);
  assertHas(json[0], { flowControlKey: "hourly", rateMax: 5, ratePeriod: 60, isPinnedRate: true });
});

check("invalid changes of a key are refused", async () => {
  await refused(flowControl.get("unknown"), 404, /not found/);
  await refused(flowControl.pause("unknown"), 404, /not found/);
  await refused(flowControl.pin("flow", {}), 400, /nothing to pin/);
  await refused(flowControl.pin("flow", { parallelism: 0 }), 400, /at least 1/);
  await refused(flowControl.pin("flow", { period: 5 }), 400, /needs a rate/);
  await refused(flowControl.pin("flow", { rate: 1, period: 8 * 86_400 }), 400, /7d/);
  await refused(flowControl.unpin("flow", {}), 400, /nothing to unpin/);
});

// ---------------------------------------------------------------- URL groups

check("endpoints are added, replaced and removed by name or URL", async () => {
  const [a, b, c] = ["/a", "/b", "/c"].map(receiver.url);
  await urlGroups.addEndpoints({ name: "group", endpoints: [{ name: "first", url: a }, { url: b }] });
  await client.topics.addEndpoints({ name: "group", endpoints: [{ name: "first", url: c }] });
  const group = await urlGroups.get("group");
  assert.deepEqual(group.endpoints, [{ url: b }, { name: "first", url: c }]);
  assert.ok(group.createdAt > 0 && group.updatedAt >= group.createdAt);
  assert.deepEqual(await urlGroups.list(), [group]);

  await urlGroups.removeEndpoints({ name: "group", endpoints: [{ name: "first" }] });
  assert.deepEqual((await urlGroups.get("group")).endpoints, [{ url: b }]);
  await urlGroups.removeEndpoints({ name: "group", endpoints: [{ url: b }] });
  await refused(urlGroups.get("group"), 404, /not found/);
});

check("a group's default options apply to each publish", async () => {
  await urlGroups.addEndpoints({ name: "defaults", endpoints: [{ url: receiver.url("/defaults") }] });
  const patch = (headers) => api("PATCH", "/v2/topics/defaults", { body: { headers } });
  assert.equal((await patch({ "Upstash-Forward-X-Team": "a", "Upstash-Forward-X-Own": ["default"] })).status, 200);
  await assertRefused(patch({ "Upstash-Retries": "many" }), 400, /Upstash-Retries/);
  await client.publish({ urlGroup: "defaults", headers: { "X-Own": "given" } });
  assertHas((await receiver.waitFor("/defaults"))[0].headers, { "x-team": "a", "x-own": "given" });
  await urlGroups.delete("defaults");
});

check("invalid endpoints are refused, and nothing is stored", async () => {
  const add = (...endpoints) => urlGroups.addEndpoints({ name: "invalid", endpoints });
  await refused(add(), 400, /array of 1 to/);
  await refused(add({ url: receiver.url("/a") }, { url: "no-scheme" }), 400, /invalid endpoint url/);
  await refused(add({ name: "no-url" }), 400, /invalid endpoint url/);
  await refused(add(...Array.from({ length: 101 }, (_, i) => ({ url: receiver.url(`/${i}`) }))), 412, /maxEndpoints/);
  assert.deepEqual(await urlGroups.list(), []);
});

// ---------------------------------------------------------------- the whole queue

check("a paused queue takes messages, and sends them once it is resumed", async () => {
  await assertRefused(api("POST", "/v2/meridian/pause", { token: setting("QSTASH_READ_ONLY_TOKEN") }), 403, /may not/);
  await assertRefused(api("POST", "/v2/meridian/pause?queueName=ordered"), 400, /unknown parameter/);
  assert.deepEqual((await api("POST", "/v2/meridian/pause")).json, { paused: true });
  await client.publish({ url: receiver.url("/paused"), flowControl: { key: "paused", parallelism: 1 } });
  assertHas(await flowControl.get("paused"), { waitListSize: 1, parallelismCount: 0 });

  assert.deepEqual((await api("POST", "/v2/meridian/resume")).json, { paused: false });
  await receiver.waitFor("/paused");
});

await run(() => receiver.close());
