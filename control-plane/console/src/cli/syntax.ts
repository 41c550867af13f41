// SPDX-License-Identifier: Apache-2.0
import type { ArgumentDoc } from "./docs";

/** One word of a command's syntax: an argument's token, or its value. */
export interface Part {
  argument: ArgumentDoc;
  isToken: boolean;
}

export function isSamePart(a: Part, b: Part): boolean {
  return a.argument === b.argument && a.isToken === b.isToken;
}

export function textOf({ argument, isToken }: Part): string {
  return isToken ? (argument.token ?? "") : argument.name;
}

/** Parts, and the punctuation between them. */
export type Piece = Part | string;

function joined(groups: Piece[][], separator: string): Piece[] {
  return groups.flatMap((group, i) => (i === 0 ? group : [separator, ...group]));
}

function argumentPieces(argument: ArgumentDoc, isAlternative = false): Piece[] {
  const { type, token, isOptional, isMultiple, repeatsToken } = argument;
  let value: Piece[] = type === "pure-token" ? [] : [{ argument, isToken: false }];
  if (type === "block") {
    value = piecesOf(argument.arguments);
  } else if (type === "oneof") {
    const alternatives = argument.arguments.map((each) => argumentPieces(each, true));
    value = joined(alternatives, " | ");
  }
  const isBracketed = token === undefined && (isOptional || (isAlternative && !isMultiple));
  if ((type === "oneof" && !isBracketed) || (type === "block" && isMultiple && !isOptional)) {
    value = ["(", ...value, ")"];
  }
  const tokenPieces = token === undefined ? [] : [{ argument, isToken: true }];
  const once = [...tokenPieces, ...(token !== undefined && value.length > 0 ? [" "] : []), ...value];
  const repeatsWhole = repeatsToken || type === "oneof" || type === "block";
  const dots = isMultiple ? ["…"] : [];
  if (!isOptional) {
    return [...once, ...dots];
  }
  return repeatsWhole ? ["[", ...once, "]", ...dots] : ["[", ...once, ...dots, "]"];
}

/** The syntax for display: `key [NX | XX] (score member)…`. */
export function piecesOf(sequence: readonly ArgumentDoc[]): Piece[] {
  const members = sequence.map((argument) => argumentPieces(argument));
  return joined(members, " ");
}

/** A part that may come next, and what may follow once a word has been given for it. */
interface Step extends Part {
  after: (word: string) => Step[];
}

type Rest = (word: string) => Step[];

/** These arguments say how often the following one repeats. */
const COUNTERS = ["numkeys", "numfields", "numids"];

function startsWithToken({ token, type, arguments: members }: ArgumentDoc): boolean {
  const first = type === "block" ? members.slice(0, 1) : members;
  return token !== undefined || (first.length > 0 && first.every(startsWithToken));
}

function valueSteps(argument: ArgumentDoc, rest: Rest): Step[] {
  switch (argument.type) {
    case "pure-token":
      return rest("");
    case "block":
      return sequenceSteps(argument.arguments, rest);
    case "oneof":
      return argument.arguments.flatMap((alternative) => argumentSteps(alternative, rest));
    default:
      return [{ argument, isToken: false, after: rest }];
  }
}

function argumentSteps(argument: ArgumentDoc, rest: Rest): Step[] {
  const again: Rest = (word) => [
    ...(argument.repeatsToken ? argumentSteps(argument, rest) : valueSteps(argument, again)),
    ...rest(word),
  ];
  const value = (): Step[] => valueSteps(argument, argument.isMultiple ? again : rest);
  return argument.token === undefined ? value() : [{ argument, isToken: true, after: value }];
}

function countedSteps(argument: ArgumentDoc, count: number, rest: Rest): Step[] {
  return count === 0 ? rest("") : valueSteps(argument, () => countedSteps(argument, count - 1, rest));
}

/** Neighbouring options may come in any order, as commands accept them. */
function sequenceSteps(sequence: readonly ArgumentDoc[], rest: Rest): Step[] {
  const steps: Step[] = [];
  for (const [i, argument] of sequence.entries()) {
    const later = sequence.slice(i + 1);
    const isOption = argument.isOptional && startsWithToken(argument);
    const skipped = isOption ? sequence.slice(0, i).filter(startsWithToken) : [];
    const counted = COUNTERS.includes(argument.name) && later[0]?.isMultiple ? later[0] : undefined;
    const after: Rest = (word) =>
      counted && /^\d+$/.test(word)
        ? countedSteps(counted, Number(word), () => sequenceSteps(later.slice(1), rest))
        : sequenceSteps([...skipped, ...later], rest);
    steps.push(...argumentSteps(argument, after));
    if (!argument.isOptional) {
      return steps;
    }
  }
  return [...steps, ...rest("")];
}

const NUMBER = /^[-+(]*(\d*\.?\d*(E[-+]?\d+)?|INF)$/;

/** The parts for which an upper-case word can be a value. If its type fits none, all that take a value. */
export function valuesFor<T extends Part>(parts: readonly T[], word: string): T[] {
  const values = parts.filter((part) => !part.isToken);
  const fitting = values.filter(
    ({ argument }) => !["integer", "double", "unix-time"].includes(argument.type) || NUMBER.test(word),
  );
  return fitting.length > 0 ? fitting : values;
}

/** What may follow these upper-case arguments. Nothing, if they are complete or do not fit the syntax. */
export function nextParts(syntax: readonly ArgumentDoc[], words: readonly string[]): Part[] {
  let steps = sequenceSteps(syntax, () => []);
  for (const word of words) {
    const tokens = steps.filter((step) => step.isToken && textOf(step) === word);
    const next = (tokens.length > 0 ? tokens : valuesFor(steps, word)).flatMap((step) => step.after(word));
    steps = next.filter((step, i) => next.findIndex((other) => isSamePart(step, other)) === i);
  }
  return steps;
}
