// SPDX-License-Identifier: Apache-2.0

/** A Redis string: any bytes. */
export type Bytes = Uint8Array<ArrayBuffer>;

const encoder = new TextEncoder();
const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const lossyDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Control characters, invisible formatting such as bidirectional overrides, and the backslash. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\\]/gu;
const NAMED_ESCAPES: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", "\\": "\\\\" };
const CHUNK_BYTES = 0x2000;
export const UTF8_BYTES_MAX = 4;

export function fromText(text: string): Bytes {
  return encoder.encode(text);
}

/** The text, or undefined if the bytes are not valid UTF-8. */
export function toText(bytes: Bytes): string | undefined {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Replaces invalid UTF-8. Only for text that is never written back. */
export function toLossyText(bytes: Bytes): string {
  return lossyDecoder.decode(bytes);
}

/** One character per byte: an exact key for a Map or for React, which also sorts in byte order. */
export function toLatin1(bytes: Bytes): string {
  let text = "";
  for (let i = 0; i < bytes.length; i += CHUNK_BYTES) {
    // Spreading a typed array goes through its iterator, which is several times slower.
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(i, i + CHUNK_BYTES));
  }
  return text;
}

export function fromLatin1(text: string): Bytes {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    bytes[i] = text.charCodeAt(i);
  }
  return bytes;
}

export function toBase64(bytes: Bytes): string {
  return btoa(toLatin1(bytes));
}

export function toBase64Url(bytes: Bytes): string {
  return toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Accepts both alphabets; throws if the text is malformed. */
export function fromBase64(text: string): Bytes {
  return fromLatin1(atob(text.replaceAll("-", "+").replaceAll("_", "/")));
}

function hexEscapes(bytes: Bytes): string {
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
}

/** One line of printable text that identifies the bytes exactly. {@link fromEscaped} is its inverse. */
export function toEscaped(bytes: Bytes): string {
  const text = toText(bytes);
  return text === undefined
    ? toLatin1(bytes).replace(/[^ -~]|\\/g, (char) => NAMED_ESCAPES[char] ?? hexEscapes(fromLatin1(char)))
    : text.replace(UNPRINTABLE, (char) => NAMED_ESCAPES[char] ?? hexEscapes(fromText(char)));
}

/** In double quotes, as redis-cli reads it. */
export function toQuoted(bytes: Bytes): string {
  return `"${toEscaped(bytes).replaceAll('"', '\\"')}"`;
}

/** At most `max` bytes. Cuts before a character rather than inside it, which would make the text look binary. */
export function utf8Prefix(bytes: Bytes, max: number): Bytes {
  const cuts = Array.from({ length: UTF8_BYTES_MAX }, (_, back) => bytes.subarray(0, max - back));
  return cuts.find((cut) => toText(cut) !== undefined) ?? bytes.subarray(0, max);
}

/** Decodes `\xHH`, `\n`, `\r`, `\t` and `\\`. Any other backslash stands for itself. */
export function fromEscaped(text: string): Bytes {
  const decoded = toLatin1(fromText(text)).replace(
    /\\(?:x([0-9a-fA-F]{2})|[nrt\\])/g,
    (escape, hex: string | undefined) =>
      hex === undefined
        ? (Object.keys(NAMED_ESCAPES).find((char) => NAMED_ESCAPES[char] === escape) ?? escape)
        : String.fromCharCode(parseInt(hex, 16)),
  );
  return fromLatin1(decoded);
}

export function equalBytes(a: Bytes, b: Bytes): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

export function concatBytes(parts: readonly Bytes[]): Bytes {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    all.set(part, offset);
    offset += part.length;
  }
  return all;
}
