// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { allowListError, entriesOf } from "./allowList";

test.each(["", "192.0.2.7", "0.0.0.0/0", "10.0.0.0/32", "::/0", "2001:DB8::/128", "::ffff:192.0.2.7"])(
  "%j is valid",
  (text) => expect(allowListError(text)).toBeUndefined(),
);

test.each([
  "example.com",
  "10.1",
  "010.0.0.1",
  "256.0.0.1",
  "10.0.0.1:80",
  "10.0.0.0/33",
  "10.0.0.0/",
  "10.0.0.0/8/8",
  "[::1]",
  "fe80::1%eth0",
  "::/129",
  "1::2::3",
])("%j is named as invalid", (entry) => expect(allowListError(`192.0.2.7\n${entry}`)).toContain(entry));

test("a list has at most 256 entries", () => {
  const list = (count: number) => Array.from({ length: count }, (_, i) => `2001:db8::${i}`).join("\n");
  expect(allowListError(list(256))).toBeUndefined();
  expect(allowListError(list(257))).toContain("at most 256");
});

test("separators and duplicates are dropped", () => {
  expect(entriesOf(" ::1,\n\n::2 ::1\n")).toEqual(["::1", "::2"]);
});
