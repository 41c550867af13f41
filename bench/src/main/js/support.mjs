// SPDX-License-Identifier: Apache-2.0
// What the scripts of "bench queue" share: their packages, their commands, and an HTTP client for loopback.
import { Agent, request } from "node:http";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

export const HOST = "127.0.0.1";

const REQUEST_TIMEOUT_MILLIS = 120_000;

/** Loads a package from those of the server's tests. */
export const load = createRequire(new URL("../../../../integration-tests/src/test/js/package.json", import.meta.url));

/** Runs each input line, a JSON array of a name and an argument, and answers with one line. Exits when the input closes. */
export async function answerCommands(commands) {
  // The benchmark may end while a command runs.
  process.stdin.on("end", () => process.exit());
  for await (const line of createInterface({ input: process.stdin })) {
    const [name, argument] = JSON.parse(line);
    try {
      process.stdout.write(`ok ${(await commands[name](argument)) ?? ""}\n`);
    } catch (error) {
      process.stdout.write(`${name} failed: ${error.message.replaceAll("\n", " ")}\n`);
    }
  }
}

// An idle connection is closed before a server would close it.
const agent = new Agent({ keepAlive: true, timeout: 4_000 });

/** Sends a request on a kept connection, and returns the body of a 2xx response. It takes less CPU time than fetch. */
export function send(method, port, path, headers = {}, body = undefined) {
  return new Promise((resolve, reject) => {
    const outgoing = request({ agent, host: HOST, port, method, path, headers, timeout: REQUEST_TIMEOUT_MILLIS });
    outgoing.on("error", reject).on("timeout", () => outgoing.destroy(new Error(`${method} ${path} timed out`)));
    outgoing.on("response", (response) => {
      let text = "";
      response.on("error", reject).on("data", (chunk) => (text += chunk));
      response.on("end", () =>
        response.statusCode < 300 ? resolve(text) : reject(new Error(`status ${response.statusCode}: ${text}`)),
      );
    });
    outgoing.end(body);
  });
}

/** Runs task(0) to task(count - 1), a number of them at once. */
export async function inParallel(concurrency, count, task) {
  let next = 0;
  const work = async () => {
    while (next < count) {
      await task(next++);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}
