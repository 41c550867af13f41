// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { concatBytes, equalBytes, fromLatin1, fromText, toText, type Bytes } from "../../lib/bytes";
import { hexDump, PAGE_BYTES, pageCount, pageOf } from "./pages";

function pagesOf(bytes: Bytes): Bytes[] {
  return Array.from({ length: pageCount(bytes.length) }, (_, index) => pageOf(bytes, index).bytes);
}

test.each([0, 1, 2, 3, 4])("a character that starts %i bytes before a page's end is not split", (before) => {
  const text = `${"a".repeat(PAGE_BYTES - before)}😀z`;
  const pages = pagesOf(fromText(text)).map(toText);
  expect(pages).toHaveLength(2);
  expect(pages.join("")).toBe(text);
});

test("the pages of binary data cover each byte once", () => {
  const bytes = new Uint8Array(2 * PAGE_BYTES + 10).fill(0x80);
  expect(equalBytes(concatBytes(pagesOf(bytes)), bytes)).toBe(true);
});

test("a hex dump counts from the page's start", () => {
  expect(hexDump({ bytes: fromLatin1("0123456789abcdef\n\xff"), start: PAGE_BYTES, total: 0 })).toEqual({
    offsets: "00010000\n00010010",
    hex: "30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66\n0a ff",
    ascii: "0123456789abcdef\n..",
  });
});
