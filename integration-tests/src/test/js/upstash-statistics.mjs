// SPDX-License-Identifier: Apache-2.0
// Upstash's CLI and MCP server, unchanged, read the statistics of a database that has run twelve commands on three keys.
import assert from "node:assert/strict";
import { check, run, setting } from "./checks.mjs";
import { cli, startMcp } from "./upstash-tools.mjs";

const id = setting("DATABASE_ID");

check("the CLI prints the statistics", () => {
  const statistics = cli(`redis stats --db-id ${id}`);
  assert.equal(statistics.total_monthly_requests, 12);
  assert.equal(statistics.keyspace.at(-1).y, 3);
});

check("the MCP server finds data in every series that it offers, and can parse the times", async () => {
  const mcp = await startMcp();
  try {
    for (const [type, period] of [
      ["throughput", "1h"],
      ["read_latency_mean", "3h"],
      ["write_latency_mean", "1d"],
      ["keyspace", "3d"],
      ["diskusage", "7d"],
    ]) {
      const answer = JSON.parse(await mcp.call("get_statistics", { id, period, stat_type: type }));
      const [millis] = answer.sampled_stats.data.data.at(-1);
      assert.ok(Math.abs(Date.now() - millis) < 2 * 3_600_000, `${type} ends at ${millis}`);
      assert.equal(answer.usage_last_5_days.days.length, 5);
    }
  } finally {
    await mcp.close();
  }
});

await run(() => {});
