// SPDX-License-Identifier: Apache-2.0
// Starts Upstash's CLI and MCP server, always under the fetch wrapper that Meridian ships.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { setting } from "./checks.mjs";

const WRAPPER = new URL("../../../../bin/upstash-fetch.mjs", import.meta.url);

/** Nothing is inherited, so that no saved login or .env file of this machine takes part. */
function options(key) {
  const home = setting("EMPTY_FOLDER");
  return {
    cwd: home,
    env: {
      HOME: home,
      NODE_OPTIONS: `--import=${WRAPPER.href}`,
      MERIDIAN_API_URL: setting("API_URL"),
      UPSTASH_EMAIL: setting("ACCOUNT"),
      UPSTASH_API_KEY: key,
    },
  };
}

function program(path) {
  return fileURLToPath(new URL(`node_modules/@upstash/${path}`, import.meta.url));
}

/** Runs Node.js under the wrapper, and returns its standard output; throws its standard error if it fails. */
export function node(args, key = setting("KEY")) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { ...options(key), encoding: "utf8" });
  if (status !== 0) {
    throw new Error(`exit ${status}: ${stderr}`);
  }
  return stdout;
}

/** Runs one command line of the CLI, and returns what it printed. */
export function cli(line, key = setting("KEY")) {
  return JSON.parse(node([program("cli/dist/cli.js"), ...line.split(" ")], key));
}

/** Starts the MCP server, and talks to it over standard input and output. */
export async function startMcp(key = setting("KEY")) {
  const server = spawn(process.execPath, [program("mcp-server/dist/index.js"), "--disable-telemetry"], options(key));
  const closed = once(server, "close");
  let log = "";
  server.stderr.on("data", (text) => (log += text));
  server.stdin.on("error", (error) => (log += error));
  const lines = createInterface({ input: server.stdout })[Symbol.asyncIterator]();
  const send = (message) => server.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
  let lastId = 0;

  async function request(method, params) {
    const id = ++lastId;
    send({ id, method, params });
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      const message = JSON.parse(line.value);
      if (message.id === id && message.error) {
        throw new Error(JSON.stringify(message.error));
      } else if (message.id === id) {
        return message.result;
      }
    }
    throw new Error(`the MCP server has exited: ${log}`);
  }

  async function textsOf(name, args) {
    const result = await request("tools/call", { name, arguments: args });
    if (result.isError) {
      throw new Error(result.content[0].text);
    }
    return result.content.map((part) => part.text);
  }

  await request("initialize", {
    protocolVersion: "2025-06-18",
    capabilities: {},
    clientInfo: { name: "meridian-test", version: "1" },
  });
  send({ method: "notifications/initialized" });
  return {
    tools: async () => (await request("tools/list", {})).tools.map((tool) => tool.name),
    /** Calls a tool below "redis_database_", and returns the first text of its result. */
    call: async (tool, args = {}) => (await textsOf(`redis_database_${tool}`, args))[0],
    /** Calls any tool, and returns all texts of its result. */
    callTool: async (name, args = {}) => (await textsOf(name, args)).join("\n"),
    async close() {
      server.kill();
      await closed;
    },
  };
}
