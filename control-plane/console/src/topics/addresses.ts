// SPDX-License-Identifier: Apache-2.0
import { useDatabase } from "../api/database";
import { fromBase64, fromText, toBase64Url, toLossyText } from "../lib/bytes";
import { paths } from "../lib/paths";

interface Addresses {
  base: string;
  topics: string;
  groups: string;
  topic: (name: string) => string;
  group: (name: string) => string;
}

/** The addresses of the views of the open database's topics. */
export function useAddresses(): Addresses {
  const base = paths.database(useDatabase().database_id, "topics");
  return {
    base,
    topics: `${base}/list`,
    groups: `${base}/groups`,
    topic: (name) => `${base}/list/${encodeURIComponent(name)}`,
    // A group's name may be any text. The prefix gives the empty one an address too.
    group: (name) => `${base}/groups/g${toBase64Url(fromText(name))}`,
  };
}

/** The group that the last part of an address names, unless that is malformed. */
export function groupOf(part: string): string | undefined {
  return /^g[\w-]*$/.test(part) && part.length % 4 !== 2 ? toLossyText(fromBase64(part.slice(1))) : undefined;
}
