// SPDX-License-Identifier: Apache-2.0
import { toLossyText, type Bytes } from "../../lib/bytes";
import { formatBytes } from "../../lib/format";
import type { OpaqueDraft } from "./draft";

const STRING_BYTES_MAX = 64 * 1024 * 1024;
const NAME_BYTES_MAX = 100;

/** A name for a download that is safe on any file system. */
export function fileNameOf(key: Bytes, extension: string): string {
  const name = toLossyText(key.subarray(0, NAME_BYTES_MAX)).replace(/[^\p{L}\p{N}_-]+/gu, "_");
  return `${name || "value"}.${extension}`;
}

export async function draftOfFile(file: File): Promise<OpaqueDraft> {
  if (file.size > STRING_BYTES_MAX) {
    throw new Error(`The file has ${formatBytes(file.size)}; a value has at most ${formatBytes(STRING_BYTES_MAX)}.`);
  }
  return { notation: "opaque", bytes: new Uint8Array(await file.arrayBuffer()), fileName: file.name };
}
