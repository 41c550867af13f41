// SPDX-License-Identifier: Apache-2.0
import { fromEscaped, fromLatin1, fromText, toEscaped, toLatin1, type Bytes } from "./bytes";

/** The server refuses a pattern with more than this between its first and last star. */
const SUBSTRING_BYTES_MAX = 256;

/** An escape of `fromEscaped`, a glob's escape, or a single byte. */
const TOKEN = /\\x[0-9a-fA-F]{2}|\\[^]|[^]/g;

function escapeGlob(literal: string): string {
  return literal.replace(/[*?[\]\\]/g, "\\$&");
}

/** The glob that matches exactly the names that start with a prefix, given with one character per byte. */
export function prefixGlob(prefix: string): Bytes {
  return fromLatin1(`${escapeGlob(prefix)}*`);
}

/** What to type into the filter to get {@link prefixGlob}. */
export function prefixFilter(prefix: string): string {
  return `${toEscaped(fromLatin1(prefix)).replace(/[*?[\]]/g, "\\$&")}*`;
}

/**
 * The glob for what was typed into the filter. Text without a wildcard matches anywhere in a name. An escaped byte such
 * as `\x2a` is never a wildcard.
 */
export function filterGlob(text: string): Bytes | undefined {
  const tokens = toLatin1(fromText(text)).match(TOKEN);
  if (tokens === null) {
    return undefined;
  }
  const glob = tokens
    .map((token) => {
      if (!token.startsWith("\\")) {
        return token;
      }
      const isGlobEscape = /^\\[*?[\]^-]$/.test(token);
      return isGlobEscape ? token : escapeGlob(unescapeToken(token));
    })
    .join("");
  if (tokens.some((token) => ["*", "?", "["].includes(token))) {
    return fromLatin1(glob);
  }
  return fromLatin1(tokens.length > SUBSTRING_BYTES_MAX ? `${glob}*` : `*${glob}*`);
}

function unescapeToken(token: string): string {
  return /^\\(x..|[nrt\\])$/.test(token) ? toLatin1(fromEscaped(token)) : token;
}
