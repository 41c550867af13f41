// SPDX-License-Identifier: Apache-2.0
import type { Page } from "@playwright/test";
import { copy } from "./clients";
import { api, expect, HTML, open, OPERATOR_TOKEN, screenshots, test } from "./fixtures";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

/** Saves the form that has edits, and returns the request's body. */
async function save(page: Page) {
  const request = page.waitForRequest((each) => each.method() === "PATCH");
  await button(page, "Save").click();
  await expect(button(page, "Discard")).toBeHidden();
  return (await request).postDataJSON();
}

async function confirm(page: Page, name: string) {
  await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  await expect(page.getByRole("dialog")).toBeHidden();
}

test("general settings send only what has changed, and compare before they write @long", async ({ page, database }) => {
  const path = `/redis/database/${database.id}`;
  await open(page, `/databases/${database.id}/settings`);
  await page.getByRole("combobox", { name: "Plan" }).selectOption("free");
  await screenshots(page, "settings-general");
  expect(await save(page)).toEqual({ plan: "free" });

  const memory = page.getByLabel("Memory (MiB)");
  await memory.fill("512");
  await button(page, "Save").click();
  await expect(page.getByRole("alert")).toContainText("choose another plan");
  await expect(memory).toHaveValue("512");
  await memory.fill("1.5");
  expect(await save(page)).toEqual({ limits: { memory_bytes: 1_572_864 } });

  await page.getByLabel("When memory is full").selectOption("volatile-ttl");
  expect(await save(page)).toEqual({ eviction_policy: "volatile-ttl" });
  const suggestion = page.getByText("choose Region for both defaults");
  await expect(page.getByLabel("REST requests")).toHaveValue("region");
  await expect(suggestion).toBeHidden();
  await page.getByLabel("REST requests").selectOption("Eventual");
  expect(await save(page)).toEqual({ consistency: { rest: "eventual" } });
  await expect(suggestion).toBeVisible();
  await page.getByLabel("REST requests").selectOption("Bounded");
  await page.getByLabel("Bound for REST requests").fill("250");
  expect(await save(page)).toEqual({ consistency: { rest: "bounded=250" } });

  await page.getByLabel("Monthly budget").fill("20");
  await api("PATCH", path, { budget: 30 });
  await button(page, "Save").click();
  await expect(page.getByRole("alert")).toContainText("Someone else has changed this to “30”");
  expect(await save(page)).toEqual({ budget: 20 });

  await page.getByRole("textbox", { name: "Name" }).fill(database.name + HTML);
  await save(page);
  await expect(page.getByRole("heading", { level: 1 })).toHaveText(database.name + HTML);
  await button(page, "Reset to the plan").click();
  await confirm(page, "Reset");
  await expect(memory).toHaveValue("256");
  expect(await api("GET", path)).toMatchObject({ plan: "free", budget: 20, consistency: { rest: "bounded=250" } });
});

test("a change of regions is shown until it is complete @long", async ({ page, database }) => {
  await database.run("SET", "a", "1");
  await open(page, `/databases/${database.id}/settings/regions`);
  await page.getByRole("checkbox", { name: "eu-west" }).check();
  await screenshots(page, "settings-regions");
  expect(await save(page)).toEqual({ read_regions: ["eu-west"] });
  await expect(page.getByText("A change of regions is pending")).toBeVisible();
  await expect(page.getByText("A change of regions is pending")).toBeHidden({ timeout: 90_000 });
  expect(await api("GET", `/redis/database/${database.id}`)).toMatchObject({
    read_regions: ["eu-west"],
    modifying_state: "",
  });
  expect(await database.run("GET", "a")).toBe("1");
});

test("an allow-list is validated, applies to the console, and can be lifted there @long", async ({
  page,
  database,
}) => {
  await open(page, `/databases/${database.id}/settings/access`);
  const list = page.getByLabel("Allowed addresses");
  await list.fill("192.0.2.7\nexample.com");
  await expect(page.getByText("“example.com” is not an IP address")).toBeVisible();
  await screenshots(page, "settings-access");
  await list.fill("192.0.2.7, 2001:db8::/32\n");
  expect(await save(page)).toEqual({ allowed_ips: ["192.0.2.7", "2001:db8::/32"] });
  await page.getByRole("link", { name: "Users" }).click();
  await expect(page.getByRole("alert")).toContainText("allow-list");
  await page.goBack();
  await list.fill("");
  expect(await save(page)).toEqual({ allowed_ips: [] });
  await page.getByLabel("Require signatures").check();
  expect(await save(page)).toEqual({ requires_signature: true });
});

test("a user gets a working token, and is edited and deleted @long", async ({ page, database }) => {
  const run = async (token: string, ...command: string[]) => {
    const headers = { Authorization: `Bearer ${token}` };
    return (await fetch(database.record.rest_url, { method: "POST", headers, body: JSON.stringify(command) })).text();
  };
  await open(page, `/databases/${database.id}/settings/users`);
  await button(page, "Create user").click();
  await page.getByRole("textbox", { name: "Name" }).fill("default");
  await button(page, "Create").click();
  await expect(page.getByRole("alert")).toContainText("A user with this name exists");
  await page.getByRole("textbox", { name: "Name" }).fill("<b>café");
  await page.getByLabel("Key prefix").fill("é[1]:");
  await button(page, "Create").click();
  const token = await copy(page, "REST token");
  await confirm(page, "I have saved them");
  expect(await run(token, "SET", "é[1]:a", "1")).toContain("OK");
  expect(await run(token, "SET", "é1:a", "1")).toContain("NOPERM");
  await page.reload();
  await expect(page.getByRole("rowheader")).toHaveCount(4);
  await screenshots(page, "settings-users");

  await button(page, "Edit <b>café").click();
  const rules = page.getByRole("textbox", { name: "Rules" });
  const narrowed = `${await rules.inputValue()} -set`;
  await rules.fill("+nonsense");
  await button(page, "Save").click();
  await expect(page.getByRole("alert")).toContainText("Unknown command");
  await rules.fill(narrowed);
  await database.run("ACL", "SETUSER", "<b>café", "~other", "consistency=session");
  await button(page, "Save").click();
  await expect(page.getByRole("alert")).toContainText("~other");
  await confirm(page, "Save");
  await expect(page.getByRole("row", { name: "café" })).toContainText("-set");
  await expect(page.getByRole("row", { name: "café" })).not.toContainText("consistency");
  expect(await run(token, "GET", "é[1]:a")).toContain('"1"');
  expect(await run(token, "SET", "é[1]:a", "2")).toContain("NOPERM");
  expect(await run(token, "GET", "other")).toContain("NOPERM");

  await button(page, "Replace the credentials of <b>café").click();
  await button(page, "Replace").click();
  const replaced = await copy(page, "REST token");
  await confirm(page, "I have saved them");
  expect(await run(token, "GET", "é[1]:a")).toContain("WRONGPASS");
  expect(await run(replaced, "GET", "é[1]:a")).toContain('"1"');
  await button(page, "Delete <b>café").click();
  await confirm(page, "Delete");
  await expect(page.getByRole("rowheader")).toHaveCount(3);
  expect(await run(replaced, "PING")).toContain("WRONGPASS");
});

test("a backup is created, restored and deleted @long", async ({ page, database }) => {
  await database.run("SET", "a", "before");
  await open(page, `/databases/${database.id}/settings/backups`);
  await button(page, "Create backup").click();
  await page.getByRole("textbox", { name: "Name" }).fill("release");
  await confirm(page, "Create");
  await expect(page.getByRole("row", { name: "release" })).toContainText("Completed");
  await database.run("SET", "a", "after");
  await button(page, "Restore release").click();
  await page.getByLabel("to confirm").fill(database.name);
  await confirm(page, "Restore");
  await expect(page.getByText("The last restore, of release, has completed.")).toBeVisible();
  expect(await database.run("GET", "a")).toBe("before");
  await button(page, "Turn on").click();
  await expect(button(page, "Turn off")).toBeVisible();
  await page.reload();
  await expect(page.getByRole("row", { name: "Daily" })).toBeVisible();
  await screenshots(page, "settings-backups");
  await button(page, "Delete release").click();
  await confirm(page, "Delete");
  await expect(page.getByRole("row", { name: "release" })).toBeHidden();
});

test("a deletion needs the name, and is repeated if its answer is lost", async ({ page, database }) => {
  await open(page, `/databases/${database.id}/settings/delete`);
  await button(page, "Delete database").click();
  await page.getByLabel("to confirm").fill(database.name.slice(1));
  await expect(button(page, "Delete")).toBeDisabled();
  await page.getByLabel("to confirm").fill(database.name);
  await page.route(`**/database/${database.id}`, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await confirm(page, "Delete");
  await button(page, "Repeat the deletion").click();
  await expect(page.getByText("Confirmed the deletion")).toBeVisible();
  expect(await api("GET", `/redis/databases?search=${database.id}`)).toEqual([]);
});

test("read-only keys and configured databases show values without controls @long", async ({ page, database }) => {
  const controls = page.getByRole("main").locator("input, select, textarea, button");
  const key = await api("POST", "/api-key", { name: database.name, read_only: true });
  try {
    await open(page, `/databases/${database.id}/settings`, key.api_key);
    await expect(page.getByText("Your key can only view settings")).toBeVisible();
    const sections = {
      General: "1 GiB",
      Regions: "Shared",
      Access: "Optional",
      Users: "hidden",
      Backups: "No backups",
    };
    for (const [name, text] of Object.entries(sections)) {
      await page.getByRole("link", { name }).click();
      await expect(page.getByText(text)).toBeVisible();
      await expect(controls).toHaveCount(0);
    }
    await expect(page.getByRole("link", { name: "Delete" })).toBeHidden();
  } finally {
    await api("DELETE", `/api-key/${key.api_key_id}`);
  }

  const [configured] = await api("GET", "/redis/databases?limit=1", undefined, OPERATOR_TOKEN);
  await open(page, `/databases/${configured.database_id}/settings`, OPERATOR_TOKEN);
  await expect(page.getByText("configuration files define this database")).toBeVisible();
  await expect(controls).toHaveCount(0);
});
