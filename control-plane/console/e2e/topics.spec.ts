// SPDX-License-Identifier: Apache-2.0
import { readFile, writeFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { clientsIn, copy } from "./clients";
import { api, expect, HTML, open, screenshots, test } from "./fixtures";
import { confirm, press, repeatChanges } from "./queue";

const rows = (page: Page, table: string) => page.getByRole("table", { name: table }).locator("tbody tr");
const choose = (page: Page, name: string) => page.getByRole("radio", { name, exact: true }).click();
const section = (page: Page, name: string) =>
  page.getByRole("navigation", { name: "Topics" }).getByRole("link", { name }).click();

/** Calls the database's Kafka REST API. */
async function rest({ record }: { record: Record<string, string> }, path: string, body?: unknown, headers = {}) {
  const response = await fetch(record.rest_url + path, {
    method: "POST",
    headers: { Authorization: `Basic ${btoa(`${record.name}:${record.rest_token}`)}`, ...headers },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  expect(response.ok, text).toBe(true);
  return JSON.parse(text);
}

test("a topic is created, gets a record once, is followed live, and is deleted", async ({ page, database }) => {
  await open(page, `/databases/${database.id}/topics`);
  await press(page, "New topic");
  await page.getByLabel("Name").fill("clicks");
  await page.getByLabel("Partitions").fill("3");
  await page.getByLabel("Retention time").fill("12h");
  await confirm(page, "Create");
  await expect(page.getByText("12 h")).toBeVisible();

  await repeatChanges(page);
  await press(page, "Produce a record");
  await page.getByRole("textbox", { name: "Value" }).fill(HTML);
  await page.getByRole("textbox", { name: "Key" }).fill("user\\xff");
  await confirm(page, "Produce");
  await expect(rows(page, "Messages")).toContainText([`user\\xff${HTML}`]);
  await page.unrouteAll({ behavior: "wait" });

  await page.getByLabel("Live tail").check();
  await rest(database, "/produce/clicks", { value: '{"id":9007199254740993}' });
  await page.getByRole("button", { name: '{"id"' }).click();
  await expect(page.getByRole("group", { name: "Content" })).toContainText('"id": 9007199254740993');
  await press(page, "Close");
  await expect(rows(page, "Messages")).toHaveCount(2);

  await press(page, "Delete");
  await page.getByRole("textbox").fill("clicks");
  await confirm(page, "Delete");
  await expect(page.getByText("No topics yet")).toBeVisible();
});

test("the first lesson's snippets work, and their group can be reset @long", async ({ page, database }, info) => {
  await open(page, `/databases/${database.id}/topics`);
  await expect(page.getByRole("group", { name: "Text of the .env file" })).toContainText("PASSWORD=•");
  await screenshots(page, "topics-empty");
  await section(page, "Connect");
  const clients = clientsIn(info.outputPath("clients"));
  await writeFile(info.outputPath("clients/.env"), await copy(page, "the .env file"));
  expect(await clients.curl(await copy(page, "the snippet"))).toBe("hello\n");
  await choose(page, "@upstash/kafka");
  expect(await clients.ioredis(`process.loadEnvFile();\n${await copy(page, "the snippet")}`)).toBe("hello\nhello\n");

  await rest(database, "/commit/hello-rest/first");
  await section(page, "Consumer groups");
  await expect(rows(page, "Consumer groups")).toHaveText(["hello-resthello10"]);
  await page.getByRole("link", { name: "hello-rest" }).click();
  await expect(rows(page, "Members")).toContainText(["hello: 0"]);
  await screenshots(page, "topics-group");
  await rest(database, "/delete-consumer/hello-rest/first");
  await press(page, "Reset offsets");
  await choose(page, "An offset");
  await page.getByRole("textbox", { name: "Offset" }).fill("1");
  await screenshots(page, "topics-reset");
  await confirm(page, "Reset");
  await expect(rows(page, "Offsets").getByRole("cell")).toHaveText(["0", "1", "2", "1", ""]);
  await press(page, "Delete");
  await confirm(page, "Delete");
  await expect(page.getByText("No consumer groups")).toBeVisible();
});

test("1,000 partitions and large binary values are paged @long", async ({ page, database }) => {
  await api("POST", "/kafka/topic", { cluster_id: database.id, name: "wide", partitions: 1000 });
  const records = Array.from({ length: 1120 }, (_, i) => ({
    partition: i < 1000 ? i : 7,
    key: `user-${i}`,
    value: JSON.stringify({ page: "/cart", n: i }),
    headers: [{ key: "source", value: "web" }],
  }));
  await rest(database, "/produce/wide", records);
  const large = Buffer.from(Array.from({ length: 1_040_000 }, (_, i) => i % 251));
  await rest(
    database,
    "/produce/wide",
    { partition: 9, value: large.toString("base64") },
    { "Upstash-Encoding": "base64" },
  );

  await open(page, `/databases/${database.id}/topics`);
  await expect(rows(page, "Topics")).toContainText(["1,121"]);
  await screenshots(page, "topics-list");
  await page.getByRole("link", { name: "wide" }).click();
  await expect(page.getByText("written last, of 1,000")).toBeVisible();
  await screenshots(page, "topics-messages");
  await rows(page, "Messages").first().getByRole("button").click();
  await expect(page.getByText("binary · page 1 of 16")).toBeVisible();
  const saved = page.waitForEvent("download");
  await press(page, "Download the value");
  expect(large.equals(await readFile(await (await saved).path()))).toBe(true);
  await press(page, "Close");

  const offsets = rows(page, "Messages").getByRole("rowheader");
  await page.getByLabel("Partition", { exact: true }).selectOption("7");
  await expect(offsets.first()).toHaveText("120");
  await press(page, "Older");
  await expect(offsets.first()).toHaveText("70");
  await choose(page, "Offset");
  await page.getByRole("textbox", { name: "Offset" }).fill("119");
  await press(page, "Go");
  await expect(offsets).toHaveText(["119", "120"]);
  await rows(page, "Messages").first().getByRole("button").click();
  await expect(page.getByRole("group", { name: "Content" })).toContainText("/cart");
  await screenshots(page, "topics-record");
  await press(page, "Close");
  await choose(page, "Time");
  await page.getByLabel("Time", { exact: true }).fill("2999-01-01T00:00");
  await press(page, "Go");
  await expect(page.getByText("No records here")).toBeVisible();

  await choose(page, "Partitions");
  await expect(rows(page, "Partitions")).toHaveCount(50);
  await screenshots(page, "topics-partitions");
  await press(page, "Configure");
  await page.getByLabel("Retention size").fill("2 GiB");
  await screenshots(page, "topics-configure");
  await confirm(page, "Save");
  await expect(page.getByText("7 d, 2 GiB")).toBeVisible();

  await open(page, `/databases/${database.id}/topics/list/wide`, database.record.read_only_rest_token);
  await expect(rows(page, "Messages").first()).toContainText("KiB");
  await expect(page.getByRole("button", { name: /Produce|Configure|Delete/ })).toHaveCount(0);
});
