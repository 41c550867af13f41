// SPDX-License-Identifier: Apache-2.0
import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { expect, HTML, open, screenshots, test } from "./fixtures";

const input = (page: Page) => page.getByRole("textbox", { name: "Command" });
const entries = (page: Page) => page.locator(".cli-entry");
const last = (page: Page) => entries(page).last();

async function run(page: Page, text: string) {
  await input(page).fill(text);
  await input(page).press("Enter");
}

async function expectReply(page: Page, text: string, reply: string) {
  await run(page, text);
  await expect(last(page).locator(".cli-command")).toHaveText(text.split("\n").at(-1) ?? "");
  await expect(last(page).locator(".cli-reply")).toHaveText(reply);
}

test("runs commands with exact bytes, at the chosen level, and completes them", async ({ page, database }) => {
  await open(page, `/databases/${database.id}/cli`);
  await expectReply(page, String.raw`SET "k\xff" "a\x00\n\"b"`, "OK");
  expect(await database.run("EVAL", String.raw`return redis.call("GET", "k\255")`, 0)).toBe('a\0\n"b');

  await page.getByRole("radio", { name: "Linearizable" }).click();
  await expectReply(page, String.raw`GET "k\xff"`, String.raw`"a\x00\n\"b"`);
  await expect(last(page).locator(".cli-origin")).toHaveText(/us-east-\d.*linearizable.*(up to date|stale).*\d m?s/);

  await page.getByRole("radio", { name: "Bounded" }).click();
  await page.getByLabel("Bound in milliseconds").fill("soon");
  await run(page, "GET k");
  await expect(page.getByRole("alert")).toContainText("whole number of milliseconds");
  await page.getByLabel("Bound in milliseconds").fill("750");
  await database.run("RPUSH", "list", HTML, "é");
  await expectReply(page, "RPUSH list 3\nLRANGE list 0 -1", `1) ${JSON.stringify(HTML)}\n2) "é"\n3) "3"`);
  await expect(last(page)).toContainText("bounded=750");

  await input(page).pressSequentially("setr");
  await expect(page.getByRole("option")).toHaveText([/^SETRANGE/]);
  await input(page).press("Tab");
  await expect(input(page)).toHaveValue("SETRANGE ");
  await expect(page.locator("mark")).toHaveText("key");
  await input(page).fill("zadd board ");
  await expect(page.getByRole("listbox")).toBeHidden();
  await input(page).press("Tab");
  await expect(page.getByRole("listbox")).toContainText("INCR");
  await input(page).fill("set k v e");
  await input(page).press("ArrowDown");
  await expect(page.getByRole("option", { selected: true })).toContainText("EXseconds");
  await screenshots(page, "cli");
  await input(page).press("Enter");
  await expect(input(page)).toHaveValue("set k v EX ");
  await expect(page.locator("mark")).toHaveText("seconds");

  await run(page, "help json.set");
  await expect(last(page)).toContainText("JSON.SET key path value [NX | XX]");
  await run(page, 'GET "open');
  await expect(page.getByRole("alert")).toContainText("A quote is not closed");
  await expect(input(page)).toHaveValue('GET "open');
  await run(page, "clear");
  await expect(page.getByText("Run a command")).toBeVisible();
});

test("collects transactions, stops at errors, confirms flushes and cancels @long", async ({ page, database }) => {
  await open(page, `/databases/${database.id}/cli`);
  await expectReply(page, "MULTI\nSET n 1\nINCR n", "QUEUED");
  await expect(page.getByText("MULTI · 2")).toBeVisible();
  expect(await database.run("GET", "n")).toBeNull();
  await expectReply(page, "EXEC", "1) OK\n2) (integer) 2");
  await run(page, "MULTI\nINCR n\nNOSUCH\nEXEC");
  await expect(last(page)).toContainText("The transaction was discarded.");

  await expectReply(page, "SELECT 1\nINCR n", "(integer) 1");
  await expect(page.getByText("db1", { exact: true })).toBeVisible();
  await expectReply(page, "SELECT 0\nGET n", '"2"');
  await run(page, "SELECT 16\nDEL n");
  await expect(last(page)).toContainText("DB index is out of range");
  await expect(input(page)).toHaveValue("DEL n");
  await run(page, "MONITOR");
  await expect(last(page).getByRole("link")).toHaveAttribute("href", /diagnostics\/monitor$/);

  await run(page, "flushall");
  await page.getByRole("dialog").getByRole("button", { name: "Cancel" }).click();
  await expect(last(page)).toContainText("Nothing was deleted.");
  expect(await database.run("GET", "n")).toBe("2");
  await run(page, "MULTI\nFLUSHDB\nEXEC");
  await page.getByRole("dialog").getByRole("textbox").fill(database.name);
  await page.getByRole("button", { name: "Delete all keys" }).click();
  await expect(last(page).locator(".cli-reply")).toHaveText("1) OK");
  await expect(input(page)).toBeFocused();
  expect(await database.run("DBSIZE")).toBe(0);

  await run(page, "BLPOP jobs 0");
  await page.getByRole("button", { name: "Cancel" }).click();
  await expect(last(page)).toContainText("Cancelled. It may have run");

  await run(page, "AUTH default hunter2");
  await expect(last(page)).toContainText("AUTH needs a connection");
  await expect(page.getByRole("log")).not.toContainText("hunter2");
  expect(await page.evaluate(() => JSON.stringify(sessionStorage))).not.toContain("hunter2");
  await page.reload();
  await input(page).fill("GET draft");
  await input(page).press("ArrowUp");
  await expect(input(page)).toHaveValue("BLPOP jobs 0");
  await input(page).press("ArrowDown");
  await expect(input(page)).toHaveValue("GET draft");
});

test("shortens a large reply, and says when an outcome is unknown @long", async ({ page, database }) => {
  await database.run("RPUSH", "list", ...Array.from({ length: 1000 }, (_, i) => i));
  await open(page, `/databases/${database.id}/cli`);
  await run(page, "LRANGE list 0 -1");
  await expect(last(page).locator(".cli-reply")).toHaveText(/ 100\) "99"…$/);
  await page.getByRole("button", { name: "Show more" }).click();
  await expect(last(page).locator(".cli-reply")).toHaveText(/ 800\) "799"…$/);
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download" }).click();
  expect(await readFile(await (await download).path(), "utf8")).toMatch(/^ {3}1\) "0"\n[^]*\n1000\) "999"\n$/);

  await page.route("**/rest", (route) => route.abort());
  await run(page, "INCR n");
  await expect(last(page)).toContainText("It may have run");
});

test("handles a 10 MB value and a long paste @long", async ({ page, database }) => {
  await database.run("SETRANGE", "large", 9_999_999, "x");
  await open(page, `/databases/${database.id}/cli`);
  await run(page, "GET large");
  await expect(last(page)).toContainText("The reply has 9.54 MiB.");
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download" }).click();
  expect((await readFile(await (await download).path())).length).toBe(10_000_000);

  await run(page, "INCR n\n".repeat(210));
  await expect(last(page).locator(".cli-reply")).toHaveText("(integer) 210", { timeout: 60_000 });
  await expect(last(page)).toBeInViewport();
  await expect(entries(page)).toHaveCount(200);
});
