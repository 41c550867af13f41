// SPDX-License-Identifier: Apache-2.0
import { formatBytes, formatCount, formatDuration } from "../lib/format";

/** One of the API's `limits`, and how people read and enter it. */
export interface Limit {
  field: string;
  label: string;
  /** The unit in which it is entered, and how many of the API's units that is. */
  unit?: { name: string; factor: number };
  format: (value: number) => string;
  /** Whether it is only on or off. */
  isSwitch?: boolean;
  /** What 0 means, if it is allowed. */
  zero?: string;
  /** What applies if it is not set. */
  unset: string;
}

const NODE_DEFAULT = "The node’s default";
const KIB = { name: "KiB", factor: 1024 };
const MIB = { name: "MiB", factor: 1024 * 1024 };
const SECONDS = { name: "seconds", factor: 1000 };

export const LIMITS: readonly Limit[] = [
  { field: "memory_bytes", label: "Memory", unit: MIB, format: formatBytes, unset: NODE_DEFAULT },
  { field: "connections", label: "Connections per node", format: formatCount, unset: NODE_DEFAULT },
  { field: "commands_per_second", label: "Commands per second and node", format: formatCount, unset: "No limit" },
  { field: "commands_per_day", label: "Commands per day", format: formatCount, unset: "No limit" },
  { field: "messages_per_day", label: "Queue messages per day", format: formatCount, unset: NODE_DEFAULT },
  { field: "topic_disk_bytes", label: "Disk for topics", unit: MIB, format: formatBytes, unset: NODE_DEFAULT },
  { field: "request_bytes", label: "Request size", unit: KIB, format: formatBytes, unset: NODE_DEFAULT },
  { field: "reply_bytes", label: "Reply size", unit: KIB, format: formatBytes, unset: NODE_DEFAULT },
  { field: "script_steps", label: "Steps per script", format: formatCount, unset: NODE_DEFAULT },
  {
    field: "time_per_minute_millis",
    label: "Time for long commands, per minute",
    unit: SECONDS,
    format: formatDuration,
    zero: "No limit",
    unset: NODE_DEFAULT,
  },
  {
    field: "sleep_after_millis",
    label: "Idle time before sleep",
    unit: SECONDS,
    format: formatDuration,
    zero: "Never",
    unset: NODE_DEFAULT,
  },
  {
    field: "cold_values",
    label: "Cold values on disk",
    isSwitch: true,
    format: () => "On",
    zero: "Off",
    unset: "On if the limit exceeds a node’s memory",
  },
];

export function describeLimit(limit: Limit, value: number | undefined): string {
  if (value === undefined) {
    return limit.unset;
  }
  return value === 0 && limit.zero !== undefined ? limit.zero : limit.format(value);
}

/** The text for an input. Seven decimals are enough to give back every byte of a MiB. */
export function limitText(limit: Limit, value: number | undefined): string {
  return value === undefined ? "" : String(Number((value / (limit.unit?.factor ?? 1)).toFixed(7)));
}

/** The value in the API's unit, or undefined if the text is not a valid number. */
export function parseLimit(limit: Limit, text: string): number | undefined {
  const pattern = limit.unit === undefined ? /^\d+$/ : /^\d+(\.\d+)?$/;
  const value = Math.round(Number(text) * (limit.unit?.factor ?? 1));
  // A tiny amount must not be rounded to 0, which lifts the limit.
  const isAllowed = value > 0 || (limit.zero !== undefined && Number(text) === 0);
  return pattern.test(text.trim()) && Number.isSafeInteger(value) && isAllowed ? value : undefined;
}
