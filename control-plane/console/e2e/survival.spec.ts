// SPDX-License-Identifier: Apache-2.0
import { canKillNodes, killNode, startDemo, startNode } from "./demo";
import { api, createDatabase, expect, open, OPERATOR_TOKEN, screenshots, test } from "./fixtures";

test("the list does not wait for the survival, and two regions cannot survive one", async ({ page, database }) => {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route("**/redis/survival?*", (route) => released.then(() => route.continue()));
  await open(page, "/databases");
  const row = page.getByRole("row").filter({ hasText: database.name });
  await expect(row).toBeVisible();
  release();
  await expect(row).toContainText("Survives a node");

  await page.getByRole("button", { name: "Create database" }).click();
  await expect(page.getByRole("radio", { name: "A node" })).toBeChecked();
  await expect(page.getByRole("radio", { name: "A region Needs 3 regions; the cluster has 2" })).toBeDisabled();
  await screenshots(page, "survival-refused");
});

test.describe("with three regions @long", () => {
  test.skip(!canKillNodes, "needs a demo of its own");
  let stop: (() => Promise<void>) | undefined;

  test.beforeAll(async () => {
    stop = await startDemo("survival-demo", ["--regions=us-east,eu-west,ap-south", "--nodes-per-region=1"]);
  });

  test.afterAll(() => stop?.());

  test("the settings change what a database survives, in both directions", async ({ page }) => {
    const { id } = await createDatabase();
    await open(page, `/databases/${id}/settings/regions`);
    for (const survive of ["region", "node"]) {
      await page.getByRole("radio", { name: `A ${survive}` }).check();
      await screenshots(page, `survival-settings-${survive}`);
      await page.getByRole("button", { name: "Save" }).click();
      await expect
        .poll(() => api("GET", `/redis/database/${id}`), { timeout: 60_000 })
        .toMatchObject({ survive, modifying_state: "" });
    }
  });

  test("a new database survives a region, and warns while one is lost", async ({ page }) => {
    await open(page, "/databases", OPERATOR_TOKEN);
    await page.getByRole("button", { name: "Create database" }).click();
    await page.getByRole("textbox", { name: "Name" }).fill("ledger");
    await page.getByRole("radio", { name: /A region Writes wait about \d+ ms for eu-west/ }).check();
    for (const name of ["eu-west", "ap-south"]) {
      await expect(page.getByRole("checkbox", { name, checked: true })).toBeDisabled();
    }
    await screenshots(page, "survival-create");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await expect(page.getByRole("heading", { name: "ledger" })).toBeVisible();
    await expect(page.getByText("Survives a region")).toBeVisible();

    await killNode("ap-south-1");
    await expect(page.getByText("but would not right now")).toBeVisible();
    await screenshots(page, "survival-warning");
    await open(page, "/databases", OPERATOR_TOKEN);
    const row = page.getByRole("row").filter({ hasText: "ledger" });
    await expect(row).toContainText("Survives no failure");

    await startNode("ap-south-1");
    await expect(row).toContainText("Survives a region");
    await screenshots(page, "survival-list");
    await open(page, "/cluster", OPERATOR_TOKEN);
    await expect(page.getByRole("navigation", { name: "Groups" })).toContainText("Survives a region");
    await screenshots(page, "survival-cluster");
  });
});
