// SPDX-License-Identifier: Apache-2.0
import { expect, HTML, screenshots, test } from "./fixtures";
import { valuePane } from "./values";

test("strings are edited byte for byte, and a conflict keeps the draft", async ({ page, database }) => {
  const { value, dialog, field, press, show, save, saveFails, cancel } = valuePane(page, database.id);
  await database.run("SET", "text", `${HTML}\r\nsecond`, "EX", 5000);
  await database.run("EVAL", String.raw`redis.call('SET', KEYS[1], 'a\255\0\r')`, 1, "binary");

  await show("text");
  await expect(value).toContainText(HTML);
  await press("Edit");
  await field("Value").press("Control+End");
  await page.keyboard.type("!");
  await database.run("APPEND", "text", " theirs");
  await saveFails("Somebody changed this value");
  await expect(dialog.getByRole("group", { name: "Stored now" })).toContainText("second theirs");
  expect(await database.run("GET", "text")).toBe(`${HTML}\r\nsecond theirs`);
  await screenshots(page, "value-conflict");
  await save();
  expect(await database.run("GET", "text")).toBe(`${HTML}\r\nsecond!`);
  expect(await database.run("TTL", "text")).toBeGreaterThan(4000);

  await show("binary");
  await expect(value).toContainText("61 ff 00 0d");
  await press("Edit");
  await field("Value").fill("62 ff 00 0d");
  await save();
  await expect(value).toContainText("62 ff 00 0d");
  await press("Edit");
  await database.run("DEL", "binary");
  await saveFails("This key no longer exists");
  expect(await database.run("EXISTS", "binary")).toBe(0);
  await cancel();
});

test("hashes, lists, sets and sorted sets are edited @long", async ({ page, database }) => {
  const { value, field, press, show, save, saveFails } = valuePane(page, database.id);
  await database.run("HSETEX", "hash", "EX", 5000, "FIELDS", 2, "name", "Ada", HTML, HTML);
  await database.run("RPUSH", "list", "same", "other", "same");
  await database.run("SADD", "set", "red", "green");
  await database.run("ZADD", "zset", "0.1", "low", "inf", "top");

  await show("hash");
  await expect(value.getByRole("cell", { name: HTML, exact: true })).toHaveCount(2);
  await press("Edit name");
  await field("Value").fill("Grace");
  await save();
  expect(await database.run("HGET", "hash", "name")).toBe("Grace");
  expect((await database.run("HTTL", "hash", "FIELDS", 1, "name"))[0]).toBeGreaterThan(4000);
  await screenshots(page, "value-hash");

  await show("list");
  await press("Remove element 2");
  await save();
  expect(await database.run("LRANGE", "list", 0, -1)).toEqual(["same", "other"]);

  await show("set");
  await press("Edit red");
  await field("Member").fill("green");
  await saveFails("exists already");
  await field("Member").fill("blue");
  await save();
  expect((await database.run("SMEMBERS", "set")).sort()).toEqual(["blue", "green"]);

  await show("zset");
  await press("Edit low");
  await field("Score").fill("-inf");
  await save();
  expect(await database.run("ZRANGE", "zset", 0, -1, "WITHSCORES")).toEqual(["low", "-inf", "top", "inf"]);
});

test("JSON is edited by keyboard with exact numbers, and a stream gets an entry @long", async ({ page, database }) => {
  const { value, field, press, show, save } = valuePane(page, database.id);
  const document = (id: string) => `{"a.\\"b\\"[0]":{"id":${id}},"html":${JSON.stringify(HTML)}}`;
  await database.run("JSON.SET", "json", "$", document("9223372036854775807"));
  await database.run("XADD", "stream", "1-1", "html", HTML);

  await show("json");
  await value.getByRole("treeitem").first().focus();
  for (const key of ["ArrowDown", "ArrowRight", "Enter"]) {
    await page.keyboard.press(key);
  }
  await expect(field("Value as JSON")).toHaveValue("9223372036854775807");
  await field("Value as JSON").fill("18446744073709551615");
  await page.keyboard.press("Control+Enter");
  await expect(value.getByRole("treeitem", { name: "18446744073709551615" })).toBeFocused();
  expect(await database.run("JSON.GET", "json")).toBe(document("18446744073709551615"));
  await screenshots(page, "value-json");

  await show("stream");
  await press("Add entry");
  await field("Field 1").fill("item");
  await field("Value 1").fill("tea");
  await save();
  await expect(value.getByRole("row")).toContainText(["Fields", "item tea", HTML]);
});
