// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from "vitest/config";

export default defineConfig({
  // Relative, so that a proxy can serve the console below any path.
  base: "./",
  cacheDir: "target/vite",
  build: {
    outDir: "target/site",
    license: { fileName: "licenses.txt" },
    // Libraries mark their modules with "use client", which matters only for server rendering.
    rolldownOptions: { checks: { moduleLevelDirective: false } },
    // The CSP forbids data: URLs.
    assetsInlineLimit: 0,
    // The first versions with light-dark().
    target: ["chrome123", "firefox120", "safari17.5"],
  },
  server: { proxy: { "/v2": process.env.CONSOLE_URL ?? "http://127.0.0.1:8000" } },
  test: { include: ["src/**/*.test.ts"] },
});
