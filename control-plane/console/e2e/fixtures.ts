// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from "node:crypto";
import AxeBuilder from "@axe-core/playwright";
import { test as base, expect, type Page } from "@playwright/test";

export { expect };

export const API_KEY = "demo-key";
export const OPERATOR_TOKEN = "demo-operator-token";

/** Would request an image and run a script if it were ever parsed as HTML. */
export const HTML = `<img src=x onerror="document.title='injected'"><b>bold</b>`;

/** The origin of the demo's console port. */
export const origin = () => process.env.CONSOLE_URL as string;

/** Calls the management API. */
export async function api(method: string, path: string, body?: unknown, token = API_KEY) {
  const response = await fetch(`${origin()}/v2${path}`, {
    method,
    headers: { Authorization: `Bearer ${token}` },
    body: body === undefined ? undefined : JSON.stringify(body),
  });
  const text = await response.text();
  expect(response.ok, `${method} ${path}: ${text}`).toBe(true);
  return JSON.parse(text);
}

export async function createDatabase(settings: Record<string, unknown> = {}) {
  const name = `test-${randomUUID().slice(0, 8)}`;
  const record = await api("POST", "/redis/database", { database_name: name, primary_region: "us-east", ...settings });
  return {
    id: record.database_id as string,
    name: record.database_name as string,
    record,
    /** Runs a command at the database's own REST port, not through the console's. */
    async run(...command: (string | number)[]) {
      const response = await fetch(record.rest_url, {
        method: "POST",
        headers: { Authorization: `Bearer ${record.rest_token}`, "Meridian-Consistency": "linearizable" },
        body: JSON.stringify(command),
      });
      const { result, error } = await response.json();
      expect(error).toBeUndefined();
      return result;
    },
  };
}

/** Opens a view, such as `/databases`, with a token in the session. */
export async function open(page: Page, path: string, token = API_KEY) {
  await page.goto(`${origin()}/console/favicon.svg`);
  await page.evaluate((value) => {
    sessionStorage.clear();
    sessionStorage.setItem("meridian.token", value);
  }, token);
  await page.goto(`${origin()}/console/#${path}`);
}

/** Fails on any serious or critical finding of axe. */
export async function expectAccessible(page: Page) {
  // React Aria announces a pending button by reference, and keeps that for seconds after its dialog has closed.
  const { violations } = await new AxeBuilder({ page }).exclude("[data-live-announcer]").setLegacyMode().analyze();
  const serious = violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(({ id, nodes }) => `${id}: ${nodes.map((node) => `${node.html} ${node.failureSummary}`).join("\n")}`);
  expect(serious).toEqual([]);
}

/**
 * Checks the current view with axe, and that it fits into 360 px. With SCREENSHOTS=1, also checks the dark theme, and
 * saves pictures in target/screenshots.
 */
export async function screenshots(page: Page, name: string) {
  const saves = process.env.SCREENSHOTS === "1";
  const save = (variant: string) => page.screenshot({ path: `target/screenshots/${name}-${variant}.png` });
  const size = page.viewportSize() ?? { width: 1280, height: 800 };
  if (saves) {
    await save("light");
    await page.emulateMedia({ colorScheme: "dark" });
    await save("dark");
    await expectAccessible(page);
    await page.emulateMedia({ colorScheme: "light" });
  }
  await expectAccessible(page);
  await page.setViewportSize({ width: 360, height: 780 });
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(360);
  if (saves) {
    await save("360");
  }
  await page.setViewportSize(size);
}

export const test = base.extend<{ database: Awaited<ReturnType<typeof createDatabase>> }>({
  /** Fails the test on a request to another origin, an uncaught error or a violation of the CSP. */
  page: async ({ page }, use) => {
    const problems: string[] = [];
    await page.emulateMedia({ reducedMotion: "reduce" });
    page.on("request", (request) => {
      if (new URL(request.url()).origin !== origin()) {
        problems.push(`request to ${request.url()}`);
      }
    });
    page.on("pageerror", (error) => problems.push(String(error.stack)));
    page.on("console", (message) => {
      if (message.text().includes("Content Security Policy")) {
        problems.push(message.text());
      }
    });
    await use(page);
    expect(problems).toEqual([]);
  },

  /** An empty database, which is deleted after the test. */
  // eslint-disable-next-line no-empty-pattern -- Playwright requires the pattern.
  database: async ({}, use) => {
    const database = await createDatabase();
    await use(database);
    // The test may have deleted it already.
    await fetch(`${origin()}/v2/redis/database/${database.id}`, {
      method: "DELETE",
      headers: { Authorization: `Bearer ${API_KEY}` },
    });
  },
});

/** Makes the page believe that its tab is hidden or visible. */
export function setVisibility(page: Page, state: "hidden" | "visible") {
  return page.evaluate((value) => {
    Object.defineProperty(document, "visibilityState", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  }, state);
}
