// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromLatin1, fromText, toLatin1, type Bytes } from "../../lib/bytes";
import { bytesOf, draftOf, EDITABLE_BYTES, problemOf, type Draft } from "./draft";

/** What a text area returns after it was given the draft. */
function throughTextArea(draft: Draft, edit = (text: string) => text): Bytes {
  return bytesOf(draft.notation === "opaque" ? draft : { ...draft, text: edit(draft.text.replace(/\r\n?/g, "\n")) });
}

test("every short sequence of awkward bytes survives a text area in each notation", () => {
  const pieces = ["", "\r", "\n", "\\", "n", "x41", "\0", "\xff", "\xc3\xa9", "\xef\xbb\xbf", "\xc2\x85"];
  for (const value of pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c)))) {
    for (const notation of ["text", "escaped", "hex"] as const) {
      expect(toLatin1(throughTextArea(draftOf(fromLatin1(value), notation)))).toBe(value);
    }
  }
});

test("text with CR LF is edited as text, and new lines get CR LF too", () => {
  const draft = draftOf(fromText("a\r\nb"));
  expect(draft.notation).toBe("text");
  expect(toLatin1(throughTextArea(draft, (text) => `${text}\nc`))).toBe("a\r\nb\r\nc");
});

test("mixed line ends and invalid UTF-8 are edited with escapes", () => {
  expect(draftOf(fromText("a\r\nb\n"))).toMatchObject({ notation: "escaped", text: "a\\r\nb\n" });
  expect(draftOf(fromLatin1("a\xff"))).toMatchObject({ notation: "escaped", text: "a\\xff" });
});

test("only a value above the limit is opaque", () => {
  expect(draftOf(new Uint8Array(EDITABLE_BYTES).fill(97)).notation).toBe("text");
  expect(draftOf(new Uint8Array(EDITABLE_BYTES + 1).fill(97)).notation).toBe("opaque");
});

test.each(["0", "0g", "0x41"])("the hex draft %s is refused", (text) => {
  const draft: Draft = { notation: "hex", text, lineEnd: "\n" };
  expect(problemOf(draft)).toBeDefined();
  expect(() => bytesOf(draft)).toThrow("hex digits");
});
