// SPDX-License-Identifier: Apache-2.0
// Socket.IO servers and BullMQ workers that each use another node, as behind a load balancer. PORTS, TOKEN.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { createAdapter, createShardedAdapter } from "@socket.io/redis-adapter";
import { Queue, QueueEvents, Worker } from "bullmq";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { Server } from "socket.io";
import { io as connect } from "socket.io-client";
import { check, run, setting } from "./checks.mjs";

const TIMEOUT_MILLIS = 20_000;
const JOBS = 30;
const password = setting("TOKEN");
const ports = setting("PORTS").split(",").map(Number);
const cleanUps = [];

/** Repeats assertions until they hold: a subscriber of another node is counted a moment later. */
async function eventually(assertions) {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  for (;;) {
    try {
      return await assertions();
    } catch (error) {
      if (Date.now() > deadline) {
        throw error;
      }
      await pause(50);
    }
  }
}

async function withIoredis(port) {
  const clients = [0, 1].map(() => new Redis({ host: "127.0.0.1", port, password }));
  cleanUps.push(() => clients.forEach((client) => client.disconnect()));
  return createAdapter(clients[0], clients[1], { requestsTimeout: TIMEOUT_MILLIS });
}

async function shardedWithNodeRedis(port) {
  const clients = [0, 1].map(() => createClient({ socket: { host: "127.0.0.1", port }, password }));
  await Promise.all(clients.map((client) => client.connect()));
  cleanUps.push(() => clients.forEach((client) => client.destroy()));
  return createShardedAdapter(clients[0], clients[1]);
}

/** A Socket.IO server that uses the node at this port, and one browser that is connected to it. */
async function startServer(adapterAt, port) {
  const http = createServer();
  const server = new Server(http, { adapter: await adapterAt(port) });
  server.on("port", (answer) => answer(port));
  await once(http.listen(0, "127.0.0.1"), "listening");
  const browser = connect(`http://127.0.0.1:${http.address().port}`, { transports: ["websocket"], forceNew: true });
  browser.on("port", (answer) => answer(port));
  cleanUps.push(() => browser.close());
  await once(browser, "connect");
  return { server, browser, port };
}

/** Each of these calls waits for as many answers as PUBSUB NUMSUB or SHARDNUMSUB counts servers. */
async function allServersAnswer(adapterAt) {
  const all = await Promise.all(ports.map((port) => startServer(adapterAt, port)));
  for (const { server, port } of all) {
    await eventually(async () => assert.equal(await server.of("/").adapter.serverCount(), ports.length));

    const sockets = await server.fetchSockets();
    assert.deepEqual(sockets.map((socket) => socket.id).sort(), all.map(({ browser }) => browser.id).sort());
    const otherPorts = ports.filter((other) => other !== port);
    assert.deepEqual((await server.serverSideEmitWithAck("port")).sort(), otherPorts.sort());
    assert.deepEqual((await server.timeout(TIMEOUT_MILLIS).emitWithAck("port")).sort(), [...ports].sort());
  }
}

check("Socket.IO's Redis adapter hears from all servers", () => allServersAnswer(withIoredis));

check("Socket.IO's sharded Redis adapter hears from all servers", () => allServersAnswer(shardedWithNodeRedis));

const at = (port) => ({ connection: { host: "127.0.0.1", port, password, maxRetriesPerRequest: null } });
const done = [];
const queues = ports.map((port) => new Queue("spread", at(port)));
const workers = ports.map((port) => new Worker("spread", async (job) => done.push(job.name), at(port)));
const events = new QueueEvents("spread", at(ports.at(-1)));

check("BullMQ does each job once, whichever node it was added at", async () => {
  await events.waitUntilReady();
  const names = Array.from({ length: JOBS }, (_, n) => `job ${n}`);
  const jobs = await Promise.all(names.map((name, n) => queues[n % queues.length].add(name, {})));
  await Promise.all(jobs.map((job) => job.waitUntilFinished(events, TIMEOUT_MILLIS)));
  assert.deepEqual([...done].sort(), names.sort());
});

check("BullMQ counts the workers of all nodes", async () => {
  await Promise.all(workers.map((worker) => worker.waitUntilReady()));
  for (const queue of queues) {
    await eventually(async () => assert.equal(await queue.getWorkersCount(), workers.length));
  }
  await workers.at(-1).close();
  await eventually(async () => assert.equal(await queues[0].getWorkersCount(), workers.length - 1));
});

await run(async () => {
  await Promise.all([...workers, ...queues, events].map((part) => part.close()));
  cleanUps.forEach((cleanUp) => cleanUp());
});
