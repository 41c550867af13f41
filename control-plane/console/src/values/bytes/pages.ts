// SPDX-License-Identifier: Apache-2.0
import type { Bytes } from "../../lib/bytes";

export const PAGE_BYTES = 64 * 1024;

/** A page is read with this many bytes of the next one, to complete its last character. */
export const OVERLAP_BYTES = 3;

const LINE_BYTES = 16;
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** A part of a string. */
export interface BytesPage {
  bytes: Bytes;
  start: number;
  /** The length of the whole string. */
  total: number;
}

export function pageCount(total: number): number {
  return Math.max(1, Math.ceil(total / PAGE_BYTES));
}

function continuationBytesAt(bytes: Bytes, offset: number): number {
  let count = 0;
  while (count < OVERLAP_BYTES && ((bytes[offset + count] ?? 0) & 0xc0) === 0x80) {
    count++;
  }
  return count;
}

/**
 * Moves a page's bounds so that they split no UTF-8 character. Each byte still belongs to exactly one page.
 *
 * @param window the page's bytes and the overlap
 */
export function alignedPage(window: Bytes, index: number, total: number): BytesPage {
  const from = index === 0 ? 0 : continuationBytesAt(window, 0);
  const to = PAGE_BYTES + continuationBytesAt(window, PAGE_BYTES);
  return { bytes: window.subarray(from, to), start: index * PAGE_BYTES + from, total };
}

export function pageOf(bytes: Bytes, index: number): BytesPage {
  const start = index * PAGE_BYTES;
  return alignedPage(bytes.subarray(start, start + PAGE_BYTES + OVERLAP_BYTES), index, bytes.length);
}

function lines(bytes: Bytes, format: (line: Bytes, offset: number) => string): string {
  return Array.from({ length: Math.ceil(bytes.length / LINE_BYTES) }, (_, i) =>
    format(bytes.subarray(i * LINE_BYTES, (i + 1) * LINE_BYTES), i * LINE_BYTES),
  ).join("\n");
}

export function toHexLines(bytes: Bytes): string {
  return lines(bytes, (line) => Array.from(line, (byte) => HEX[byte]).join(" "));
}

/** The three columns of a hex dump. */
export function hexDump({ bytes, start }: BytesPage): { offsets: string; hex: string; ascii: string } {
  return {
    offsets: lines(bytes, (_, offset) => (start + offset).toString(16).padStart(8, "0")),
    hex: toHexLines(bytes),
    ascii: lines(bytes, (line) => String.fromCharCode(...line).replace(/[^ -~]/g, ".")),
  };
}
