// SPDX-License-Identifier: Apache-2.0

const integer = new Intl.NumberFormat("en-US");
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const threeDigits = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const dateTime = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium", hourCycle: "h23" });
const time = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** 1,234,567 */
export function formatCount(count: number | bigint): string {
  return integer.format(count);
}

/** 1.23M */
export function formatCompact(value: number): string {
  return compact.format(value);
}

/** "1 key", "2 keys" */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** 1.5 MiB */
export function formatBytes(bytes: number): string {
  const unit = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), BYTE_UNITS.length - 1);
  const value = bytes / 1024 ** unit;
  return `${value >= 100 ? integer.format(Math.round(value)) : threeDigits.format(value)} ${BYTE_UNITS[unit]}`;
}

/** 0.42 ms, 1.5 s, 3 min 20 s, 2 d 4 h */
export function formatDuration(millis: number): string {
  if (millis < 1000) {
    return `${threeDigits.format(millis)} ms`;
  }
  if (millis < 60_000) {
    return `${threeDigits.format(millis / 1000)} s`;
  }
  const seconds = Math.floor(millis / 1000);
  const pair = (large: number, largeUnit: string, small: number, smallUnit: string): string => {
    const rest = Math.floor((seconds % large) / small);
    return `${integer.format(Math.floor(seconds / large))} ${largeUnit}${rest === 0 ? "" : ` ${rest} ${smallUnit}`}`;
  };
  if (seconds < 3600) {
    return pair(60, "min", 1, "s");
  }
  return seconds < 86_400 ? pair(3600, "h", 60, "min") : pair(86_400, "d", 3600, "h");
}

/** In the browser's time zone. */
export function formatDateTime(epochMillis: number): string {
  return dateTime.format(epochMillis);
}

/** In the browser's time zone. */
export function formatTime(epochMillis: number): string {
  return time.format(epochMillis);
}
