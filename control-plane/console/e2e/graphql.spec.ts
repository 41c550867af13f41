// SPDX-License-Identifier: Apache-2.0
import type { Page } from "@playwright/test";
import { expect, HTML, open, screenshots, test } from "./fixtures";

const editor = (page: Page) => page.getByRole("textbox", { name: "Query" });
const response = (page: Page) => page.getByRole("group", { name: "Response" });

/** fill() selects the text in the DOM, and CodeMirror may restore its own selection before the text is inserted. */
async function clear(page: Page) {
  await editor(page).press("ControlOrMeta+A");
  await editor(page).press("Backspace");
  await expect(editor(page)).toHaveText("");
}

async function run(page: Page, query: string, variables = "") {
  await page.getByRole("textbox", { name: "Variables" }).fill(variables);
  await clear(page);
  await page.keyboard.insertText(query);
  await expect(editor(page)).toHaveText(query);
  await editor(page).press("Control+Enter");
}

test("runs mutations, queries and subscriptions, and offers the schema's fields", async ({ page, database }) => {
  await database.run("HSET", "key", "html", HTML);
  await open(page, `/databases/${database.id}/graphql`);
  await run(page, 'mutation ($n: Int64!) { redisIncrBy(key: "n", increment: $n) }', '{"n": 9007199254740993}');
  await expect(response(page)).toContainText("9007199254740993");
  expect(await database.run("GET", "n")).toBe("9007199254740993");

  await page.getByLabel("Filter the fields").fill("hget");
  await page.getByRole("button", { name: /^redisHGetAll/ }).click();
  await page.getByRole("button", { name: "Run", exact: true }).click();
  await expect(response(page)).toContainText(JSON.stringify(HTML));
  await screenshots(page, "graphql");

  await clear(page);
  await editor(page).pressSequentially("{ redisHGetA");
  await page.getByRole("option", { name: /redisHGetAll/ }).click();
  await expect(editor(page)).toHaveText("{ redisHGetAll}");

  await run(page, "{ redisNope }");
  await expect(page.getByRole("alert")).toContainText("redisNope");

  await run(page, 'subscription { redisSubscribe(channels: ["news"]) { message } }');
  await expect(page.getByText("Subscribed.")).toBeVisible();
  await database.run("PUBLISH", "news", "extra");
  await expect(response(page)).toContainText("extra");
  await page.getByRole("button", { name: "Stop" }).click();
  await expect.poll(() => database.run("PUBLISH", "news", "late")).toBe(0);
});
