// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromBase64, fromEscaped, fromText, toBase64Url, toEscaped, toText, utf8Prefix } from "./bytes";

const ALL_BYTES = Uint8Array.from({ length: 256 }, (_, i) => i);

test.each([ALL_BYTES, fromText("\\x41 \\n \n é \u202e \ufeff"), fromText("\ufeffbom"), new Uint8Array()])(
  "escaping and base64 are reversible",
  (bytes) => {
    expect(fromEscaped(toEscaped(bytes))).toEqual(bytes);
    expect(fromBase64(toBase64Url(bytes))).toEqual(bytes);
  },
);

test("readable text stays, and invisible characters are escaped", () => {
  expect(toEscaped(fromText("café\t\u202e"))).toBe("café\\t\\xe2\\x80\\xae");
});

test("invalid UTF-8 is not text", () => {
  expect(toText(Uint8Array.of(0xff))).toBeUndefined();
});

test("a prefix ends before a partial character, unless the bytes are binary anyway", () => {
  expect(toText(utf8Prefix(fromText("a😀b"), 4))).toBe("a");
  expect(utf8Prefix(ALL_BYTES, 200)).toHaveLength(200);
});
