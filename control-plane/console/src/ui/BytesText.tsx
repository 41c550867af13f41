// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { toEscaped, utf8Prefix, type Bytes } from "../lib/bytes";

/** For every field that is read with `fromEscaped`. */
export const ESCAPES_HINT = "\\xHH is one byte; \\r, \\n, \\t and \\\\ work too.";

/** Users' bytes as escaped text, shortened to `max` bytes. */
export function BytesText({ bytes, max = 256 }: { bytes: Bytes; max?: number }): ReactNode {
  if (bytes.length === 0) {
    return <i className="muted">(empty)</i>;
  }
  return <bdi className="mono">{bytes.length > max ? `${toEscaped(utf8Prefix(bytes, max))}…` : toEscaped(bytes)}</bdi>;
}
