// SPDX-License-Identifier: Apache-2.0
import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { api, expect, screenshots, test } from "./fixtures";
import { valuePane } from "./values";

const MIB = 1 << 20;

/** Returns a function that prints the longest main-thread task since its last call. */
async function watchTasks(page: Page) {
  let longest = 0;
  await page.exposeFunction("reportTask", (millis: number) => (longest = Math.max(longest, millis)));
  await page.addInitScript(
    `new PerformanceObserver((list) => list.getEntries().forEach((task) => reportTask(task.duration)))
      .observe({ type: "longtask" })`,
  );
  return async (label: string) => {
    await page.evaluate(() => new Promise((resolve) => requestIdleCallback(resolve)));
    console.log(`${label}: longest main-thread task ${longest === 0 ? "under 50" : longest} ms`);
    longest = 0;
  };
}

test("@long a 10 MiB string is paged, edited, downloaded and replaced", async ({ page, database }) => {
  const { value, field, press, show, save } = valuePane(page, database.id);
  const report = await watchTasks(page);
  const half = "0123456789abcde\n".repeat((5 * MIB) / 16);
  await database.run("SET", "large", half, "EX", 5000);
  await database.run("APPEND", "large", half);
  await database.run("SET", "small", "x");
  await show("small");
  await report("start of the console");

  await show("large");
  await expect(value).toContainText("10 MiB · page 1 of 160");
  await press("Next page");
  await expect(value).toContainText("page 2 of 160");
  await value.getByText("Hex", { exact: true }).click();
  await expect(value.locator("pre").first()).toContainText("00010000");
  await value.getByText("Text", { exact: true }).click();
  await report("10 MiB string, viewing");
  await press("Edit page");
  await field("Value").fill("edited");
  await save();
  const downloading = page.waitForEvent("download");
  await press("Download");
  const saved = await readFile(await (await downloading).path(), "latin1");
  expect(saved === half.slice(0, 65536) + "edited" + half.slice(2 * 65536) + half).toBe(true);
  await report("10 MiB string, editing and downloading");

  const buffer = Buffer.alloc(10 * MIB - 1024, 0xfe);
  await value.locator("input[type=file]").setInputFiles({ name: "new.bin", mimeType: "text/plain", buffer });
  await report("the test's own transfer of the file");
  await save();
  expect(await database.run("BITCOUNT", "large")).toBe(7 * buffer.length);
  expect(await database.run("TTL", "large")).toBeGreaterThan(4000);
  await report("10 MiB string, uploading");
});

test("@long collections of 100,000 elements are paged and filtered", async ({ page, database }) => {
  const { value, press, show, save, field } = valuePane(page, database.id);
  const report = await watchTasks(page);
  const numbers = Array.from({ length: 100_000 }, (_, i) => i);
  await database.run("RPUSH", "list", "x");
  await database.run("EVAL", "for i = 1, 9999 do redis.call('RPUSH', KEYS[1], 'x') end", 1, "list");
  for (let from = 0; from < numbers.length; from += 25_000) {
    await database.run("ZADD", "zset", ...numbers.slice(from, from + 25_000).flatMap((i) => [i, `m${i}`]));
  }
  await database.run("JSON.SET", "json", "$", JSON.stringify({ 'a"\\.b': numbers, short: 1 }));
  await show("list");
  await report("start of the console");
  await press("Last page");
  await expect(value).toContainText("9,951–10,000 of 10,000 elements");

  await show("zset");
  await press("Next page");
  await expect(value).toContainText("51–100 of 100,000 members");
  await value.getByText("Highest").click();
  await expect(value.locator("tbody tr").first()).toContainText("m99999");
  await value.getByLabel("Filter members").fill("m7777?");
  await expect(value).toContainText(/Matches 1–\d+ among 100,000 members/);
  await report("sorted set of 100,000 members");

  await show("json");
  for (const text of ['a"\\.b', "90,000 … 99,999", "99,900 … 99,999"]) {
    await value.getByText(text, { exact: true }).click();
  }
  await value.getByText("99999: 99999").dblclick();
  await field("Value as JSON").fill('"last"');
  await save();
  await expect(value).toContainText('99999: "last"');
  await report("JSON array of 100,000 elements");
});

test("@long everything stays reachable under low limits", async ({ page, database }) => {
  const { value, press, show } = valuePane(page, database.id);
  await database.run("RPUSH", "list", "a".repeat(3000), "b".repeat(3000), "c".repeat(9000), "last");
  await database.run("SET", "string", `${"s".repeat(20_000)}end`);
  const members = Array.from({ length: 100 }, (_, i) => [`name ${i}`, "v".repeat(200)]);
  await database.run("JSON.SET", "json", "$", JSON.stringify(Object.fromEntries(members)));
  const limits = { reply_bytes: 4096, script_steps: 10_000 };
  await api("PATCH", `/redis/database/${database.id}`, { limits });

  await show("list");
  await expect(value).toContainText("1–1 of 4 elements");
  await press("Next page");
  await expect(value).toContainText("2–2 of 4 elements");
  await press("Next page");
  await expect(value).toContainText("over the reply limit");
  await press("Next page");
  await expect(value.getByRole("cell", { name: "last" })).toBeVisible();
  await show("string");
  await expect(value).toContainText(`${"s".repeat(20_000)}end`);
  await show("json");
  await expect(value.getByRole("treeitem")).toHaveCount(101);
});

test("@long adding never overwrites or re-creates, and removing compares", async ({ page, database }) => {
  const { value, dialog, field, press, show, save, saveFails, cancel } = valuePane(page, database.id);
  await database.run("HSET", "hash", "name", "Ada");
  await database.run("RPUSH", "list", "a");
  await database.run("SADD", "set", "a");
  await database.run("ZADD", "zset", 1, "a");
  await database.run("JSON.SET", "json", "$", '{"tags":["a"]}');
  await database.run("EXPIRE", "json", 5000);

  await show("hash");
  await press("Add field");
  await field("Field").fill("name");
  await saveFails("exists already");
  await field("Field").fill("\\xff");
  await field("Expires in (optional)").fill("600");
  await save();
  await expect(value.getByRole("row", { name: "\\xff" })).toContainText("min");
  await press("Remove name");
  await database.run("HSET", "hash", "name", "Grace");
  await saveFails("Somebody changed");
  await cancel();
  await expect(value).toContainText("Grace");
  await press("Remove name");
  await save();
  expect(await database.run("HLEN", "hash")).toBe(1);

  await show("list");
  await press("Push element");
  await dialog.getByText("At the head").click();
  await field("Element").fill("first");
  await save();
  await press("Edit element 1");
  await field("Element").fill("second");
  await save();
  expect(await database.run("LRANGE", "list", 0, -1)).toEqual(["first", "second"]);
  await press("Push element");
  await database.run("DEL", "list");
  await saveFails("This key no longer exists");
  await cancel();

  await show("set");
  await press("Add member");
  await field("Member").fill("b");
  await save();
  await press("Remove a");
  await save();
  expect(await database.run("SMEMBERS", "set")).toEqual(["b"]);
  await press("Add member");
  await database.run("DEL", "set");
  await saveFails("This key no longer exists");
  await cancel();
  expect(await database.run("EXISTS", "list", "set")).toBe(0);

  await show("zset");
  await press("Add member");
  await field("Member").fill("a");
  await field("Score").fill("0.1");
  await saveFails("exists already");
  await field("Member").fill("b");
  await save();
  await press("Edit b");
  await field("Member").fill("c");
  await save();
  await press("Remove a");
  await save();
  expect(await database.run("ZRANGE", "zset", 0, -1, "WITHSCORES")).toEqual(["c", "0.1"]);

  await show("json");
  await press("Add member");
  await field("Name").fill("tags");
  await field("Value as JSON").fill("{");
  await saveFails("not valid JSON");
  await field("Value as JSON").fill("null");
  await saveFails("exists already");
  await field("Name").fill("*");
  await save();
  await value.getByRole("treeitem", { name: "tags" }).press("+");
  await field("Value as JSON").fill('"b"');
  await save();
  await value.getByRole("treeitem", { name: '"a"' }).press("Delete");
  await save();
  await expect(value.getByRole("treeitem")).toHaveCount(4);
  await value.getByRole("treeitem").first().press("Enter");
  await save();
  expect(await database.run("JSON.GET", "json")).toBe('{"tags":["b"],"*":null}');
  expect(await database.run("TTL", "json")).toBeGreaterThan(4000);
});

test("@long a stream's groups and entries are managed", async ({ page, database }) => {
  const { value, dialog, field, press, show, save } = valuePane(page, database.id);
  for (const id of ["1-0", "2-0", "3-0"]) {
    await database.run("XADD", "stream", id, "item", "tea");
  }
  await show("stream");
  await press("Remove 1-0");
  await save();
  await expect(value).toContainText("2 entries");
  await value.getByText("Groups", { exact: true }).click();
  await press("Create group");
  await field("Name").fill("billing");
  await dialog.getByLabel("Deliver").selectOption("All entries");
  await save();
  await database.run("XREADGROUP", "GROUP", "billing", "worker", "COUNT", 1, "STREAMS", "stream", ">");
  await page.getByRole("button", { name: "Refresh the key" }).click();
  await expect(value).toContainText("2 entries");
  await value.getByText("Groups", { exact: true }).click();
  await expect(value.locator("tbody td")).toHaveText(["billing", "1", "1", "1", "2-0", ""]);
  await screenshots(page, "value-groups");
  await press("billing");
  await press("Acknowledge 2-0");
  await save();
  await expect(value).toContainText("Nothing is pending");
  await value.getByText("Consumers", { exact: true }).click();
  await expect(value).toContainText("worker");
  await press("All groups");
  await press("Delete billing");
  await save();
  expect(await database.run("XINFO", "GROUPS", "stream")).toEqual([]);
});

test("@long a read-only caller sees every type, and no control that writes", async ({ page, database }) => {
  const { value, show } = valuePane(page, database.id, database.record.read_only_rest_token);
  await database.run("PFADD", "string", "a", "b", "c");
  await database.run("HSET", "hash", "field", "shown");
  await database.run("RPUSH", "list", "shown");
  await database.run("SADD", "set", "shown");
  await database.run("ZADD", "zset", 1, "shown");
  await database.run("XADD", "stream", "*", "field", "shown");
  await database.run("JSON.SET", "json", "$", '["shown"]');
  for (const key of ["string", "hash", "list", "set", "zset", "stream", "json"]) {
    await show(key);
    await expect(value).toContainText(key === "string" ? "about 3 distinct elements" : "shown");
    await expect(value.getByRole("button", { name: /^(Add|Append|Push|Edit|Remove|Upload)/ })).toHaveCount(0);
  }
});
