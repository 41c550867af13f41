// SPDX-License-Identifier: Apache-2.0
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { canKillNodes, demoNodes } from "./demo";
import { OPERATOR_TOKEN, expect, origin, test } from "./fixtures";

const FIRST_VIEW_BYTES_MAX = 300_000;

test("the first view transfers less than 300 kB", async ({ page }) => {
  const sizes: Promise<number>[] = [];
  page.on("requestfinished", (request) => {
    if (new URL(request.url()).pathname.startsWith("/console/")) {
      sizes.push(request.sizes().then(({ responseBodySize }) => responseBodySize));
    }
  });

  // The redirect from the root keeps the fragment.
  await page.goto(`${origin()}/#token=${OPERATOR_TOKEN}`);
  await expect(page.getByRole("heading", { name: "Databases", exact: true })).toBeVisible();
  await page.waitForLoadState("networkidle");

  const total = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
  console.log(`The first view transfers ${total} bytes in ${sizes.length} files.`);
  expect(total).toBeGreaterThan(FIRST_VIEW_BYTES_MAX / 10);
  expect(total).toBeLessThan(FIRST_VIEW_BYTES_MAX);
});

test("the console works below a proxy's sub-path", async ({ context }) => {
  const outside: string[] = [];
  const proxy = createServer((request, response) => {
    const { method, headers, url = "" } = request;
    if (!url.startsWith("/meridian/")) {
      outside.push(url);
      response.writeHead(404).end();
      return;
    }
    const upstream = forward(origin() + url.slice("/meridian".length), { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(upstream.on("error", () => response.destroy()));
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  // Not the fixture's page, which allows only the demo's origin.
  const page = await context.newPage();

  try {
    await page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}/meridian/#token=${OPERATOR_TOKEN}`);
    await expect(page.getByRole("heading", { name: "Databases", exact: true })).toBeVisible();
    await expect(page.getByRole("link", { name: /^default/ })).toBeVisible();
    expect(outside).toEqual([]);
  } finally {
    await page.close();
    proxy.closeAllConnections();
    proxy.close();
  }
});

test("the console links to the manual, which can be searched", async ({ page }) => {
  test.skip(process.env.CI !== "true" && !existsSync("target/site/manual"), "run build/manual first");
  await page.goto(`${origin()}/#token=${OPERATOR_TOKEN}`);
  const link = page.getByRole("link", { name: "Manual" });

  // In this tab, where the fixture reports requests to other hosts and violations of the CSP.
  await page.goto(await link.evaluate((anchor: HTMLAnchorElement) => anchor.href));
  await expect(page.getByRole("heading", { name: "The Meridian manual" })).toBeVisible();
  await page.getByRole("textbox", { name: "Search" }).pressSequentially("lost region");
  await page.locator(".md-search-result a[href*='runbooks.html']").first().click();

  await expect(page.getByRole("heading", { name: "A lost region" })).toBeVisible();
});

test("the licence notices name the bundled libraries", async ({ request }) => {
  const notices = await (await request.get(`${origin()}/console/licenses.txt`)).text();

  for (const library of ["react-dom", "react-aria-components", "@tanstack/react-query", "lucide-react"]) {
    expect(notices).toContain(`## ${library} `);
  }
});

test("every node serves the console", async () => {
  test.skip(!canKillNodes, "needs a demo of its own");
  const answers = demoNodes().map(({ consoleUrl }) => fetch(`${consoleUrl}/console/`, { method: "HEAD" }));
  expect((await Promise.all(answers)).map(({ status }) => status)).toEqual(Array(6).fill(200));
});
