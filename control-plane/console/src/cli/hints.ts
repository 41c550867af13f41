// SPDX-License-Identifier: Apache-2.0
import { findDoc, type CommandDoc, type Docs } from "./docs";
import { keyword, parseLines } from "./lines";
import { nextParts, piecesOf, textOf, valuesFor, type Part } from "./syntax";

export interface Suggestion {
  text: string;
  detail: string;
}

/** What helps with the word at the caret. */
export interface Hints {
  doc?: CommandDoc;
  /** What that word can be in the command's syntax. */
  current: Part[];
  suggestions: Suggestion[];
  /** The range of the input that a suggestion replaces. */
  start: number;
  end: number;
}

/** Longer input gets no hints, because they are computed for every key press. */
const INPUT_CHARS_MAX = 20_000;

const OWN_COMMANDS: Suggestion[] = [
  { text: "CLEAR", detail: "Clears this screen." },
  { text: "HELP", detail: "Describes a command, or this command line." },
];

function commandsIn(docs: Docs | undefined): Suggestion[] {
  return Array.from(docs ?? [], ([text, doc]) => ({ text, detail: doc.summary }));
}

/** A token, with the values that it takes. */
function tokenSuggestion(part: Part): Suggestion {
  const pieces = piecesOf([{ ...part.argument, isOptional: false, isMultiple: false }]).slice(2);
  return {
    text: textOf(part),
    detail: pieces.map((each) => (typeof each === "string" ? each : textOf(each))).join(""),
  };
}

/** The names that may follow `before`, or undefined if the command's name is complete. */
function namesAfter(docs: Docs, before: readonly string[]): Suggestion[] | undefined {
  const [first, ...others] = before;
  if (first === undefined) {
    return commandsIn(docs);
  }
  const subcommands = docs.get(first)?.subcommands;
  return others.length === 0 && subcommands?.size ? commandsIn(subcommands) : undefined;
}

export function hintsAt(docs: Docs, input: string, caret: number): Hints {
  const none = { current: [], suggestions: [], start: caret, end: caret };
  if (input.length > INPUT_CHARS_MAX) {
    return none;
  }
  const line = parseLines(input).findLast(({ start }) => start <= caret);
  if (line === undefined || input.slice(line.start + line.text.length, caret).includes("\n")) {
    return none;
  }
  const word = line.words.find(({ start, end }) => start <= caret && caret <= end);
  const { start, end } = word ?? none;
  const typed = keyword(word);
  const isQuoted = /["']/.test(input.slice(start, end));
  const offer = (all: Suggestion[]): Suggestion[] => {
    const matches = all.filter(
      ({ text }, i) => text.startsWith(typed) && all.findIndex((other) => other.text === text) === i,
    );
    return isQuoted || (matches.length === 1 && matches[0]?.text === typed) ? [] : matches;
  };

  const before = line.words.filter((each) => each.end < start).map(keyword);
  const isHelp = before[0] === "HELP";
  const words = isHelp ? before.slice(1) : before;
  const names = namesAfter(docs, words);
  if (names !== undefined || isHelp) {
    const all = [...(names ?? []), ...(before.length === 0 ? OWN_COMMANDS : [])];
    return { doc: findDoc(docs, [...words, typed]), current: [], suggestions: offer(all), start, end };
  }

  const doc = findDoc(docs, words);
  const parts = doc ? nextParts(doc.arguments, words.slice(doc.name.split(" ").length)) : [];
  const tokens = parts.filter((part) => part.isToken && textOf(part).startsWith(typed));
  const exact = tokens.filter((part) => textOf(part) === typed);
  const current = [exact, valuesFor(parts, typed).slice(0, 1), tokens].find((some) => some.length > 0) ?? [];
  return { doc, current, suggestions: offer(tokens.map(tokenSuggestion)), start, end };
}

/** The input with a suggestion in place of the word at the caret, and the caret after the following space. */
export function complete(input: string, { start, end }: Hints, { text }: Suggestion): [string, number] {
  return [`${input.slice(0, start)}${text} ${input.slice(end).replace(/^ /, "")}`, start + text.length + 1];
}
