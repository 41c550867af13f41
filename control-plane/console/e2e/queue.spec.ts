// SPDX-License-Identifier: Apache-2.0
import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { clientsIn, copy } from "./clients";
import { api, expect, HTML, open, screenshots } from "./fixtures";
import { confirm, press, repeatChanges, test } from "./queue";

const title = (page: Page) => page.getByRole("heading", { level: 2 }).first();
const rows = (page: Page, table: string) => page.getByRole("table", { name: table }).locator("tbody tr");
const section = (page: Page, name: string) =>
  page.getByRole("navigation", { name: "Queue" }).getByRole("link", { name }).click();

test("a message is published once, waits, and is delivered on request", async ({ page, queue }) => {
  await repeatChanges(page);
  await queue.open("messages");
  await press(page, "Publish a message");
  await page.getByLabel("Destination").fill(queue.url("/ship?to=a%20b"));
  await page.getByLabel("Body").fill(HTML);
  await page.getByLabel("Headers").fill("Content-Type: text/plain\nX-Order: 17");
  await page.getByLabel("Delay").fill("1h");
  await confirm(page, "Publish");

  await expect(page.getByRole("group", { name: "Body" })).toHaveText(HTML);
  expect((await queue.call("GET", "/meridian/overview")).backlog).toBe(1);
  await page.unrouteAll({ behavior: "wait" });
  await press(page, "Deliver now");
  await expect(title(page)).toContainText("Delivered");
  expect(queue.received("/ship?to=a%20b")).toMatchObject([
    { body: HTML, headers: { "x-order": "17", "content-type": "text/plain" } },
  ]);
});

test("a failed run shows its error, and resumes with its results @long", async ({ page, queue }) => {
  let charges = 0;
  let isBroken = true;
  queue.serve("/order", async (context) => {
    await context.run("charge", () => ++charges);
    return context.run("ship", () => (isBroken ? Promise.reject(new Error("no courier")) : "shipped"));
  });
  await queue.workflows().trigger({ url: queue.url("/order"), workflowRunId: "order-17", retries: 0 });
  await queue.open("workflows");
  await page.getByRole("link", { name: "wfr_order-17" }).click();
  await expect(title(page)).toContainText("Failed");
  await expect(page.getByRole("group", { name: "Error" })).toContainText("no courier");
  await expect(page.getByRole("group", { name: "Error" })).not.toContainText("\\n");
  await section(page, "Overview");
  await expect(page.locator(".stat", { hasText: "Failed runs" })).toContainText("Failed runs1");
  await expect(page.locator(".stat", { hasText: "Memory" })).toContainText(/KiBof the database’s \d/);
  await screenshots(page, "queue-failed-overview");
  await page.goBack();

  isBroken = false;
  await press(page, "Resume run");
  await confirm(page, "Resume run");
  await expect(page.getByRole("group", { name: "Result of the run" })).toContainText("shipped");
  await expect(page.getByRole("list", { name: "Steps" }).getByRole("button")).toHaveText([/init/, /charge/, /ship/]);
  expect(charges).toBe(1);
});

test("a failing message shows that it retries, and why @long", async ({ page, queue }) => {
  queue.on("/hang", () => new Promise<Response>(() => undefined));
  await queue.client.publish({ url: queue.url("/hang"), timeout: "1s", retryDelay: "3600000" });
  await queue.open("messages");
  await expect(rows(page, "Messages")).toHaveText([/Retrying/]);
  await section(page, "Log");
  await expect(rows(page, "Log").filter({ hasText: "No response" }).first()).toContainText(
    /No response.*(time|within)/,
  );
  await screenshots(page, "queue-log");
});

test("the timeline shows every kind of step @long", async ({ page, queue }) => {
  const work = (millis: number, result: unknown) => () => new Promise((resolve) => setTimeout(resolve, millis, result));
  const invoice = queue.serve("/invoice", (context) => context.run("render", work(150, "INV-2041")));
  let attempts = 0;
  queue.on("/rates", async () => Response.json(await work(250, { carrier: "DHL", days: 2 })()));
  queue.serve("/order", async (context) => {
    await context.run("validate-cart", work(120, { items: 3 }));
    await Promise.all([
      context.run("reserve-stock", work(300, "reserved")),
      context.run("charge-card", () =>
        attempts++ === 0 ? Promise.reject(new Error("The card network is busy")) : work(200, "paid")(),
      ),
      context.call("quote-shipping", { url: queue.url("/rates") }),
    ]);
    await context.sleep("grace-period", "3s");
    await context.invoke("create-invoice", { workflow: invoice, body: "17" });
    await context.run("notify-warehouse", work(180, { ticket: 88 }));
    await context.waitForEvent("wait-for-pickup", "pickup-17", { timeout: "1d" });
  });
  await queue.workflows().trigger({
    url: queue.url("/order"),
    workflowRunId: "order-17",
    body: { order: 17 },
    retryDelay: "400",
    label: "checkout",
  });
  await queue.open("workflows");
  await page.getByRole("link", { name: "wfr_order-17" }).click();

  const steps = page.getByRole("list", { name: "Steps" });
  await expect(steps.getByRole("button")).toHaveText([
    /init/,
    /validate-cart.*Succeeded/,
    /reserve-stock/,
    /charge-card.*After 1 error/,
    /quote-shipping call/,
    /grace-period sleep3 s/,
    /create-invoice invoke/,
    /notify-warehouse/,
    /wait-for-pickup.*Waiting/,
  ]);
  await expect(steps.getByRole("listitem").filter({ hasText: "3 steps in parallel" }).getByRole("button")).toHaveCount(
    3,
  );
  await screenshots(page, "queue-timeline");
  await steps.getByRole("button", { name: /quote-shipping/ }).click();
  await expect(page.getByRole("group", { name: "Response body" })).toContainText("DHL");
  await steps.getByRole("button", { name: /charge-card/ }).click();
  await expect(page.getByRole("group", { name: "Error" })).toContainText("The card network is busy");
  await screenshots(page, "queue-steps");

  await steps.getByRole("button", { name: /create-invoice/ }).click();
  await steps.getByRole("link").click();
  await expect(page.getByRole("group", { name: "Result of the run" })).toContainText("INV-2041");
  await page.getByRole("link", { name: "wfr_order-17" }).click();
  await press(page, "Cancel run");
  await confirm(page, "Cancel run");
  await expect(title(page)).toContainText("Canceled");
  await section(page, "Workflows");
  await expect(rows(page, "Workflow runs")).toHaveCount(2);
  await screenshots(page, "queue-runs");
  await page.getByLabel("State").selectOption("Canceled");
  await expect(rows(page, "Workflow runs")).toHaveText([/wfr_order-17/]);
});

test("bulk actions cover exactly the dead letters that they count @long", async ({ page, queue }) => {
  queue.on("/a", () => new Response(HTML, { status: 500 }));
  queue.on("/b", () => new Response("gone", { status: 410 }));
  const messages = (path: string, length: number) =>
    Array.from({ length }, (_, i) => ({ url: queue.url(path), body: `${i}`, retries: 0 }));
  const letters = async () => (await queue.call("GET", "/meridian/overview")).deadLetters;
  await queue.client.batch([...messages("/b", 3), ...messages("/a", 120)]);
  await expect.poll(letters).toBe(123);
  await repeatChanges(page);
  await queue.open("dead-letters");
  await press(page, "Next page");
  await expect(page.getByText("Page 2")).toBeVisible();
  await rows(page, "Dead letters").getByRole("checkbox").first().check();
  await screenshots(page, "queue-dead-letters");

  await page.getByLabel("Filter", { exact: true }).fill(queue.url("/a"));
  await press(page, "Retry all matches");
  await expect(page.getByRole("dialog")).toContainText("Retry 120 dead letters?");
  await confirm(page, "Retry");
  await expect.poll(async () => [queue.received("/a").length, await letters()]).toEqual([240, 123]);

  await page.getByLabel("Filter", { exact: true }).fill(queue.url("/b"));
  await expect(rows(page, "Dead letters")).toHaveCount(3);
  await rows(page, "Dead letters").getByRole("checkbox").first().check();
  await press(page, "Delete 1 selected");
  await confirm(page, "Delete");
  await expect(rows(page, "Dead letters")).toHaveCount(2);

  await page.unrouteAll({ behavior: "wait" });
  await rows(page, "Dead letters").getByRole("link").first().click();
  await expect(page.getByRole("group", { name: "Response body" })).toHaveText("gone");
  await screenshots(page, "queue-message");
  queue.on("/b", () => new Response("OK"));
  await press(page, "Retry");
  await expect(title(page)).toContainText("Delivered");
  expect(await letters()).toBe(121);
  await section(page, "Log");
  await page.getByLabel("State").selectOption("Delivered");
  await expect(rows(page, "Log")).toHaveCount(1);
});

test("a schedule is previewed, created once, paused and deleted @long", async ({ page, queue }) => {
  await repeatChanges(page);
  await queue.open("schedules");
  await press(page, "New schedule");
  await page.getByLabel("Destination").fill(queue.url("/tick?a=1&b=%2F"));
  await page.getByLabel("Cron expression").fill("61 * * * *");
  await expect(page.getByRole("dialog")).toContainText(/Invalid.*61/);
  await page.getByLabel("Cron expression").fill("@every 1s");
  await page.getByLabel("Body").fill('{"city":"Łódź"}');
  await expect(page.getByRole("list", { name: "Next ticks" }).getByRole("listitem")).toHaveCount(4);
  await screenshots(page, "queue-new-schedule");
  await confirm(page, "Create");

  await expect(rows(page, "Schedules")).toHaveText([/Succeeded/]);
  expect(queue.received("/tick?a=1&b=%2F")[0]).toMatchObject({
    body: '{"city":"Łódź"}',
    headers: { "content-type": "application/json" },
  });
  await page.getByRole("button", { name: /^Pause scd_/ }).click();
  await expect(rows(page, "Schedules")).toHaveText([/Paused/]);
  await screenshots(page, "queue-schedules");
  await page.getByRole("button", { name: /^Show scd_/ }).click();
  await expect(page.getByRole("group", { name: "Body" })).toContainText("Łódź");
  await confirm(page, "Close");
  await page.getByRole("button", { name: /^Resume scd_/ }).click();
  await expect(rows(page, "Schedules")).not.toContainText("Paused");
  await page.getByRole("button", { name: /^Delete scd_/ }).click();
  await confirm(page, "Delete");
  await expect(page.getByText("No schedules")).toBeVisible();
});

test("the overview resumes the queue, connects the SDK and rotates once @long", async ({ page, queue }, info) => {
  await queue.call("POST", "/meridian/pause");
  await queue.client.publish({ url: queue.url("/held") });
  const before = await queue.call("GET", "/keys");
  await repeatChanges(page);
  await queue.open("overview");
  await expect(page.getByText("The queue is paused.")).toBeVisible();
  await expect(page.getByRole("group", { name: "Text of the .env file" })).toContainText("QSTASH_NEXT_SIGNING_KEY");
  expect(await page.content()).not.toContain(before.current);
  await screenshots(page, "queue-overview");
  await press(page, "Resume");
  await confirm(page, "Resume");
  await expect.poll(() => queue.received("/held").length).toBe(1);
  await expect(page.getByText("The queue is paused.")).toHaveCount(0);

  await press(page, "Rotate keys");
  await confirm(page, "Rotate keys");
  await expect.poll(() => copy(page, "the .env file")).toContain(`QSTASH_CURRENT_SIGNING_KEY=${before.next}`);

  const snippet = (await copy(page, "the snippet")).replace("https://example.com/api/ship", queue.url("/snippet"));
  expect(snippet).not.toContain("example.com");
  const script = `set -a\n${await copy(page, "the .env file")}\nnode --input-type=module <<'END'\n${snippet}\nEND`;
  expect(script).toContain("QSTASH_URL=http://127.0.0.1:");
  await clientsIn(info.outputPath("clients")).curl(script);
  await expect.poll(() => queue.received("/snippet")).toMatchObject([{ body: '{"order":17}' }]);
});

test("binary, huge and redacted bodies are shown safely @long", async ({ page, queue }) => {
  const publish = async (options: object) =>
    (await queue.client.publish({ url: queue.url("/later"), delay: "1h", ...options })).messageId;
  const huge = Buffer.alloc(900_000, Buffer.from([0xff, 0x00, 0x41]));
  await queue.open(`messages/${await publish({ body: huge })}`);
  await expect(page.getByText("879 KiB · binary, with escapes · the first 32 KiB")).toBeVisible();
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download the body")]);
  expect(huge.equals(await readFile(await download.path()))).toBe(true);

  const secret = { body: "hunter2", headers: { "X-Key": "hunter2" }, redact: { body: true, header: true } };
  await queue.open(`messages/${await publish(secret)}`);
  await expect(page.getByText("Body: redacted")).toBeVisible();
  expect(await page.content()).not.toContain("hunter2");
  await press(page, "Cancel message");
  await confirm(page, "Cancel message");
  await expect(title(page)).toContainText("Canceled");
});

test("FIFO queues, keys and groups are managed, and a read-only key only sees them @long", async ({
  page,
  queue,
  database,
}) => {
  const url = queue.url("/later");
  await queue.client.queue({ queueName: "emails" }).upsert({ paused: true });
  await queue.client.queue({ queueName: "emails" }).enqueue({ url });
  await queue.client.publish({
    url,
    delay: "1h",
    label: "billing",
    flowControl: { key: "stripe", rate: 10, parallelism: 2 },
  });
  await queue.client.urlGroups.addEndpoints({ name: "shops", endpoints: [{ name: "eu", url }] });

  const key = await api("POST", "/api-key", { name: database.name, read_only: true });
  await queue.open("routing", key.api_key);
  await expect(page.getByRole("main").locator("tbody tr")).toHaveText([
    /emails.*Paused/,
    /stripe.*10 per 1 s/,
    /shops/,
  ]);
  await expect(page.getByRole("main").getByRole("button")).toHaveCount(0);
  await section(page, "Overview");
  const user = await api("GET", `/qstash/user/${database.id}`);
  expect(await copy(page, "the .env file")).toBe(`QSTASH_URL=${user.qstash_url}\nQSTASH_TOKEN=${user.read_only_token}`);
  await section(page, "Messages");
  await expect(rows(page, "Messages")).toHaveCount(2);
  await expect(page.getByRole("main").getByRole("button")).toHaveCount(0);

  await queue.open("messages");
  await expect(rows(page, "Messages")).toHaveCount(2);
  await api("DELETE", `/api-key/${key.api_key_id}`);
  await screenshots(page, "queue-messages");
  await section(page, "Routing");
  await press(page, "Pause stripe");
  await expect(rows(page, "Flow-control keys")).toContainText("Paused");
  await screenshots(page, "queue-routing");
  await press(page, "Resume emails");
  await expect.poll(() => queue.received("/later").length).toBe(1);
  for (const name of ["emails", "shops"]) {
    await press(page, `Delete ${name}`);
    await confirm(page, "Delete");
  }
  expect([await queue.call("GET", "/queues"), await queue.call("GET", "/topics")]).toEqual([[], []]);
});

test("other tabs ask nothing of the queue @long", async ({ page, database }) => {
  const urls: string[] = [];
  page.on("request", (request) => urls.push(request.url()));
  await open(page, `/databases/${database.id}/connect`);
  await expect(page.getByRole("heading", { name: "Connect a client" })).toBeVisible();
  expect(urls.filter((url) => /qstash|QueueView/.test(url))).toEqual([]);
});
