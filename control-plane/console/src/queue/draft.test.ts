// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { asHttpHeaders, EMPTY_DRAFT, headersProblem, optionsOf } from "./draft";

test("typed headers are forwarded, and replace neither an option nor the credential", () => {
  const headers = "Content-Type: text/csv\n\nAuthorization: Bearer x\nUpstash-Delay: 1d\nX-A: 1\nX-A: 2";
  expect(optionsOf({ ...EMPTY_DRAFT, headers, retries: " 0 " })).toEqual({
    "upstash-method": "POST",
    "upstash-retries": "0",
    "content-type": "text/csv",
    "upstash-forward-Authorization": "Bearer x",
    "upstash-forward-Upstash-Delay": "1d",
    "upstash-forward-X-A": "1, 2",
  });
});

test("a malformed header is reported by its line", () => {
  expect(headersProblem("A: 1\n")).toBeUndefined();
  expect(headersProblem("A: 1\nno name: 2")).toContain("Line 2");
});

test("values are sent as UTF-8", () => {
  expect(asHttpHeaders({ a: "Ł" })).toEqual({ a: "\xc5\x81" });
});
