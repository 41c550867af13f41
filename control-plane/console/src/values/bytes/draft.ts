// SPDX-License-Identifier: Apache-2.0
import { fromEscaped, fromLatin1, fromText, toEscaped, toText, type Bytes } from "../../lib/bytes";
import { toHexLines } from "./pages";

/** Text areas become slow with more. */
export const EDITABLE_BYTES = 128 * 1024;

export type Notation = "text" | "escaped" | "hex";

export interface TypedDraft {
  notation: Notation;
  text: string;
  /** What a line break stands for in the notation `text`. A text area turns each CR LF into LF. */
  lineEnd: "\n" | "\r\n";
}

/** Bytes that are not shown for editing: a file, or a large stored value. */
export interface OpaqueDraft {
  notation: "opaque";
  bytes: Bytes;
  fileName?: string;
}

/** A value that is being edited. Unless the user changes it, it converts back to exactly the same bytes. */
export type Draft = TypedDraft | OpaqueDraft;

export const EMPTY_DRAFT: Draft = { notation: "text", text: "", lineEnd: "\n" };

function asPlainText(bytes: Bytes): TypedDraft | undefined {
  const stored = toText(bytes);
  if (stored === undefined) {
    return undefined;
  }
  const lineEnd = stored.includes("\r\n") && !/(?<!\r)\n/.test(stored) ? "\r\n" : "\n";
  const text = stored.replaceAll(lineEnd, "\n");
  return /[^\P{Cc}\n\t]/u.test(text) ? undefined : { notation: "text", text, lineEnd };
}

/** Escapes, but keeps line feeds as line breaks. */
export function toEscapedLines(bytes: Bytes): string {
  return toEscaped(bytes).replace(/\\[\\n]/g, (escape) => (escape === "\\n" ? "\n" : escape));
}

/** Falls back to escapes if plain text would lose or hide a byte. */
export function draftOf(bytes: Bytes, notation: Notation = "text"): Draft {
  if (bytes.length > EDITABLE_BYTES) {
    return { notation: "opaque", bytes };
  }
  if (notation === "hex") {
    return { notation, text: toHexLines(bytes), lineEnd: "\n" };
  }
  const plain = notation === "text" ? asPlainText(bytes) : undefined;
  return plain ?? { notation: "escaped", text: toEscapedLines(bytes), lineEnd: "\n" };
}

/** Why the draft does not stand for any bytes, if so. */
export function problemOf(draft: Draft): string | undefined {
  if (draft.notation !== "hex") {
    return undefined;
  }
  const digits = draft.text.replace(/\s/g, "");
  return digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits)
    ? undefined
    : "Enter pairs of hex digits, such as 0d 0a.";
}

/** Throws if the draft has a {@link problemOf problem}. */
export function bytesOf(draft: Draft): Bytes {
  const problem = problemOf(draft);
  if (problem !== undefined) {
    throw new Error(problem);
  }
  switch (draft.notation) {
    case "opaque":
      return draft.bytes;
    case "text":
      return fromText(draft.text.replaceAll("\n", draft.lineEnd));
    case "escaped":
      return fromEscaped(draft.text);
    case "hex":
      return fromLatin1(draft.text.replace(/\s/g, "").replace(/../g, (hex) => String.fromCharCode(parseInt(hex, 16))));
  }
}
