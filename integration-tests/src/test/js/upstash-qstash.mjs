// SPDX-License-Identifier: Apache-2.0
// Upstash's CLI and MCP server, unchanged, use the queue of an account's only database, whose home is also us-east-1.
import assert from "node:assert/strict";
import { check, run, setting } from "./checks.mjs";
import { cli, startMcp } from "./upstash-tools.mjs";

const id = setting("DATABASE_ID");
const destination = setting("RECEIVER_URL");
const region = "us";
const qstash = (command, options = "") => cli(`qstash ${command} --qstash-id ${id} ${options}`.trim());
let mcp;

check("the MCP server publishes, and reads logs, dead letters and schedules", async () => {
  mcp = await startMcp();
  assert.equal(JSON.parse(await mcp.callTool("qstash_get_user_token")).id, id);
  const published = await mcp.callTool("qstash_publish_message", { region, destination, body: "from MCP" });
  const [messageId] = /msg_\w+/.exec(published);
  assert.match(await mcp.callTool("qstash_logs_list", { region }), new RegExp(messageId));
  assert.match(await mcp.callTool("qstash_logs_get", { region, messageId }), /CREATED/);
  await mcp.callTool("qstash_schedules_manage", { region, operation: "create", destination, cron: "0 0 1 7 *" });
  const [scheduleId] = /scd_\w+/.exec(await mcp.callTool("qstash_schedules_list", { region }));
  for (const operation of ["pause", "resume", "delete"]) {
    await mcp.callTool("qstash_schedules_manage", { region, scheduleId, operation });
  }
  for (const tool of ["qstash_dlq_list", "workflow_logs_list", "workflow_dlq_list"]) {
    assert.match(await mcp.callTool(tool, { region }), /\b0\b/);
  }
  await assert.rejects(mcp.callTool("workflow_dlq_manage", { region, dlqId: "1-1", action: "delete" }), /404.*1-1/);
  await mcp.close();
});

check("with a read-only key the MCP server reads the queue", async () => {
  mcp = await startMcp(setting("READ_ONLY_KEY"));
  assert.match(await mcp.callTool("qstash_logs_list", { region }), /msg_/);
  assert.ok(!(await mcp.tools()).includes("qstash_publish_message"));
});

check("the wrapper refuses a token that the cluster has not issued", async () => {
  // The wrapper gets a fetch that sends nothing, so that even a broken one could reach no host.
  const sent = [];
  globalThis.fetch = async (url) => Response.json(sent.push(url));
  process.env.MERIDIAN_API_URL = setting("API_URL");
  await import("../../../../bin/upstash-fetch.mjs");
  const request = fetch("https://qstash.upstash.io/v2/dlq", { headers: { authorization: "Bearer other" } });
  await assert.rejects(request, /is not part of the Meridian cluster/);
  assert.deepEqual(sent, []);
});

check("the CLI lists the queue, its statistics and the addresses", () => {
  assert.deepEqual(cli("qstash list"), [qstash("get")]);
  assert.equal(qstash("stats").total_monthly_messages, 1);
  assert.deepEqual(cli("qstash ipv4"), ["203.0.113.0/28"]);
});

check("the CLI changes the settings", () => {
  qstash("set-plan", "--plan tiny");
  qstash("update-budget", "--budget 30");
  qstash("enable-prodpack");
  const user = qstash("get");
  assert.deepEqual([user.max_requests_per_day, user.budget, user.prod_pack_enabled], [2, 30, true]);
  qstash("disable-prodpack");
  assert.throws(() => qstash("set-plan", "--plan qstash_fixed_1m"), /there is no plan/);
});

check("the CLI rotates the token", () => {
  const before = qstash("get");
  assert.equal(before.prod_pack_enabled, false);
  assert.notEqual(qstash("rotate-token").token, before.token);
});

check("the CLI moves the queue to a team", () => {
  const team = cli("team create --name jobs");
  qstash("move-to-team", `--target-team-id ${team.team_id}`);
  assert.deepEqual(cli("qstash list"), []);
});

await run(() => mcp?.close());
