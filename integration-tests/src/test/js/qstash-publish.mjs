// SPDX-License-Identifier: Apache-2.0
// Publishes with @upstash/qstash, and checks what arrives. The receiver verifies every signature with the SDK.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { anthropic, Client, custom, Receiver, resend } from "@upstash/qstash";
import { api, check, run, setting, startReceiver, until } from "./qstash-support.mjs";

const client = new Client({ retry: false });
const receiver = await startReceiver();
const first = async (path) => (await receiver.waitFor(path))[0];
const decode = (base64) => Buffer.from(base64, "base64").toString();

check("publish delivers the body, the target and the forwarded headers unchanged", async () => {
  const url = receiver.url("/plain//a%2Fb?x=1&y=%20+");
  const headers = { "Content-Type": "text/csv", "X-Order": "caf\u00e9", Authorization: "Bearer mine" };
  const result = await client.publish({ url, body: "a,b", headers });
  const delivery = await first("/plain//a%2Fb");

  assert.deepEqual(result, { messageId: delivery.headers["upstash-message-id"], url });
  assert.deepEqual([delivery.method, delivery.url, delivery.body], ["POST", url, "a,b"]);
  for (const [name, value] of Object.entries(headers)) {
    assert.equal(delivery.headers[name.toLowerCase()], value);
  }
  assert.equal(delivery.headers["upstash-retried"], "0");
  assert.equal(delivery.headers["upstash-caller-ip"], "127.0.0.1");
});

check("publishJSON, binary and empty bodies", async () => {
  const bytes = Buffer.from([0, 255, 13, 10, 128]);
  await client.publishJSON({ url: receiver.url("/json"), body: { text: "\u{1F642}" } });
  await client.publish({ url: receiver.url("/binary"), body: bytes });
  await client.publish({ url: receiver.url("/empty") });

  assert.deepEqual(JSON.parse((await first("/json")).body), { text: "\u{1F642}" });
  assert.equal((await first("/json")).headers["content-type"], "application/json");
  assert.deepEqual((await first("/binary")).bytes, bytes);
  assert.equal((await first("/empty")).body, "");
});

check("every method is sent with its body", async () => {
  for (const method of ["GET", "PUT", "PATCH", "DELETE"]) {
    await client.publish({ url: receiver.url(`/${method}`), method, body: "x" });
    const delivery = await first(`/${method}`);
    assert.deepEqual([delivery.method, delivery.body], [method, "x"]);
  }
});

check("the v1 route, options in the query, and an escaped destination", async () => {
  const url = receiver.url("/v1?a=1&b=2");
  await api("POST", `/v1/publish/${receiver.url("/v1")}?a=1&upstash-method=PUT&b=2&upstash-forward-x-a=b%20c`);
  await api("POST", `/v2/publish/${encodeURIComponent(receiver.url("/escaped?a=%2F"))}`);

  const delivery = await first("/v1");
  assert.deepEqual([delivery.url, delivery.method, delivery.headers["x-a"]], [url, "PUT", "b c"]);
  assert.equal((await first("/escaped")).url, receiver.url("/escaped?a=%2F"));
});

check("only Upstash-Header-Forward passes on all headers, and never the token", async () => {
  const token = setting("QSTASH_TOKEN");
  const query = `?upstash-header-forward=true&qstash_token=${encodeURIComponent(token)}`;
  const headers = { "X-Hook": "1", Cookie: "session=1", "X-Original-Uri": query };
  await api("POST", `/v2/publish/${receiver.url("/dropped")}`, { headers });
  await api("POST", `/v2/publish/${receiver.url("/bearer")}?upstash-header-forward=true`, { headers });
  await api("POST", `/v2/publish/${receiver.url("/query")}${query}`, { headers, token: null });

  assert.equal((await first("/dropped")).headers["x-hook"], undefined);
  for (const path of ["/bearer", "/query"]) {
    const delivery = await first(path);
    assert.equal(delivery.url, receiver.url(path));
    assert.equal(delivery.headers["x-hook"], "1");
    for (const name of ["authorization", "cookie", "x-original-uri"]) {
      assert.equal(delivery.headers[name], undefined);
    }
  }
});

check("batch and batchJSON answer in order", async () => {
  const results = await client.batch([
    { url: receiver.url("/batch/0"), body: "zero", headers: { "X-A": "b" } },
    { url: receiver.url("/batch/1"), queueName: "batched" },
  ]);
  results.push(...(await client.batchJSON([{ url: receiver.url("/batch/2"), body: [2], method: "PUT" }])));

  const deliveries = await Promise.all(results.map((_, i) => first(`/batch/${i}`)));
  assert.deepEqual(
    deliveries.map(({ headers, body }) => [headers["upstash-message-id"], body]),
    ["zero", "", "[2]"].map((body, i) => [results[i].messageId, body]),
  );
  assert.equal(deliveries[0].headers["x-a"], "b");
  assert.deepEqual(await client.batch([]), []);
});

check("enqueue keeps the order through a retry", async () => {
  const url = receiver.on("/fifo", (_, nth) => (nth === 1 ? 500 : 200));
  const queue = client.queue({ queueName: "fifo" });
  await queue.enqueue({ url, body: "1", retryDelay: "50" });
  await queue.enqueueJSON({ url, body: 2 });

  assert.deepEqual(
    (await receiver.waitFor("/fifo", 3)).map(({ body }) => body),
    ["1", "1", "2"],
  );
});

check("a URL group gets a message for each endpoint, with the group's defaults", async () => {
  const urls = [receiver.url("/group/a"), receiver.url("/group/b")];
  await client.urlGroups.addEndpoints({ name: "group", endpoints: urls.map((url) => ({ url })) });
  const defaults = { "Upstash-Method": "PUT", "Upstash-Forward-X-A": "default", "Upstash-Forward-X-B": "default" };
  assert.equal((await api("PATCH", "/v2/topics/group", { body: { headers: defaults } })).status, 200);

  const results = await client.publish({ urlGroup: "group", headers: { "X-B": "own" }, deduplicationId: "g" });
  const [again] = await client.batch([{ urlGroup: "group", deduplicationId: "g" }]);

  assert.deepEqual(
    results.map(({ url }) => url),
    urls,
  );
  assert.deepEqual(
    again,
    results.map((result) => ({ ...result, deduplicated: true })),
  );
  const { headers } = await first("/group/b");
  assert.deepEqual([headers["x-a"], headers["x-b"], headers["upstash-topic-name"]], ["default", "own", "group"]);
});

check("a delayed message does not arrive early", async () => {
  const start = Date.now();
  const { messageId } = await client.publish({ url: receiver.url("/hour"), delay: 3600 });
  await client.publish({ url: receiver.url("/delay"), delay: "150ms" });
  await client.publish({ url: receiver.url("/past"), delay: "1d", notBefore: 1 });
  const notBefore = Math.floor(start / 1000) + 7200;
  const later = await client.publish({ url: receiver.url("/hour"), notBefore });

  await first("/past");
  const stored = await client.messages.get(messageId);
  assert.equal(stored.notBefore - stored.createdAt, 3_600_000);
  assert.equal((await client.messages.get(later.messageId)).notBefore, notBefore * 1000);
  // The cluster's clock may differ a little from this one.
  assert.ok((await first("/delay")).time - start >= 100);
  assert.deepEqual(receiver.received("/hour"), []);
});

check("deduplication by id, by content and by Idempotency-Key", async () => {
  const base = { url: receiver.url("/once"), delay: "1h", body: "a" };
  const isDuplicate = async (options) => (await client.publish({ ...base, ...options })).deduplicated === true;
  const { messageId } = await client.publish({ ...base, deduplicationId: "order:1" });
  const again = await api("POST", `/v2/publish/${base.url}`, { headers: { "Upstash-Deduplication-Id": "order:1" } });
  assert.deepEqual([again.status, again.json], [202, { messageId, url: base.url, deduplicated: true }]);

  const byContent = { contentBasedDeduplication: true };
  assert.equal(await isDuplicate(byContent), false);
  assert.equal(await isDuplicate(byContent), true);
  assert.equal(await isDuplicate({ ...byContent, body: "b" }), false);
  assert.equal(await isDuplicate({ ...byContent, headers: { "X-A": "1" } }), false);

  const brief = { deduplicationId: "brief", headers: { "Upstash-Deduplication-Window": "20ms" } };
  assert.equal(await isDuplicate(brief), false);
  await until("the window to end", async () => !(await isDuplicate(brief)));

  const item = { destination: base.url, headers: { "Upstash-Delay": "1h" } };
  const send = async (...body) => (await api("POST", "/v2/batch", { headers: { "Idempotency-Key": "k" }, body })).json;
  const [one, two] = await send(item, item);
  assert.notEqual(one.messageId, two.messageId);
  const [same, other] = await send(item, { ...item, body: "other" });
  assert.deepEqual([same, other.deduplicated], [{ ...one, deduplicated: true }, undefined]);
});

check("retries follow retryDelay, and Retry-After takes precedence", async () => {
  const url = receiver.on("/retry", (_, nth) => (nth < 3 ? 500 : 200));
  const { messageId } = await client.publish({ url, retries: 2, retryDelay: "pow(2, retried) * 20" });
  const asks = receiver.on("/asks", (_, nth) => (nth < 2 ? { status: 429, headers: { "Retry-After": "0" } } : 200));
  await client.publish({ url: asks, retryDelay: "3600000" });

  assert.deepEqual(
    (await receiver.waitFor("/retry", 3)).map(({ headers }) => [headers["upstash-message-id"], headers["upstash-retried"]]),
    ["0", "1", "2"].map((retried) => [messageId, retried]),
  );
  await receiver.waitFor("/asks", 2);
});

check("the callback hears of each attempt, and the failure callback of the last", async () => {
  const url = receiver.on("/failing", () => ({ status: 503, body: "busy" }));
  const { messageId } = await client.publish({
    url,
    body: "job",
    retries: 1,
    retryDelay: "0",
    callback: receiver.url("/each"),
    failureCallback: receiver.url("/last"),
    headers: { "Upstash-Failure-Callback-Forward-X-A": "b", "Upstash-Failure-Callback-Method": "PUT" },
  });

  const reports = (await receiver.waitFor("/each", 2)).map(({ body }) => JSON.parse(body));
  assert.deepEqual(reports.map(({ retried }) => retried).sort(), [0, 1]);
  const last = await first("/last");
  const report = JSON.parse(last.body);
  assert.deepEqual([last.method, last.headers["x-a"]], ["PUT", "b"]);
  assert.deepEqual(
    [report.sourceMessageId, report.url, report.status, decode(report.body), decode(report.sourceBody)],
    [messageId, url, 503, "busy", "job"],
  );
  assert.ok(report.dlqId);
});

check("an attempt ends at its timeout", async () => {
  const url = receiver.on("/hangs", () => new Promise(() => undefined));
  await client.publish({ url, timeout: "100ms", retries: 0, failureCallback: receiver.url("/timed-out") });

  assert.equal(JSON.parse((await first("/timed-out")).body).status, 0);
});

check("options are read back, and redacted fields only arrive", async () => {
  const { messageId } = await client.publish({
    url: receiver.url("/secret"),
    body: "secret body",
    headers: { "X-Key": "secret key", "X-Open": "open" },
    redact: { body: true, header: ["x-key"] },
    label: ["a", "b"],
    flowControl: { key: "flow", parallelism: 2, rate: 100, period: "1m" },
  });

  const stored = await client.messages.get(messageId);
  assert.match(stored.body, /^REDACTED:[0-9a-f]{64}$/);
  assert.match(stored.header["X-Key"][0], /^REDACTED:[0-9a-f]{64}$/);
  assert.deepEqual(stored.header["X-Open"], ["open"]);
  assert.deepEqual(
    [stored.labels, stored.flowControlKey, stored.parallelism, stored.rate, stored.period],
    [["a", "b"], "flow", 2, 100, 60],
  );
  const delivery = await first("/secret");
  assert.deepEqual([delivery.body, delivery.headers["x-key"]], ["secret body", "secret key"]);
});

check("requests for e-mail and LLM providers are plain messages", async () => {
  const baseUrl = receiver.url("/provider");
  const local = (provider) => Object.assign(provider, { baseUrl });
  const requestOf = (name, provider) => {
    assert.ok(provider.getUrl().startsWith(baseUrl));
    return { api: { name, provider }, body: { n: 1 }, callback: receiver.url("/answers") };
  };
  await client.publishJSON(requestOf("email", local(resend({ token: "mail", batch: true }))));
  await client.queue({ queueName: "llm" }).enqueueJSON(requestOf("llm", local(anthropic({ token: "ask" }))));
  await client.batchJSON([requestOf("llm", custom({ token: "chat", baseUrl }))]);

  assert.equal((await first("/provider/emails/batch")).headers.authorization, "Bearer mail");
  assert.equal((await first("/provider/v1/messages")).headers["x-api-key"], "ask");
  assert.equal((await first("/provider/v1/chat/completions")).headers.authorization, "Bearer chat");
  await receiver.waitFor("/answers", 3);
});

check("after a rotation the former next key signs", async () => {
  const before = (await api("GET", "/v2/keys")).json;
  const after = (await api("POST", "/v2/keys/rotate")).json;
  assert.equal(after.current, before.next);
  assert.match(after.next, /^sig_[A-Za-z0-9]{28}$/);
  assert.notEqual(after.next, before.current);
  await client.publish({ url: receiver.url("/rotated"), body: "x" });

  const { headers, body, url } = await first("/rotated");
  const verify = (key) =>
    new Receiver({ currentSigningKey: key, nextSigningKey: key }).verify({
      signature: headers["upstash-signature"],
      body,
      url,
    });
  assert.equal(await verify(after.current), true);
  await assert.rejects(verify(before.current));
});

check("a rotation that names the key to retire can be repeated", async () => {
  const before = (await api("GET", "/v2/keys")).json;
  const rotate = async () => (await api("POST", "/v2/keys/rotate", { body: { retire: before.current } })).json;
  const after = await rotate();
  assert.equal(after.current, before.next);
  assert.deepEqual(await rotate(), after);
});

await run(() => receiver.close());
