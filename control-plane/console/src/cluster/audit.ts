// SPDX-License-Identifier: Apache-2.0
import { api } from "../api/http";
import { matcherOf } from "../lib/wordFilter";

export const LINES_MAX = 500;

export type AuditKind = "all" | "order" | "command" | "login";

/** A row of the table, from either log. Empty fields are unknown. */
export interface AuditLine {
  time_millis: number;
  who: string;
  from: string;
  what: string;
  database: string;
  /** The node that recorded it, or the owner whose log has it. */
  origin: string;
  result: string;
  reason: string;
  /** How many suppressed events it stands for. */
  more: number;
}

export interface AuditLog {
  lines: AuditLine[];
  missing_nodes: string[];
}

interface NodeAudit {
  lines: (Omit<AuditLine, "origin"> & { node: string })[];
  missing_nodes: string[];
}

interface AccountAuditEntry {
  timestamp: number;
  actor: string;
  ip: string;
  action_string: string;
  secondary_entity: string;
  customer_id: string;
}

export async function readNodeAudit(kind: AuditKind, signal: AbortSignal): Promise<AuditLog> {
  const query = { kind: kind === "all" ? undefined : kind, limit: LINES_MAX };
  const log = await api<NodeAudit>("/cluster/audit", { query, signal });
  return { ...log, lines: log.lines.map((line) => ({ ...line, origin: line.node })) };
}

/** This log has only the changes that were made. */
export async function readAccountAudit(signal: AbortSignal): Promise<AuditLog> {
  const entries = await api<AccountAuditEntry[]>("/auditlogs", { query: { limit: LINES_MAX }, signal });
  const lines = entries.map((entry) => ({
    time_millis: entry.timestamp * 1000,
    who: entry.actor,
    from: entry.ip,
    what: `${entry.action_string}: ${entry.secondary_entity}`,
    database: "",
    origin: entry.customer_id,
    result: "done",
    reason: "",
    more: 0,
  }));
  return { lines, missing_nodes: [] };
}

/** Whether each word of the filter occurs in some field, and no `-word`. */
export function matches(line: AuditLine, filter: string): boolean {
  const { who, from, what, database, origin, result, reason } = line;
  return matcherOf(filter)(who, from, what, database, origin, result, reason);
}
