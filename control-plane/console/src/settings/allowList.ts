// SPDX-License-Identifier: Apache-2.0
const ENTRIES_MAX = 256;
const DECIMAL = /^(0|[1-9]\d{0,2})$/;

const isUpTo = (text: string, max: number): boolean => DECIMAL.test(text) && Number(text) <= max;

function isIpv4(text: string): boolean {
  const parts = text.split(".");
  return parts.length === 4 && parts.every((part) => isUpTo(part, 255));
}

function isIpv6(text: string): boolean {
  return /^[\da-f:.]+$/i.test(text) && URL.canParse(`http://[${text}]`);
}

function isEntry(entry: string): boolean {
  const [address = "", bits, ...rest] = entry.split("/");
  const fits = (max: number): boolean => bits === undefined || isUpTo(bits, max);
  return rest.length === 0 && (isIpv4(address) ? fits(32) : isIpv6(address) && fits(128));
}

/** Entries are separated by lines, spaces or commas. */
export function entriesOf(text: string): string[] {
  return [...new Set(text.split(/[\s,]+/).filter((entry) => entry !== ""))];
}

/** Why the server would refuse this allow-list, if it would. */
export function allowListError(text: string): string | undefined {
  const entries = entriesOf(text);
  const invalid = entries.find((entry) => !isEntry(entry));
  if (invalid !== undefined) {
    return `“${invalid.slice(0, 60)}” is not an IP address or a CIDR block. Host names and ports are not allowed.`;
  }
  return entries.length > ENTRIES_MAX ? `Use at most ${ENTRIES_MAX} entries; these are ${entries.length}.` : undefined;
}
