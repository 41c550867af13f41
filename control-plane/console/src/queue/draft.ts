// SPDX-License-Identifier: Apache-2.0
import { fromText, toLatin1 } from "../lib/bytes";

/** The form of a message or of a schedule. Empty options have their defaults. */
export interface Draft {
  destination: string;
  method: string;
  body: string;
  headers: string;
  delay: string;
  retries: string;
  queue: string;
  label: string;
}

export const EMPTY_DRAFT: Draft = {
  destination: "",
  method: "POST",
  body: "",
  headers: "Content-Type: application/json",
  delay: "",
  retries: "",
  queue: "",
  label: "",
};

const HEADER_LINE = /^([\w!#$%&'*+.^`|~-]+):[ \t]*(\P{Cc}*)$/u;

const linesOf = (text: string): string[] => text.split("\n").map((line) => line.trim());

export function headersProblem(text: string): string | undefined {
  const index = linesOf(text).findIndex((line) => line !== "" && !HEADER_LINE.test(line));
  return index < 0 ? undefined : `Line ${index + 1} must have the form Name: value.`;
}

/** The headers that ask the queue for this message. Those of the draft are forwarded, and never taken as options. */
export function optionsOf(draft: Draft): Record<string, string> {
  const options = new Map(
    Object.entries({
      "upstash-method": draft.method,
      "upstash-delay": draft.delay,
      "upstash-retries": draft.retries,
      "upstash-label": draft.label,
    })
      .map(([name, value]) => [name, value.trim()] as const)
      .filter(([, value]) => value !== ""),
  );
  for (const line of linesOf(draft.headers)) {
    const [, name, value = ""] = HEADER_LINE.exec(line) ?? [];
    if (name !== undefined) {
      const option = name.toLowerCase() === "content-type" ? "content-type" : `upstash-forward-${name}`;
      options.set(option, options.has(option) ? `${options.get(option)}, ${value}` : value);
    }
  }
  return Object.fromEntries(options);
}

/** `fetch` takes one character per byte in a header's value. */
export function asHttpHeaders(options: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, toLatin1(fromText(value))]));
}
