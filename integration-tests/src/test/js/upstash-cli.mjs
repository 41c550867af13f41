// SPDX-License-Identifier: Apache-2.0
// Upstash's CLI, unchanged, against the management API.
import assert from "node:assert/strict";
import { check, run, setting } from "./checks.mjs";
import { cli } from "./upstash-tools.mjs";

let id;
let team;
const get = () => cli(`redis get --db-id ${id}`);

async function ping(database) {
  const response = await fetch(`${database.rest_url}/ping`, {
    headers: { Authorization: `Bearer ${database.rest_token}` },
  });
  await response.text();
  return response.status;
}

check("create gives a database that works", async () => {
  const created = cli("redis create --name FromCli --region us-east-1");
  id = created.database_id;
  assert.equal(created.primary_region, "us-east-1");
  assert.equal(await ping(created), 200);
});

check("list and get show it", () => {
  assert.ok(cli("redis list").some((database) => database.database_id === id));
  assert.ok(get().password);
  assert.equal(cli(`redis get --db-id ${id} --hide-credentials`).password, undefined);
});

check("each setting can be changed", () => {
  assert.equal(cli(`redis rename --db-id ${id} --name Renamed`).database_name, "Renamed");
  for (const command of [
    "enable-eviction",
    "enable-autoupgrade",
    "enable-tls",
    "update-budget --budget 50",
    "change-plan --plan free",
    "update-regions --read-regions eu-west-1",
  ]) {
    cli(`redis ${command} --db-id ${id}`);
  }
  const { eviction, auto_upgrade, tls, budget, type, read_regions } = get();
  assert.deepEqual([eviction, auto_upgrade, tls, budget, type, read_regions], [true, true, true, 50, "free", ["eu-west-1"]]);
  cli(`redis disable-eviction --db-id ${id}`);
  cli(`redis disable-autoupgrade --db-id ${id}`);
  const after = get();
  assert.deepEqual([after.eviction, after.auto_upgrade], [false, false]);
});

check("reset-password ends the old token", async () => {
  const before = get();
  const after = cli(`redis reset-password --db-id ${id}`);
  assert.deepEqual([await ping(before), await ping(after)], [401, 200]);
});

check("errors reach the user", () => {
  assert.throws(() => cli("redis create --name x --region mars-1"), /exit 1: .*there is no region 'mars-1'/);
  assert.throws(() => cli("redis get --db-id nothing"), /there is no such database/);
  assert.throws(() => cli("redis list", "wrong"), /the name or the API key is wrong/);
});

check("teams and their members", () => {
  team = cli("team create --name Platform").team_id;
  const member = `--team-id ${team} --member-email ${setting("OTHER_ACCOUNT")}`;
  assert.equal(cli(`team add-member ${member} --role dev`).member_role, "dev");
  assert.equal(cli(`team members --team-id ${team}`).length, 2);
  cli(`team remove-member ${member}`);
  assert.equal(cli(`team members --team-id ${team}`).length, 1);
  assert.ok(cli("team list").some((each) => each.team_name === "Platform"));
});

check("a database moves to a team, which can then not be deleted", () => {
  cli(`redis move-to-team --db-id ${id} --team-id ${team}`);
  assert.throws(get, /there is no such database/);
  assert.throws(() => cli(`team delete --team-id ${team}`), /the team has databases/);
});

check("delete removes a database, and an empty team", async () => {
  const doomed = cli("redis create --name Doomed --region us-east-1");
  assert.equal(cli(`redis delete --db-id ${doomed.database_id}`).deleted, true);
  assert.equal(await ping(doomed), 401);
  assert.equal(cli(`team delete --team-id ${cli("team create --name Empty").team_id}`).deleted, true);
});

await run(() => {});
