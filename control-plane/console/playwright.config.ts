// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from "@playwright/test";

/** The browser must not call its vendor's services while the tests run. */
const CHROMIUM_FLAGS = [
  "--disable-gpu",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-domain-reliability",
  "--disable-sync",
  "--no-pings",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
];

export default defineConfig({
  testDir: "e2e",
  outputDir: "target/playwright",
  globalSetup: "./e2e/demo.ts",
  // With one worker the projects run in this order, so a killed node disturbs no other test.
  workers: 1,
  projects: [
    { name: "steady", grepInvert: /@disruptive/ },
    { name: "disruptive", grep: /@disruptive/ },
  ],
  forbidOnly: process.env.CI === "true",
  // A broken sign-in would otherwise make every test wait for its timeout.
  maxFailures: process.env.CI === "true" ? 3 : 0,
  timeout: 120_000,
  expect: { timeout: 30_000 },
  reporter: "list",
  use: {
    viewport: { width: 1280, height: 800 },
    actionTimeout: 30_000,
    permissions: ["clipboard-read", "clipboard-write"],
    screenshot: "only-on-failure",
    launchOptions: { executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: CHROMIUM_FLAGS },
  },
});
