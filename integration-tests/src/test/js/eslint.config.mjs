// SPDX-License-Identifier: Apache-2.0
// The lint for all JavaScript outside the console. "npm run lint" runs it from the repository's root.
import js from "@eslint/js";
import globals from "globals";

export default [
  {
    ignores: [
      "**/target/",
      // It has its own configuration.
      "control-plane/console/",
      // These predate the lint.
      "examples/{analytics,edge-limit,feature-flags,guest-book,leaderboard,sessions}/",
      "k8s/src/test/js/validate.mjs",
      "integration-tests/src/test/js/{any-node,bullmq,checks,cluster,ioredis,node-redis,upstash,upstash-kin}.mjs",
    ],
  },
  js.configs.recommended,
  {
    languageOptions: { globals: globals.nodeBuiltin },
    rules: { curly: "error", eqeqeq: "error", "no-var": "error", "prefer-const": "error" },
  },
];
