// SPDX-License-Identifier: Apache-2.0
// Upstash's MCP server, unchanged, against the management API.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { once } from "node:events";
import { check, run, setting } from "./checks.mjs";
import { cli, node, startMcp } from "./upstash-tools.mjs";

let mcp;
let id;

check("the wrapper refuses another origin", async () => {
  const other = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(other, "listening");
  try {
    const script = `fetch("http://127.0.0.1:${other.address().port}/", { signal: AbortSignal.timeout(5000) })`;
    assert.throws(() => node(["-e", script]), /is not part of the Meridian cluster/);
  } finally {
    other.close();
  }
});

check("it creates and lists a database", async () => {
  mcp = await startMcp();
  id = JSON.parse(await mcp.call("create_new", { name: "FromMcp", primary_region: "us-east-1" })).database_id;
  assert.match(await mcp.call("list_databases"), /FromMcp/);
  assert.equal(JSON.parse(await mcp.call("get_details", { database_id: id })).primary_region, "us-east-1");
});

check("the CLI sees the same database", () => {
  assert.equal(cli(`redis get --db-id ${id}`).database_name, "FromMcp");
});

check("it runs commands, also after a reset of the password", async () => {
  const commands = [
    ["SET", "city", "Lisbon"],
    ["GET", "city"],
  ];
  assert.match(await mcp.call("run_redis_commands", { database_id: id, commands }), /Lisbon/);
  await mcp.call("reset_password", { id });
  assert.match(await mcp.call("run_redis_commands", { database_id: id, commands: [["GET", "city"]] }), /Lisbon/);
});

check("it changes the read regions", async () => {
  await mcp.call("update_regions", { id, read_regions: ["us-west-2"] });
  assert.deepEqual(JSON.parse(await mcp.call("get_details", { database_id: id })).read_regions, ["us-west-2"]);
});

check("with a read-only key it hides the tools that write, and cannot write", async () => {
  const reader = await startMcp(setting("READ_ONLY_KEY"));
  try {
    assert.ok((await mcp.tools()).includes("redis_database_delete"));
    assert.ok(!(await reader.tools()).includes("redis_database_delete"));
    assert.match(await reader.call("run_redis_commands", { database_id: id, commands: [["GET", "city"]] }), /Lisbon/);
    await assert.rejects(reader.call("run_redis_commands", { database_id: id, commands: [["DEL", "city"]] }), /NOPERM/);
  } finally {
    await reader.close();
  }
});

check("it deletes the database", async () => {
  await mcp.call("delete", { database_id: id });
  await assert.rejects(mcp.call("get_details", { database_id: id }), /404/);
});

await run(() => mcp?.close());
