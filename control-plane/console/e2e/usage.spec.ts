// SPDX-License-Identifier: Apache-2.0
import { expect, open, screenshots, setVisibility, test } from "./fixtures";

test("usage shows the requests of real clients", async ({ page, database }) => {
  await database.run("SET", "city", "Lisbon");
  await Promise.all(["city", "city", "city", "missing"].map((key) => database.run("GET", key)));
  await open(page, `/databases/${database.id}/usage`);

  await expect(page.getByRole("row", { name: /^Total/ }).getByRole("cell")).toHaveText([
    "4",
    "1",
    "0",
    /B$/,
    /B·h$/,
    /USD$/,
  ]);
  await expect(page.getByRole("table", { name: "Top commands" }).getByRole("row", { name: "GET 4" })).toBeVisible();
  await expect(page.getByRole("region", { name: "Throughput" }).getByRole("img")).toHaveAccessibleName(
    /Reads: peak [\d.]*[1-9]/,
  );
  await screenshots(page, "usage");
});

test("a hidden tab sends nothing, and continues when it is shown @long", async ({ page, database }) => {
  await page.clock.install();
  await open(page, `/databases/${database.id}/usage`);
  await expect(page.getByRole("heading", { name: "Daily usage" })).toBeVisible();
  await expect(page.getByText("Loading")).toHaveCount(0);
  await setVisibility(page, "hidden");
  const fetches = await page.evaluateHandle(() => {
    const urls: string[] = [];
    const original = window.fetch;
    window.fetch = (url, options) => (urls.push(String(url)), original(url, options));
    return urls;
  });

  await page.clock.runFor(120_000);
  expect(await fetches.jsonValue()).toEqual([]);

  await setVisibility(page, "visible");
  await expect
    .poll(async () => (await page.clock.runFor(5000), (await fetches.jsonValue()).join()))
    .toContain("/stats/");
});
