// SPDX-License-Identifier: Apache-2.0
// Prints the EVAL commands that a real client sends, one on each line, with its arguments in hexadecimal.
// Arguments: "ratelimit", or "bullmq" with a local port and its password.
import { createRequire } from "node:module";

const load = createRequire(new URL("../../../../integration-tests/src/test/js/package.json", import.meta.url));

/** @param {unknown[]} args */
function print(args) {
  const buffers = args.map((arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(String(arg ?? ""))));
  console.log(buffers.map((buffer) => buffer.toString("hex")).join(","));
}

async function recordRatelimit() {
  const { Ratelimit } = load("@upstash/ratelimit");
  const redis = {
    evalsha: () => Promise.reject(new Error("NOSCRIPT")),
    /** @type {(script: string, keys: string[], args: unknown[]) => number[]} */
    eval: (script, keys, args) => {
      print(["eval", script, keys.length, ...keys, ...args]);
      return [0, 0];
    },
  };
  await new Ratelimit({ redis, limiter: Ratelimit.slidingWindow(1, "1 m") }).limit("user");
}

/**
 * Adds a job, takes it and completes it.
 *
 * @param {number} port
 * @param {string | undefined} password
 */
async function recordBullmq(port, password) {
  const { Queue, Worker } = load("bullmq");
  const { Redis } = load("ioredis");
  const connection = new Redis({ host: "127.0.0.1", port, password, maxRetriesPerRequest: null });
  const send = connection.sendCommand.bind(connection);
  /** @type {(command: {name: string, args: unknown[], promise: Promise<unknown>}, stream: unknown) => unknown} */
  connection.sendCommand = (command, stream) => {
    // Only when it writes the command does ioredis choose between EVAL and EVALSHA.
    const printEval = () => command.name === "eval" && print([command.name, ...command.args]);
    command.promise.then(printEval, () => {});
    return send(command, stream);
  };
  await new Queue("mail", { connection }).add("send", { text: "x".repeat(100) }, { removeOnComplete: true });
  // A replayed worker keeps its job from one measurement to the next.
  const worker = new Worker("mail", null, { connection, lockDuration: 86_400_000 });
  const job = await worker.getNextJob("token", { block: false });
  await job.moveToCompleted("sent", "token", true);
}

const [client, port, password] = process.argv.slice(2);
await (client === "bullmq" ? recordBullmq(Number(port), password) : recordRatelimit());
process.stdout.write("", () => process.exit());
