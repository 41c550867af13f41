// SPDX-License-Identifier: Apache-2.0
import { useDatabase } from "../api/database";
import { fromBase64, fromText, toBase64Url, toLossyText } from "../lib/bytes";
import { paths } from "../lib/paths";
import type { RunIdentity } from "./types";

interface Addresses {
  base: string;
  message: (id: string) => string;
  run: (run: RunIdentity) => string;
}

/** The addresses of the views of the open database's queue. */
export function useAddresses(): Addresses {
  const base = paths.database(useDatabase().database_id, "queue");
  return {
    base,
    message: (id) => `${base}/messages/${encodeURIComponent(id)}`,
    // A run's id may be any text.
    run: (run) => `${base}/workflows/${run.workflowRunCreatedAt}-${toBase64Url(fromText(run.workflowRunId))}`,
  };
}

/** The run that the last part of an address names, unless that is malformed. */
export function runOf(part: string): RunIdentity | undefined {
  const [, createdAt, id] = /^(\d{1,15})-([\w-]+)$/.exec(part) ?? [];
  return id === undefined || id.length % 4 === 1
    ? undefined
    : { workflowRunId: toLossyText(fromBase64(id)), workflowRunCreatedAt: Number(createdAt) };
}
