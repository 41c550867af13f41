// SPDX-License-Identifier: Apache-2.0
import { fromText } from "../lib/bytes";

/** Whether the document's operation is a subscription. Fragments may precede it. */
export function isSubscription(query: string): boolean {
  const code = query.replace(/"""[^]*?"""|"(?:\\.|[^"\\\n])*"|#.*/g, "");
  let depth = 0;
  let startsDefinition = true;
  for (const token of code.match(/\w+|[{}]/g) ?? []) {
    if (startsDefinition && token === "subscription") {
      return true;
    }
    depth += token === "{" ? 1 : token === "}" ? -1 : 0;
    startsDefinition = token === "}" && depth === 0;
  }
  return false;
}

/** What is wrong with the text of the variables, if anything. */
export function variablesError(variables: string): string | undefined {
  try {
    const parsed: unknown = JSON.parse(variables.trim() || "{}");
    if (typeof parsed === "object" && parsed !== null && !Array.isArray(parsed)) {
      return undefined;
    }
  } catch {
    // Invalid JSON gets the same advice as JSON of another type.
  }
  return 'Enter a JSON object, such as {"key": "city"}.';
}

/** A request's body. The variables are sent as typed, because parsing them would round 64-bit numbers. */
export function bodyOf(query: string, variables = ""): Uint8Array {
  return fromText(`{"query":${JSON.stringify(query)},"variables":${variables.trim() || "{}"}}`);
}
