// SPDX-License-Identifier: Apache-2.0
// Numbered databases, decoded values, memory by prefix, searching records, and unsaved settings.
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { encode } from "@msgpack/msgpack";
import type { Page } from "@playwright/test";
import { api, expect, HTML, open, origin, screenshots, test } from "./fixtures";
import { valuePane } from "./values";

const rows = (page: Page, table: string) => page.getByRole("table", { name: table }).locator("tbody tr");

function redisCli({ record }: { record: Record<string, string> }, words: string[], input?: Uint8Array) {
  const env = { ...process.env, REDISCLI_AUTH: record.rest_token };
  return execFileSync("redis-cli", ["-h", record.endpoint, "-p", String(record.port), ...words], {
    input,
    env,
  }).toString();
}

test("each numbered database has its own keys, and needs the right to SELECT @long", async ({ page, database }) => {
  await database.run("SET", "k", "zero");
  redisCli(database, ["-n", "3", "SET", "k", "three"]);
  const pane = valuePane(page, database.id);
  await pane.show("k");
  await expect(pane.value).toContainText("zero");
  await page.getByLabel("Numbered database").selectOption("3");
  await expect(pane.value).toContainText("three");
  await pane.press("Edit");
  await pane.field("Value").fill("edited");
  await pane.save();
  await screenshots(page, "numbered");
  expect([redisCli(database, ["-n", "3", "GETEX", "k"]), await database.run("GET", "k")]).toEqual(["edited\n", "zero"]);

  const headers = { Authorization: `Bearer ${database.record.rest_token}`, "Meridian-Db": "3" };
  expect((await fetch(`${database.record.rest_url}/get/k`, { headers })).status).toBe(400);
  const increment = (number: string) =>
    fetch(`${origin()}/v2/redis/database/${database.id}/rest/incr/n`, {
      method: "POST",
      headers: { ...headers, "Meridian-Db": number, "Idempotency-Key": "once" },
    });
  expect([(await increment("3")).status, (await increment("4")).status]).toEqual([200, 422]);
  await database.run("ACL", "SETUSER", "default", "-select");
  expect(await (await fetch(`${origin()}/v2/redis/database/${database.id}/rest/get/k`, { headers })).text()).toContain(
    "NOPERM",
  );
});

test("gzip, MessagePack and geo members are decoded @long", async ({ page, database }) => {
  redisCli(database, ["-x", "SET", "zipped"], gzipSync(HTML + randomBytes(100_000).toString("hex") + "the end"));
  redisCli(database, ["-x", "SET", "packed"], encode({ city: "Lisbon" }));
  await database.run("GEOADD", "places", 13.361389, 38.115556, "Palermo");
  const pane = valuePane(page, database.id);
  await pane.show("zipped");
  await page.getByRole("radio", { name: "gzip" }).click();
  await expect(pane.value).toContainText(HTML);
  await expect(pane.value).toContainText("the end");
  await pane.show("packed");
  await page.getByRole("radio", { name: "MessagePack" }).click();
  await expect(pane.value).toContainText('"city": "Lisbon"');
  await pane.show("places");
  await page.getByLabel("Coordinates").check();
  await expect(pane.value).toContainText("13.361389, 38.115556");
  await screenshots(page, "geo");
});

test("memory is added up by prefix @long", async ({ page, database }) => {
  await database.run("EVAL", "for i = 1, 1200 do redis.call('SET', 'user:' .. i % 2 .. ':' .. i, i) end", 0);
  await database.run("MSET", "plain", "x", `${HTML}:1`, "x".repeat(1000));
  await open(page, `/databases/${database.id}/diagnostics/memory`);
  await page.getByLabel("Length of a prefix").selectOption("2");
  await page.getByRole("button", { name: "Measure" }).click();
  await expect(page.getByText("Measured all 1,202 keys")).toBeVisible();
  await expect(rows(page, "Memory by prefix")).toContainText([/user:\d:600/, /user:\d:600/, `${HTML}:1`, "No prefix"]);
  await screenshots(page, "memory");
});

test("a search finds old records in every partition, and no internal command is a top one @long", async ({
  page,
  database,
}) => {
  await api("POST", "/kafka/topic", {
    name: "clicks",
    cluster_id: database.id,
    partitions: 3,
    max_message_size: 1 << 20,
  });
  const records = [
    { partition: 0, value: `${"x".repeat(300_000)} nädel` },
    ...Array.from({ length: 1500 }, (_, i) => ({
      partition: i % 3,
      key: i === 1 ? "nädel" : "hay",
      value: `hay ${i}`,
    })),
    { partition: 2, value: "last", headers: [{ key: "trace", value: "a nädel" }] },
  ];
  for (let i = 0; i < records.length; i += 250) {
    const response = await fetch(`${database.record.rest_url}/produce/clicks`, {
      method: "POST",
      headers: { Authorization: `Basic ${btoa(`${database.record.name}:${database.record.rest_token}`)}` },
      body: JSON.stringify(records.slice(i, i + 250)),
    });
    expect(response.ok, await response.text()).toBe(true);
  }
  await open(page, `/databases/${database.id}/topics`);
  await page.getByRole("link", { name: "clicks" }).click();
  await page.getByRole("radio", { name: "Search" }).click();
  await page.getByLabel("Text to find").fill("nädel");
  await page.keyboard.press("Enter");
  await expect(page.getByText("3 matches in all 1,502 records")).toBeVisible();
  await screenshots(page, "topic-search");

  await database.run("SET", "k", "v");
  await page.setViewportSize({ width: 1366, height: 768 });
  await page.getByRole("link", { name: "Usage" }).click();
  await expect(rows(page, "Top commands").getByRole("rowheader")).toHaveText(["SET"]);
  await expect(page.getByRole("columnheader", { name: "Disk" })).toBeVisible();
  expect(
    await page.getByRole("group", { name: "Usage by day" }).evaluate((table) => table.scrollWidth - table.clientWidth),
  ).toBe(0);
});

test("unsaved settings are not lost without a question @long", async ({ page, database }) => {
  await open(page, `/databases/${database.id}/connect`);
  await page.getByRole("link", { name: "Settings" }).click();
  const name = page.getByRole("textbox", { name: "Name" });
  await name.fill("renamed");
  const answers = [false, false, true];
  page.on("dialog", (question) => void (answers.shift() ? question.accept() : question.dismiss()));
  for (const [left, leave] of [
    [2, () => page.getByRole("link", { name: "Usage" }).click()],
    [1, () => page.evaluate(() => history.back())],
  ] as const) {
    await leave();
    await expect.poll(() => answers.length).toBe(left);
    await expect(page).toHaveURL(/\/settings/);
    await expect(name).toHaveValue("renamed");
  }
  await page.getByRole("link", { name: "Connect", exact: true }).click();
  await expect(page.getByRole("heading", { name: "Endpoints" })).toBeVisible();
  expect(answers).toEqual([]);
});
