// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { toEscaped, toText, type Bytes } from "../lib/bytes";

const UTF8_BYTES_MAX = 4;

/** Cuts before a character rather than inside it, which would make the text look binary. */
function prefixOf(bytes: Bytes, length: number): Bytes {
  const cuts = Array.from({ length: UTF8_BYTES_MAX }, (_, back) => bytes.subarray(0, length - back));
  return cuts.find((cut) => toText(cut) !== undefined) ?? bytes.subarray(0, length);
}

/** Users' bytes as escaped text, shortened to `max` bytes. */
export function BytesText({ bytes, max = 256 }: { bytes: Bytes; max?: number }): ReactNode {
  if (bytes.length === 0) {
    return <i className="muted">(empty)</i>;
  }
  return <bdi className="mono">{bytes.length > max ? `${toEscaped(prefixOf(bytes, max))}…` : toEscaped(bytes)}</bdi>;
}
