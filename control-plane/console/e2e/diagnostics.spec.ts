// SPDX-License-Identifier: Apache-2.0
import { once } from "node:events";
import { connect } from "node:net";
import { demoNodes } from "./demo";
import { api, API_KEY, createDatabase, expect, HTML, open, screenshots, setVisibility, test as base } from "./fixtures";

type Database = Awaited<ReturnType<typeof createDatabase>>;

/** The database's address is that of eu-west-1, while us-east-1 serves the console. */
const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright requires the pattern.
  database: async ({}, use) => {
    const database = await createDatabase({ primary_region: "eu-west" });
    // With free ports, each node of the demo advertises its own address.
    const remote = process.env.DEMO_OUTPUT && demoNodes().find(({ name }) => name === "eu-west-1");
    if (remote) {
      const response = await fetch(`${remote.consoleUrl}/v2/redis/database/${database.id}`, {
        headers: { Authorization: `Bearer ${API_KEY}` },
      });
      Object.assign(database.record, await response.json());
    }
    await use(database);
    await api("DELETE", `/redis/database/${database.id}`);
  },
});

const view = (database: Database, name: string) => `/databases/${database.id}/diagnostics/${name}`;

/** Opens a RESP connection, and discards its further replies. */
async function connectAs(database: Database, name: string) {
  const socket = connect(database.record.port, database.record.endpoint);
  for (const line of [`AUTH ${database.record.password}`, `CLIENT SETNAME ${name}`]) {
    socket.write(`${line}\r\n`);
    expect(String(await once(socket, "data"))).toBe("+OK\r\n");
  }
  return socket.resume();
}

test("finds a slow command of another node, and resets the log", async ({ page, database }) => {
  await database.run("MSET", "<b>slow</b>", "ab".repeat(2000), "other key", "abc".repeat(1300));
  const client = await connectAs(database, "reports");
  await expect
    .poll(async () => {
      client.write('LCS <b>slow</b> "other key" LEN\r\n');
      await once(client, "data");
      return JSON.stringify(await api("GET", `/redis/database/${database.id}/slowlog`));
    })
    .toContain(btoa("LCS"));
  client.destroy();
  await open(page, `/databases/${database.id}/diagnostics`);

  const row = page.getByRole("row").filter({ hasText: "LCS <b>slow</b>" }).first();
  await expect(row).toContainText("eu-west-1reports");
  await expect(page.getByText("ran for 10 ms or longer")).toBeVisible();
  await screenshots(page, "diagnostics-slowlog");
  await row.getByRole("button").click();
  await expect(page.getByRole("dialog")).toContainText('LCS <b>slow</b> "other key" LEN');
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Reset" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Reset" }).click();
  await expect(page.getByText("No slow commands")).toBeVisible();
});

test("monitors another node's commands as text @long", async ({ page, database }) => {
  await open(page, view(database, "monitor"));
  await page.getByRole("button", { name: "Start" }).click();
  await expect(page.getByText("Live on 6 nodes")).toBeVisible();

  await database.run("SET", "page", HTML);
  await database.run("INCR", "visits");
  const rows = page.getByRole("row").filter({ hasText: "eu-west-1" });
  await expect(rows).toContainText(["INCR visits", `SET page "${HTML.replaceAll('"', '\\"')}"`]);
  await screenshots(page, "diagnostics-monitor");

  const closed = page.waitForEvent("requestfailed", (request) => request.url().includes("/monitor"));
  await setVisibility(page, "hidden");
  await closed;
  const reopened = page.waitForResponse(/\/monitor/);
  await setVisibility(page, "visible");
  await reopened;

  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("searchbox").fill("-incr");
  await expect(rows).toHaveText([/SET page/]);
  await page.getByRole("button", { name: "Clear" }).click();
  await expect(rows).toHaveCount(0);
});

test("sorts, filters and disconnects clients, and finds their hot key @long", async ({ page, database }) => {
  const worker = await connectAs(database, "worker");
  const web = await connectAs(database, "<b>web</b>");
  const load = setInterval(() => web.write("GET <b>hot</b>\r\nMGET <b>hot</b> warm\r\n"), 20);
  try {
    await open(page, view(database, "clients"));
    await expect(page.getByRole("rowheader")).toContainText(["<b>web</b>", "worker"]);
    await screenshots(page, "diagnostics-clients");
    await page.getByRole("button", { name: "Client", exact: true }).click();
    await expect(page.getByRole("rowheader")).toContainText(["worker", "<b>web</b>"]);
    await page.getByRole("searchbox").fill("WORK");
    await expect(page.getByRole("rowheader")).toHaveCount(1);
    await page.getByRole("button", { name: "Disconnect worker" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Disconnect" }).click();
    await expect.poll(() => worker.closed).toBe(true);
    await expect(page.getByText("No client matches")).toBeVisible();

    await page.getByRole("link", { name: "Hot keys" }).click();
    await page.getByRole("radio", { name: "1 s" }).click();
    await page.getByRole("button", { name: "Sample" }).click();
    await expect(page.getByRole("rowheader")).toHaveText(["<b>hot</b>", "warm"]);
    await expect(page.getByRole("link", { name: "warm" })).toHaveAttribute("href", /\/data\/kd2FybQ$/);
    await screenshots(page, "diagnostics-hotkeys");

    web.write("SELECT 3\r\nSET warm three\r\n");
    await page.getByRole("button", { name: "Sample" }).click();
    await page.getByRole("row", { name: /warm/ }).getByRole("button", { name: "Open in db3" }).click();
    await expect(page.getByRole("group", { name: "Content" })).toHaveText("three");
  } finally {
    clearInterval(load);
    worker.destroy();
    web.destroy();
  }
});

test("subscribes, publishes, and shows messages as text @long", async ({ page, database }) => {
  await open(page, view(database, "pubsub"));
  await page.getByLabel("Channel to subscribe to").fill("chat/#1");
  await page.keyboard.press("Enter");
  await page.getByRole("radio", { name: "Pattern" }).click();
  await page.getByLabel("Pattern to subscribe to").fill("orders.*");
  await page.keyboard.press("Enter");
  await expect(page.getByText("Listening")).toHaveCount(2);
  await expect(page.getByRole("table", { name: "Active channels" }).getByRole("row").last()).toHaveText("chat/#11");

  await database.run("PUBLISH", "orders.eu", "first\nsecond");
  await page.getByRole("textbox", { name: "Channel", exact: true }).fill("chat/#1");
  await page.getByRole("textbox", { name: "Message" }).fill(HTML);
  await page.getByRole("button", { name: "Publish" }).click();
  await expect(page.getByText("Sent to 1 subscriber.")).toBeVisible();
  const rows = page.getByRole("table", { name: "Messages" }).getByRole("row");
  await expect(rows.filter({ hasText: "chat/#1" })).toContainText(HTML);
  await expect(rows.filter({ hasText: "orders.eu" })).toContainText(String.raw`first\nsecond`);
  await screenshots(page, "diagnostics-pubsub");

  await page.getByRole("button", { name: "Unsubscribe from chat/#1" }).click();
  await expect.poll(() => database.run("PUBSUB", "NUMSUB", "chat/#1")).toEqual(["chat/#1", 0]);
});

test("explains a refusal, and why a monitor has stopped @long", async ({ page, database }) => {
  await open(page, view(database, "slowlog"), database.record.read_only_rest_token);
  await expect(page.getByText("has no permissions to run the 'slowlog|get' command")).toBeVisible();
  await screenshots(page, "diagnostics-forbidden");

  await open(page, view(database, "monitor"));
  await page.getByRole("button", { name: "Start" }).click();
  await expect(page.getByText("Live on 6 nodes")).toBeVisible();
  await database.run("ACL", "SETUSER", "default", "-monitor");
  await expect(page.getByRole("alert")).toContainText("Access has ended");
  await page.getByRole("button", { name: "Start" }).click();
  await expect(page.getByText("Your key or token does not allow this")).toBeVisible();
});

test("a flood of commands leaves the monitor bounded and usable @long", async ({ page, database }) => {
  await open(page, view(database, "monitor"));
  await page.getByRole("button", { name: "Start" }).click();
  await expect(page.getByText("Live on 6 nodes")).toBeVisible();
  const client = await connectAs(database, "flood");
  let sent = 0;
  const load = setInterval(
    () => client.write(Array.from({ length: 250 }, () => `GET user:${++sent}\r\n`).join("")),
    50,
  );
  try {
    await expect(page.getByText(/^10,000 of [2-9]\d,\d+ commands$/)).toBeVisible();
    expect(await page.getByRole("row").count()).toBeLessThan(60);
    await page.getByRole("searchbox").fill("user:");
    await page.getByRole("button", { name: "Pause" }).click();
    await expect(page.getByText("Paused")).toBeVisible();
  } finally {
    clearInterval(load);
    client.destroy();
  }
  await screenshots(page, "diagnostics-flood");
  await page.getByRole("group", { name: "Commands" }).press("End");
  await expect(page.locator('tr[aria-rowindex="10001"]')).toBeInViewport();
});
