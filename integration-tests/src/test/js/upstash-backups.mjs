// SPDX-License-Identifier: Apache-2.0
// Upstash's CLI and MCP server, unchanged, against the backup routes of the management API.
import assert from "node:assert/strict";
import { check, run, setting } from "./checks.mjs";
import { cli, startMcp } from "./upstash-tools.mjs";

const id = setting("DATABASE");
const database = cli(`redis get --db-id ${id}`);

async function command(path) {
  const response = await fetch(`${database.rest_url}/${path}`, {
    headers: { Authorization: `Bearer ${database.rest_token}` },
  });
  return (await response.json()).result;
}

check("the CLI creates, lists, restores and deletes a backup", async () => {
  await command("set/k/1");
  assert.equal(cli(`redis backup create --db-id ${id} --name FromCli`), "OK");
  const [backup] = cli(`redis backup list --db-id ${id}`);
  assert.equal(backup.name, "FromCli");
  await command("set/k/2");
  assert.equal(cli(`redis backup restore --db-id ${id} --backup-id ${backup.backup_id}`), "OK");
  assert.equal(await command("get/k"), "1");
  assert.equal(cli(`redis backup delete --db-id ${id} --backup-id ${backup.backup_id}`).deleted, true);
  assert.equal(cli(`redis backup disable-daily --db-id ${id}`), "OK");
});

check("the MCP server does the same, and enables daily backups", async () => {
  const mcp = await startMcp();
  try {
    await mcp.call("manage_backup", { database_id: id, operation: "create", backup_name: "FromMcp" });
    const [backup] = JSON.parse(await mcp.call("list_backups", { database_id: id }));
    await command("set/k/3");
    await mcp.call("manage_backup", { database_id: id, operation: "restore", backup_id: backup.backup_id });
    assert.equal(await command("get/k"), "1");
    await mcp.call("set_daily_backup", { database_id: id, enable: true });
    assert.equal(cli(`redis get --db-id ${id}`).daily_backup_enabled, true);
  } finally {
    await mcp.close();
  }
});

await run(() => {});
