// SPDX-License-Identifier: Apache-2.0
// The demo that the browser tests run against. Specs run in other processes than the set-up, so they reach it through
// two files: DEMO_INPUT is a named pipe to its standard input, and DEMO_OUTPUT receives its output.
import { execFileSync, spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const LAUNCHER = fileURLToPath(new URL("../../../server/target/meridian/bin/meridian", import.meta.url));
const OPTIONS = ["--resp-port=0", "--rest-port=0"];
/**
 * The long tests need the heap, and the C2 compiler: without it, deriving the SCRAM keys of 10,000 databases takes five
 * times as long. In the short suite, C2 would only take processor time from the browser.
 */
const JAVA_OPTIONS = process.argv.includes("--grep-invert") ? "-Xmx6g -XX:TieredStopAtLevel=1" : "-Xmx6g";
const TIMEOUT_MILLIS = 180_000;
const STOP_MILLIS = 60_000;

export interface DemoNode {
  name: string;
  region: string;
  /** The origin of its console port, which stays the same when the node restarts. */
  consoleUrl: string;
}

/** False if CONSOLE_URL names a demo whose input and output are out of reach. */
export const canKillNodes = Boolean(process.env.DEMO_INPUT) || !process.env.CONSOLE_URL;

function fileNamedBy(variable: "DEMO_INPUT" | "DEMO_OUTPUT") {
  const file = process.env[variable];
  if (!file) {
    throw new Error(`this test needs a demo of its own: unset CONSOLE_URL, or set ${variable}`);
  }
  return file;
}

const output = () => readFileSync(fileNamedBy("DEMO_OUTPUT"), "utf8");

/** Waits for a match in the output after an offset. */
async function awaitOutput(pattern: RegExp, offset: number, isRunning = () => true) {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  for (;;) {
    const text = output().slice(offset);
    const match = pattern.exec(text);
    if (match) {
      return match;
    }
    if (!isRunning() || Date.now() > deadline) {
      throw new Error(`the demo did not print ${pattern}, but:\n${text}`);
    }
    await pause(50);
  }
}

/** Sends a line to the demo, and fails unless its answer is the expected one. */
async function send(line: string, expected: RegExp) {
  const offset = output().length;
  await appendFile(fileNamedBy("DEMO_INPUT"), `${line}\n`);
  const [answer] = await awaitOutput(/^(Killed|Started|Cannot|Type) .*\n/m, offset);
  if (!expected.test(answer)) {
    throw new Error(answer);
  }
}

/** All nodes, whether running or not. The first one serves CONSOLE_URL. */
export function demoNodes(): DemoNode[] {
  return [...output().matchAll(/ {2}((\S+)-\d+) (http:\/\/127\.0\.0\.1:\d+)/g)].map(([, name, region, consoleUrl]) => ({
    name,
    region,
    consoleUrl,
  }));
}

/** Cuts a node off as if it had lost power. Put `@disruptive` in the test's title, and start the node again after it. */
export const killNode = (name: string) => send(`kill ${name}`, /^Killed /);

/** Starts a node unless it is running. It may still have to catch up afterwards. */
export const startNode = (name: string) => send(`start ${name}`, /^Started |already running/);

/** Playwright's global set-up: starts the built distribution's demo unless CONSOLE_URL is set. Returns the teardown. */
export default async function setUp() {
  return process.env.CONSOLE_URL ? undefined : startDemo("demo", ["--regions=us-east,eu-west", "--wan=none"]);
}

/** Starts a demo in `target/NAME`. This process's tests use it until the returned function stops it. */
export async function startDemo(name: string, options: string[]) {
  const folder = fileURLToPath(new URL(`../target/${name}`, import.meta.url));
  const { CONSOLE_URL = "", DEMO_INPUT = "", DEMO_OUTPUT = "" } = process.env;
  if (!existsSync(LAUNCHER)) {
    throw new Error("there is no distribution to test: run build/dev build, or set CONSOLE_URL");
  }
  const data = join(folder, "data");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(data, { recursive: true });
  process.env.DEMO_INPUT = join(folder, "input");
  process.env.DEMO_OUTPUT = join(folder, "output.log");
  execFileSync("mkfifo", [process.env.DEMO_INPUT]);
  // Also open for writing, so that the demo sees no end of input between two lines.
  const input = openSync(process.env.DEMO_INPUT, "r+");
  const log = openSync(process.env.DEMO_OUTPUT, "a");
  const demo = spawn(LAUNCHER, ["demo", ...OPTIONS, ...options, `--data=${data}`], {
    stdio: [input, log, log],
    env: {
      ...process.env,
      MERIDIAN_HOME: "",
      MERIDIAN_JAVA_OPTS: `${JAVA_OPTIONS} ${process.env.MERIDIAN_JAVA_OPTS ?? ""}`,
    },
  });
  const exited = new Promise((resolve) => demo.once("exit", resolve));
  process.once("exit", () => demo.kill("SIGKILL"));

  async function stop() {
    Object.assign(process.env, { CONSOLE_URL, DEMO_INPUT, DEMO_OUTPUT });
    demo.kill();
    const timer = setTimeout(() => demo.kill("SIGKILL"), STOP_MILLIS);
    await exited;
    clearTimeout(timer);
    closeSync(input);
    closeSync(log);
    // The nodes' folders are large. The log and the configurations stay.
    for (const entry of readdirSync(data, { withFileTypes: true }).filter((each) => each.isDirectory())) {
      rmSync(join(data, entry.name), { recursive: true });
    }
  }

  try {
    const isRunning = () => demo.exitCode === null && demo.signalCode === null;
    const [last, url] = await awaitOutput(
      /(http:\S+)\/console\/#token=|This build has no web console.*\n.*/,
      0,
      isRunning,
    );
    if (!url) {
      throw new Error(last);
    }
    process.env.CONSOLE_URL = url;
  } catch (failure) {
    await stop();
    throw failure;
  }
  return stop;
}
