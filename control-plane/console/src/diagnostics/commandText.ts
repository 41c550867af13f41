// SPDX-License-Identifier: Apache-2.0
import { fromLatin1, toQuoted } from "../lib/bytes";

/** Printable ASCII without spaces, quotes and backslashes. */
const BARE = /^[!#-&(-[\]-~]+$/;

/** One argument, given in base64, quoted as redis-cli reads it. */
export function argumentText(base64: string): string {
  const latin1 = atob(base64);
  return BARE.test(latin1) ? latin1 : toQuoted(fromLatin1(latin1));
}

/** A command, given in base64, as one line that tells its arguments apart. */
export function commandText(args: readonly string[]): string {
  return args.map(argumentText).join(" ");
}
