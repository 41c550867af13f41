// SPDX-License-Identifier: Apache-2.0

/** JSON as text. Numbers are never converted, so they stay exact, and members keep their order. */

export type Kind = "object" | "array" | "string" | "number" | "boolean" | "null";

/** A member's name, or an index. */
export type Step = string | number;

export interface JsonNode {
  kind: Kind;
  /** The number of members or elements. For a string that is not loaded, its bytes. */
  size: number;
  /** The source. Absent, like `children`, if the value is too large to be loaded with its parent. */
  text?: string;
  children?: JsonChild[];
}

export interface JsonChild {
  step: Step;
  node: JsonNode;
}

export interface Token {
  kind: Kind | "name" | "layout";
  text: string;
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}:,]|[^\s"[\]{}:,]+/g;

/** Deeper levels are not indented further, or the output could be quadratic. */
const INDENT_LEVELS_MAX = 32;

/** Why the text is not JSON, if so. */
export function jsonProblem(text: string): string | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function kindOf(token: string): Kind {
  const kinds: Record<string, Kind> = {
    "{": "object",
    "[": "array",
    '"': "string",
    t: "boolean",
    f: "boolean",
    n: "null",
  };
  return kinds[token.charAt(0)] ?? "number";
}

/** Parses valid JSON from the server, which limits the depth. */
export function parseJson(source: string): JsonNode {
  const tokens = source.matchAll(TOKEN);
  const take = (): RegExpExecArray => {
    const { value } = tokens.next();
    if (value === undefined) {
      throw new Error("The JSON is incomplete.");
    }
    return value;
  };

  function value(first: RegExpExecArray): JsonNode {
    const kind = kindOf(first[0]);
    if (kind !== "object" && kind !== "array") {
      return { kind, size: 0, text: first[0] };
    }
    const children: JsonChild[] = [];
    let token = take();
    for (; token[0] !== "}" && token[0] !== "]"; token = take()) {
      if (token[0] === ",") {
        continue;
      }
      if (kind === "array") {
        children.push({ step: children.length, node: value(token) });
      } else {
        take();
        children.push({ step: String(JSON.parse(token[0])), node: value(take()) });
      }
    }
    return { kind, size: children.length, text: source.slice(first.index, token.index + 1), children };
  }

  return value(take());
}

/** Indents valid JSON. Only white space between tokens changes. */
export function formatTokens(source: string): Token[] {
  const parts = source.match(TOKEN) ?? [];
  const tokens: Token[] = [];
  let depth = 0;
  const lineBreak = (): string => `\n${"  ".repeat(Math.min(depth, INDENT_LEVELS_MAX))}`;
  const opens = (part?: string): boolean => part === "{" || part === "[";
  const closes = (part?: string): boolean => part === "}" || part === "]";
  parts.forEach((part, i) => {
    if (opens(part)) {
      depth++;
      tokens.push({ kind: "layout", text: closes(parts[i + 1]) ? part : part + lineBreak() });
    } else if (closes(part)) {
      depth--;
      tokens.push({ kind: "layout", text: opens(parts[i - 1]) ? part : lineBreak() + part });
    } else if (part === "," || part === ":") {
      tokens.push({ kind: "layout", text: part === "," ? part + lineBreak() : ": " });
    } else {
      tokens.push({ kind: parts[i + 1] === ":" ? "name" : kindOf(part), text: part });
    }
  });
  return tokens;
}

export function formatJson(source: string): string {
  return formatTokens(source)
    .map(({ text }) => text)
    .join("");
}

/** Extends a JSONPath. Within its quotes, the server knows only the escapes `\\` and `\"`. */
export function childPath(path: string, step: Step): string {
  if (typeof step === "number") {
    return `${path}[${step}]`;
  }
  return /^[A-Za-z_]\w*$/.test(step) ? `${path}.${step}` : `${path}["${step.replace(/["\\]/g, "\\$&")}"]`;
}

/** The most rows that opening one row adds. */
export const BRANCH_ROWS = 100;

/** Splits more than {@link BRANCH_ROWS} children into at most that many ranges; fewer need none. */
export function rangesOf(from: number, to: number): { from: number; to: number }[] {
  let span = 1;
  while (span * BRANCH_ROWS < to - from) {
    span *= BRANCH_ROWS;
  }
  return Array.from({ length: span === 1 ? 0 : Math.ceil((to - from) / span) }, (_, i) => ({
    from: from + i * span,
    to: Math.min(from + (i + 1) * span, to),
  }));
}
