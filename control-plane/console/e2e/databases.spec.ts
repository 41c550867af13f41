// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from "node:crypto";
import { api, expect, expectAccessible, HTML, open, OPERATOR_TOKEN, screenshots, test } from "./fixtures";

const asOperator = (method: string, path: string, body?: unknown) => api(method, path, body, OPERATOR_TOKEN);
const search = (text: string) => asOperator("GET", `/redis/databases?search=${text}`);

/** Runs a task for each item, a few at a time. */
async function forEach<T>(items: T[], task: (item: T) => Promise<unknown>) {
  const queue = items.values();
  const work = async () => {
    for (const item of queue) {
      await task(item);
    }
  };
  await Promise.all(Array.from({ length: 32 }, work));
}

function createMany(prefix: string, count: number) {
  const names = Array.from({ length: count }, (_, i) => `${prefix}-${String(i).padStart(5, "0")}`);
  return forEach(names, (name) => asOperator("POST", "/redis/database", { name, primary_region: "us-east" }));
}

let prefix: string;

test.beforeEach(() => {
  prefix = `list-${randomUUID().slice(0, 8)}`;
});

test.afterEach(async () => {
  await forEach(await search(prefix), ({ database_id }: { database_id: string }) =>
    asOperator("DELETE", `/redis/database/${database_id}`),
  );
});

test("the list is searched, and is accessible in both themes", async ({ page }) => {
  await createMany(prefix, 2);
  await open(page, "/databases", OPERATOR_TOKEN);
  await page.getByRole("searchbox").fill(`${prefix}-00001`);
  await expect(page.getByRole("rowheader")).toHaveText([new RegExp(`${prefix}-00001`)]);
  await screenshots(page, "databases-search");
  await page.emulateMedia({ colorScheme: "dark" });
  await expectAccessible(page);
});

test("the server searches and pages the list, which wakes no database @long", async ({ page }) => {
  const settings = { name: `${prefix} ${HTML}`, primary_region: "us-east", read_regions: ["eu-west"] };
  const sleeper = await api("POST", "/redis/database", { ...settings, limits: { sleep_after_millis: 1000 } });
  const path = `/redis/database/${sleeper.database_id}`;
  // A database of less than 4 KiB never sleeps.
  await api("POST", `${path}/rest`, ["SET", "filler", "x".repeat(8192)]);
  await createMany(prefix, 25);
  await expect.poll(async () => (await api("GET", path)).asleep).toBe(true);

  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  await open(page, "/databases", OPERATOR_TOKEN);
  await page.getByRole("searchbox").fill(prefix.toUpperCase());
  await expect(page.getByText("1–25 of 26", { exact: true })).toBeVisible();
  const row = page.getByRole("row").filter({ hasText: HTML });
  await expect(row).toContainText(/Asleep.*us-east.*eu-west.*\d KiB.*Pay as you go.*demo/);
  await screenshots(page, "databases");
  await page.getByRole("button", { name: "Next page" }).click();
  await expect(page.getByRole("rowheader")).toHaveCount(1);
  await page.reload();
  await expect(page.getByText("26–26 of 26")).toBeVisible();
  await page.getByRole("button", { name: "First page" }).click();
  await row.getByRole("button", { name: "Show only the databases of demo" }).click();
  await expect(page.getByText("1–1 of 1", { exact: true })).toBeVisible();
  await page.getByRole("searchbox").fill(`${prefix}&none`);
  await expect(page.getByText("No database matches")).toBeVisible();

  expect(
    requests.filter((url) => url.includes("/v2/") && !/\/account$|\/survival\?|\/databases\?.*limit=25/.test(url)),
  ).toEqual([]);
  expect((await api("GET", path)).asleep).toBe(true);
});

test("an owner without databases is invited, and a retry after a lost answer creates no second one @long", async ({
  page,
}) => {
  const { team_id } = await api("POST", "/team", { team_name: prefix });
  try {
    await open(page, "/databases", (await api("POST", "/api-key", { name: prefix, team_id })).api_key);
    await expect(page.getByText("No databases yet")).toBeVisible();
    await page.getByRole("button", { name: "Create your first database" }).click();
    await page.getByRole("textbox", { name: "Name" }).fill(prefix);
    await page.getByRole("radio", { name: "eu-west" }).check();
    await page.getByRole("checkbox", { name: "us-east" }).check();
    await page.getByLabel("Plan").selectOption("free");
    await expect(page.getByRole("definition").filter({ hasText: "256 MiB" })).toBeVisible();
    await page.getByRole("checkbox", { name: "Eviction" }).check();
    await screenshots(page, "databases-create");

    await page.route("**/redis/database", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await expect(page.getByRole("alert")).toContainText("may have been created");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await expect(page.getByRole("group", { name: "Standard token" })).toBeVisible();
    expect(await search(prefix)).toMatchObject([
      { home_region: "eu-west", read_regions: ["us-east"], plan: "free", eviction_policy: "allkeys-lru" },
    ]);
  } finally {
    for (const { database_id } of await search(prefix)) {
      await asOperator("DELETE", `/redis/database/${database_id}`);
    }
    await api("DELETE", `/team/${team_id}`);
  }
});

test("an operator creates a database for an account, and an error keeps the input @long", async ({ page }) => {
  await open(page, "/databases", OPERATOR_TOKEN);
  await page.getByRole("button", { name: "Create database" }).click();
  await page.getByRole("textbox", { name: "Name" }).fill(prefix);
  await page.getByRole("textbox", { name: "Owner" }).fill("nobody");
  await page.getByRole("button", { name: "Create", exact: true }).click();
  await expect(page.getByRole("alert")).toContainText(/account/i);
  await page.getByRole("textbox", { name: "Owner" }).fill("demo");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { name: prefix })).toBeVisible();
  expect(await search(prefix)).toMatchObject([{ customer_id: "demo" }]);
});

test("10,000 databases are paged and searched without loading them @long", async ({ page }) => {
  test.setTimeout(900_000);
  const started = Date.now();
  await createMany(prefix, 10_000);
  const created = Date.now();
  const sizes: Promise<number>[] = [];
  page.on("response", (response) => {
    if (response.url().includes("/redis/databases")) {
      sizes.push(response.json().then((list) => list.length, Number));
    }
  });
  await open(page, "/databases", OPERATOR_TOKEN);
  await expect(page.getByRole("rowheader")).toHaveCount(25);
  const listed = Date.now();
  await page.getByRole("searchbox").fill(prefix);
  await expect(page.getByText("1–25 of 10,000", { exact: true })).toBeVisible();
  await page.getByRole("button", { name: "Last page" }).click();
  await expect(page.getByText("9,976–10,000 of 10,000")).toBeVisible();
  const paged = Date.now();
  await page.getByRole("searchbox").fill(`${prefix}-07777`);
  await expect(page.getByRole("rowheader")).toHaveText([/-07777/]);
  console.log(`created in ${created - started} ms, first page ${listed - created} ms, search ${Date.now() - paged} ms`);
  expect((await Promise.all(sizes)).filter((size) => size > 25)).toEqual([]);
});
