// SPDX-License-Identifier: Apache-2.0
// Publishes to Meridian over HTTP. Argument: the token.
import { setTimeout as pause } from "node:timers/promises";
import { publish } from "./publishing.mjs";
import { answerCommands, send } from "./support.mjs";

const RETRY_MILLIS = 50;
const RETRYING_MILLIS_MAX = 60_000;

const authorization = `Bearer ${process.argv[2]}`;

/** The nodes' ports; requests go to the first. */
let ports = [];

async function call(method, path, headers = {}, body = undefined) {
  const text = await send(method, ports[0], path, { authorization, ...headers }, body);
  return text && JSON.parse(text);
}

/** Repeats a request until it succeeds, each time at the next node. */
async function retrying(request) {
  const deadline = Date.now() + RETRYING_MILLIS_MAX;
  for (;;) {
    const port = ports[0];
    try {
      return await request();
    } catch (error) {
      if (Date.now() > deadline) {
        throw error;
      }
      if (ports[0] === port) {
        ports.push(ports.shift());
      }
      await pause(RETRY_MILLIS);
    }
  }
}

function headersOf({ url, isRetried }, { number, due }) {
  return {
    "content-type": "text/plain",
    ...(due && { "upstash-not-before": (due / 1000).toFixed(3) }),
    ...(isRetried && { "upstash-deduplication-id": `${url.split("/").at(-1)}-${number}` }),
  };
}

function store(load, messages) {
  if (load.batch === 1) {
    return call("POST", `/v2/publish/${load.url}`, headersOf(load, messages[0]), messages[0].body);
  }
  const items = messages.map((each) => ({ destination: load.url, headers: headersOf(load, each), body: each.body }));
  return call("POST", "/v2/batch", { "content-type": "application/json" }, JSON.stringify(items));
}

await answerCommands({
  connect: (given) => void (ports = given),
  publish: (load) =>
    publish(load, (messages) => (load.isRetried ? retrying(() => store(load, messages)) : store(load, messages))),
  pause: () => call("POST", "/v2/meridian/pause"),
  resume: () => call("POST", "/v2/meridian/resume"),
  cancel: async () => (await call("DELETE", "/v2/messages")).cancelled,
  async unfinished() {
    const { backlog, active } = await retrying(() => call("GET", "/v2/meridian/overview"));
    return backlog + active;
  },
});
