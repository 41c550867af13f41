// SPDX-License-Identifier: Apache-2.0
import http from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { Page } from "@playwright/test";
import { api, test as base, createDatabase, expect, open, origin } from "./fixtures";
import { valuePane } from "./values";

interface Balancer {
  /** The next command that matches is applied, and then the browser's connection is closed. */
  loses?: RegExp;
  /** Requests that match are served from this database, as by a node that is behind. */
  lags?: { commands: RegExp; databaseId: string };
}

/** The page talks to a real proxy, because the browser repeats a request only if a real socket closes. */
const test = base.extend<{ balancer: Balancer }>({
  // eslint-disable-next-line no-empty-pattern -- Playwright requires the pattern.
  balancer: async ({}, use) => {
    const balancer: Balancer = {};
    const target = origin();
    const server = http.createServer({ keepAliveTimeout: 120_000 }, async (request, response) => {
      const body = await buffer(request).catch(() => Buffer.alloc(0));
      const { url = "", method, headers } = request;
      const isEncoded = headers["meridian-request-encoding"] === "base64" && body.length > 0;
      const commands = isEncoded ? JSON.parse(body.toString()).flat().map(atob).join(" ") : "";
      const { lags } = balancer;
      const path = lags?.commands.test(commands) ? url.replace(/(?<=database\/)[^/]+/, lags.databaseId) : url;
      const forwarded = http.request(target + path, { method, headers, agent: false }, (answer) => {
        if (balancer.loses?.test(commands) && answer.statusCode === 200) {
          balancer.loses = undefined;
          answer.resume();
          request.socket.destroy();
        } else {
          answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
        }
      });
      forwarded.on("error", () => response.destroy()).end(body);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    process.env.CONSOLE_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await use(balancer);
    process.env.CONSOLE_URL = target;
    server.close().closeAllConnections();
  },
});

test("a write whose response is lost is applied once", async ({ database, balancer, page }) => {
  const pane = valuePane(page, database.id);
  await database.run("RPUSH", "jobs", "x", "x", "y");
  await pane.show("jobs");
  await pane.press("Remove element 0");
  balancer.loses = /^EVAL /;
  await pane.dialog.locator("button[type=submit]").click();
  // A browser repeats the request only on a connection that it has used before. Otherwise the outcome is unknown.
  await expect
    .poll(async () => !(await pane.dialog.isVisible()) || pane.dialog.getByRole("alert").isVisible())
    .toBe(true);
  expect(balancer.loses).toBeUndefined();
  expect(await database.run("LRANGE", "jobs", 0, -1)).toEqual(["x", "y"]);
});

test("an edit of what a lagging node served does not overwrite a newer value @long", async ({
  database,
  balancer,
  page,
}) => {
  const behind = await createDatabase();
  await behind.run("SET", "config", "a=1 b=1");
  await database.run("SET", "config", "a=1 b=2");
  balancer.lags = { commands: /GETRANGE/, databaseId: behind.id };
  const pane = valuePane(page, database.id);
  await pane.show("config");
  await pane.press("Edit");
  await expect(pane.dialog.getByRole("textbox")).toHaveValue("a=1 b=1");
  balancer.lags = undefined;
  await pane.dialog.getByRole("textbox").fill("a=9 b=1");
  await pane.saveFails("Somebody changed this value");
  expect(await database.run("GET", "config")).toBe("a=1 b=2");
  await api("DELETE", `/redis/database/${behind.id}`);
});

test("a full database, which refuses idempotency keys, still lets a key be deleted @long", async ({
  database,
  page,
}) => {
  await database.run("SET", "small", "x");
  await database.run("SETRANGE", "large", 2 << 20, "x");
  await api("PATCH", `/redis/database/${database.id}`, { limits: { memory_bytes: 1 << 20 } });
  await expect.poll(() => database.run("SET", "small", "x").catch(() => "refused")).toBe("refused");
  const pane = valuePane(page, database.id);
  await pane.show("small");
  await pane.press("Edit");
  await pane.saveFails("The database is full");
  await pane.cancel();
  await page.getByRole("button", { name: "Delete the key" }).click();
  await pane.save();
  expect(await database.run("EXISTS", "small")).toBe(0);
});

async function runInCli(page: Page, databaseId: string, line: string) {
  await open(page, `/databases/${databaseId}/cli`);
  await page.getByRole("textbox", { name: "Command" }).fill(line);
  await page.keyboard.press("Enter");
  const result = page.locator(".cli-entry").last();
  await expect(result).toContainText(/UNKNOWN|may have run|\(error\)|"[ab]"/);
  return result;
}

test("a blocking pop whose response is lost takes one element @long", async ({ database, balancer, page }) => {
  await database.run("RPUSH", "jobs", "a", "b");
  balancer.loses = /^BLPOP /;
  const result = await runInCli(page, database.id, "BLPOP jobs 0");
  expect(await database.run("LRANGE", "jobs", 0, -1)).toEqual(["b"]);
  await expect(result).toContainText(/UNKNOWN|may have run/);
});

test("a pop in a full database whose response is lost takes one element @long", async ({
  database,
  balancer,
  page,
}) => {
  await database.run("RPUSH", "jobs", "a", "b");
  await database.run("SETRANGE", "large", 2 << 20, "x");
  await api("PATCH", `/redis/database/${database.id}`, { limits: { memory_bytes: 1 << 20 } });
  await expect.poll(() => database.run("SET", "small", "x").catch(() => "refused")).toBe("refused");
  balancer.loses = /^LPOP /;
  await runInCli(page, database.id, "LPOP jobs");
  expect(await database.run("LRANGE", "jobs", 0, -1)).toEqual(["b"]);
});

test("a script that imitates the refusal of its idempotency key runs once @long", async ({ database, page }) => {
  const refusal = String.raw`OOM command not allowed when used memory > \39maxmemory\39.`;
  const script = `redis.call([[INCR]], KEYS[1]) return {err="${refusal}"}`;
  await runInCli(page, database.id, `EVAL '${script}' 1 n`);
  await expect(page.locator(".cli-reply").last()).toContainText("> 'maxmemory'");
  expect(await database.run("GET", "n")).toBe("1");
});
