// SPDX-License-Identifier: Apache-2.0
// Checks the transports of the queue's API: HTTP/2, pipelining with commands, and clients that disconnect.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { createConnection } from "node:net";
import { text } from "node:stream/consumers";
import { api, check, run, setting, startReceiver } from "./qstash-support.mjs";

const receiver = await startReceiver();
const session = connect(setting("QSTASH_URL"));
const authorization = `Bearer ${setting("QSTASH_TOKEN")}`;

async function overHttp2(method, path, headers = {}, body = undefined) {
  const stream = session.request({ ":method": method, ":path": path, authorization, ...headers }, { endStream: false });
  const [[head], content] = await Promise.all([once(stream.end(body), "response"), text(stream)]);
  return { status: head[":status"], json: JSON.parse(content) };
}

check("HTTP/2 keeps the target, and adds no header to a message", async () => {
  const url = receiver.url("/h2//x?y=%2F");
  const headers = { "upstash-header-forward": "true", "x-own": "1" };
  assert.equal((await overHttp2("POST", `/v2/publish/${url}`, headers, "Hello")).status, 200);
  const [delivery] = await receiver.waitFor("/h2//x");
  assert.equal(delivery.url, url);
  assert.equal(delivery.body, "Hello");
  assert.deepEqual(
    Object.keys(delivery.headers).filter((name) => name.startsWith("x-") || name === "authorization"),
    ["x-own"],
  );
});

check("HTTP/2 streams run concurrently, and an error ends only its own", async () => {
  const path = `/v2/publish/${receiver.url("/many")}`;
  const [refused, missing, deleted, ...published] = await Promise.all([
    overHttp2("POST", path, { authorization: "Bearer wrong" }, "x"),
    overHttp2("GET", "/v2/nothing"),
    overHttp2("DELETE", "/v2/dlq", {}, '{"dlqIds":[]}'),
    ...Array.from({ length: 90 }, (_, i) => overHttp2("POST", path, {}, `${i}`.padEnd(i === 0 ? 300_000 : 10))),
  ]);
  assert.deepEqual([refused.status, missing.status, deleted.status], [401, 404, 200]);
  assert.equal(new Set(published.map(({ json }) => json.messageId)).size, 90);
  await receiver.waitFor("/many", 90);
});

check("commands and queue requests can be pipelined on one connection", async () => {
  const { hostname, port } = new URL(setting("QSTASH_URL"));
  const plain = JSON.parse(atob(setting("QSTASH_TOKEN"))).Password;
  const request = (line, more = "") => `${line} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${plain}\r\n${more}\r\n`;
  const socket = createConnection(port, hostname);
  socket.write(
    request("GET /set/a/1") +
      request(`POST /v2/publish/${receiver.url("/pipelined")}`) +
      request("POST /v2/workflows/hooks/default/wfr_1/event") +
      request("GET /incr/a") +
      request("GET /v2/dlq", "Connection: close\r\n"),
  );
  assert.match(await text(socket), /"result":"OK".*"messageId".*webhook not found.*"result":2.*"messages":\[\]/s);
});

check("an odd webhook path gets the same answer whether or not the database exists", async () => {
  const { UserID } = JSON.parse(atob(setting("QSTASH_TOKEN")));
  for (const odd of ["%zz", "%00", "%ff", "x".repeat(5_000)]) {
    for (const id of [UserID, "nobody"]) {
      const answer = await overHttp2("POST", `/v2/workflows/hooks/${id}/${odd}/${odd}`, {}, "data");
      assert.deepEqual(answer, { status: 404, json: { error: "webhook not found" } });
    }
  }
});

check("requests that are cancelled leave no handler behind", async () => {
  // More than a database may run at once.
  for (let round = 0; round < 50; round++) {
    const other = connect(setting("QSTASH_URL"));
    const streams = Array.from({ length: 90 }, () => other.request({ ":path": "/v2/dlq", authorization }));
    streams.forEach((stream) => stream.on("error", () => {}));
    await new Promise((resolve) => other.on("connect", () => other.ping(resolve)));
    other.destroy();
  }
  assert.equal((await api("GET", "/v2/dlq")).status, 200);
});

await run(() => {
  session.close();
  receiver.close();
});
