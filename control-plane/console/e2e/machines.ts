// SPDX-License-Identifier: Apache-2.0
// Clusters of real processes from `meridian init`, for the tests that the demo cannot serve.
import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { expect } from "@playwright/test";

export const DISTRIBUTION = fileURLToPath(new URL("../../../server/target/meridian", import.meta.url));
export const PORTS = { resp: 6379, peer: 7400, console: 8000, rest: 8080, kafka: 9092, admin: 9400 };

function isFree(port: number) {
  return new Promise<boolean>((resolve) => {
    const server = createServer().on("error", () => resolve(false));
    server.listen(port, () => server.close(() => resolve(true)));
  });
}

/** A `--port-offset` at which this many nodes find their ports free. They lie below the ephemeral ones. */
export async function freeOffset(nodes: number) {
  for (;;) {
    const offset = randomInt(4000, 10_000);
    const ports = Object.values(PORTS).flatMap((port) => Array.from({ length: nodes }, (_, i) => port + offset + i));
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) {
      return offset;
    }
  }
}

const running = new Set<ChildProcess>();
process.once("exit", () => running.forEach((child) => child.kill("SIGKILL")));

/** Runs a shell script. Its last command replaces the shell, so that a signal reaches it. */
export function start(script: string, options: SpawnOptions) {
  const env = {
    PATH: process.env.PATH,
    JAVA_HOME: process.env.JAVA_HOME,
    MERIDIAN_JAVA_OPTS: "-Xmx512m -XX:TieredStopAtLevel=1",
    ...options.env,
  };
  const child = spawn("bash", ["-ec", script.trim().replace(/^meridian .*$(?![^])/m, "exec $&")], {
    ...options,
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const text = { out: "", all: "" };
  child.stdout.on("data", (data) => Object.assign(text, { out: text.out + data, all: text.all + data }));
  child.stderr.on("data", (data) => (text.all += data));
  running.add(child);
  const closed = once(child, "close").finally(() => running.delete(child));
  return {
    text,
    /** Waits for a successful end, and returns the standard output. */
    async output() {
      expect((await closed)[0], text.all).toBe(0);
      return text.out;
    },
    async stop() {
      child.kill("SIGKILL");
      await closed;
    },
  };
}

/** Waits until a node's `/readyz` says something. */
export async function awaitReady(adminPort: number, log: { all: string }, expected = /^200/) {
  const state = () =>
    fetch(`http://127.0.0.1:${adminPort}/readyz`).then(
      async (response) => `${response.status} ${await response.text()}`,
      () => log.all,
    );
  await expect.poll(state, { timeout: 180_000 }).toMatch(expected);
}

/** Replaces the example of `sign-in` in a node's configuration. */
export function enableSignIn(file: string, settings: object) {
  writeFileSync(file, readFileSync(file, "utf8").replace(/# sign-in: .*/, `sign-in: ${JSON.stringify(settings)}`));
}
