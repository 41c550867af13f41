// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import type { Redis } from "../api/redis";
import { asArray, asMap, asText, type Reply } from "../api/resp";

/** An argument in `COMMAND DOCS`. */
export interface ArgumentDoc {
  name: string;
  type: string;
  token?: string;
  isOptional: boolean;
  isMultiple: boolean;
  repeatsToken: boolean;
  /** The members of a `block`, or the alternatives of a `oneof`. */
  arguments: ArgumentDoc[];
}

export interface CommandDoc {
  /** In upper case, with its container: `CLIENT LIST`. */
  name: string;
  summary: string;
  group: string;
  arguments: ArgumentDoc[];
  subcommands: Docs;
}

/** Commands by the last word of their name, in alphabetical order. */
export type Docs = ReadonlyMap<string, CommandDoc>;

function parseArgument(reply: Reply): ArgumentDoc {
  const fields = asMap(reply);
  const flags = asArray(fields.get("flags") ?? []).map(asText);
  return {
    name: asText(fields.get("display_text") ?? fields.get("name")),
    type: asText(fields.get("type")),
    token: fields.has("token") ? asText(fields.get("token")) : undefined,
    isOptional: flags.includes("optional"),
    isMultiple: flags.includes("multiple"),
    repeatsToken: flags.includes("multiple_token"),
    arguments: asArray(fields.get("arguments") ?? []).map(parseArgument),
  };
}

/** Reads the reply of `COMMAND DOCS`, without the commands that only nodes may send. */
export function parseDocs(reply: Reply): Docs {
  const docs: [string, CommandDoc][] = [];
  for (const [key, doc] of asMap(reply)) {
    const fields = asMap(doc);
    const flags = asArray(fields.get("doc_flags") ?? []).map(asText);
    const name = key.toUpperCase().replace("|", " ");
    if (!flags.includes("syscmd")) {
      docs.push([
        name.slice(name.indexOf(" ") + 1),
        {
          name,
          summary: asText(fields.get("summary") ?? ""),
          group: asText(fields.get("group") ?? ""),
          arguments: asArray(fields.get("arguments") ?? []).map(parseArgument),
          subcommands: parseDocs(fields.get("subcommands") ?? []),
        },
      ]);
    }
  }
  return new Map(docs.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The subcommand that the first two upper-case words name, or else the command that the first one names. */
export function findDoc(docs: Docs, [name = "", subcommand = ""]: readonly string[]): CommandDoc | undefined {
  const doc = docs.get(name);
  return doc?.subcommands.get(subcommand) ?? doc;
}

const KEPT_MILLIS = 3_600_000;

/** All databases have the same commands, so one reply serves them all. */
export function docsQuery(redis: Redis) {
  return queryOptions({
    queryKey: ["command-docs"],
    queryFn: async ({ signal }) => parseDocs(await redis.read(["COMMAND", "DOCS"], signal)),
    staleTime: KEPT_MILLIS,
    gcTime: KEPT_MILLIS,
  });
}
