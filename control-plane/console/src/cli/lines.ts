// SPDX-License-Identifier: Apache-2.0
import { fromLatin1, fromText, toLatin1, toLossyText, type Bytes } from "../lib/bytes";

/** An argument, and where it is in the input. */
export interface Word {
  bytes: Bytes;
  start: number;
  end: number;
}

/** One command. It spans several lines of the input if a quoted argument does. */
export interface Line {
  text: string;
  start: number;
  words: Word[];
  /** Why it cannot run. Its words are then only good for hints. */
  error?: string;
}

const UNCLOSED = "A quote is not closed. To send a quote, escape it inside quotes: \"it's\" or 'it\\'s'.";
const NO_SPACE = `A closing quote must be followed by a space. Put JSON in single quotes: '{"a": 1}'.`;
const ESCAPES: Record<string, string> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

function isSpace(char: string | undefined): boolean {
  return char === undefined || " \t\n\r\v\f".includes(char);
}

/** The index of the quote that closes the one at `open`, or the length of the input. */
function closingQuote(input: string, open: number): number {
  const quote = input[open];
  let at = open + 1;
  while (at < input.length && input[at] !== quote) {
    at += input[at] === "\\" && (quote === '"' || input[at + 1] === "'") ? 2 : 1;
  }
  return Math.min(at, input.length);
}

/** Takes and returns one character per byte. */
function unescape(quoted: string, quote: string): string {
  return quote === "'"
    ? quoted.replaceAll("\\'", "'")
    : quoted.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, hex: string | undefined, char: string) =>
        hex === undefined ? (ESCAPES[char] ?? char) : String.fromCharCode(parseInt(hex, 16)),
      );
}

function readWord(input: string, start: number): { word: Word; error?: string } {
  let open = start;
  while (!isSpace(input[open]) && input[open] !== '"' && input[open] !== "'") {
    open++;
  }
  const plain = fromText(input.slice(start, open));
  if (isSpace(input[open])) {
    return { word: { bytes: plain, start, end: open } };
  }
  const close = closingQuote(input, open);
  const quoted = unescape(toLatin1(fromText(input.slice(open + 1, close))), input.charAt(open));
  const word = { bytes: fromLatin1(toLatin1(plain) + quoted), start, end: Math.min(close + 1, input.length) };
  if (close === input.length) {
    return { word, error: UNCLOSED };
  }
  return isSpace(input[word.end]) ? { word } : { word, error: NO_SPACE };
}

/**
 * Splits input into commands, with the quoting of redis-cli (sds.c, sdssplitargs). A line break outside quotes ends a
 * command. Empty lines, and lines that start with `#`, are skipped.
 */
export function parseLines(input: string): Line[] {
  const lines: Line[] = [];
  let line: Line | undefined;
  let at = 0;
  while (at < input.length) {
    if (isSpace(input[at])) {
      line = input[at] === "\n" ? undefined : line;
      at++;
    } else if (line === undefined && input[at] === "#") {
      const end = input.indexOf("\n", at);
      at = end < 0 ? input.length : end;
    } else {
      if (line === undefined) {
        line = { text: "", start: at, words: [] };
        lines.push(line);
      }
      const { word, error } = readWord(input, at);
      line.words.push(word);
      line.error ??= error;
      line.text = input.slice(line.start, word.end);
      at = word.end;
    }
  }
  return lines;
}

const KEYWORD_BYTES_MAX = 64;

/** A word in upper case, to compare it with a command name or a token. Empty if there is no such word. */
export function keyword(word: Word | undefined): string {
  return word === undefined ? "" : toLossyText(word.bytes.subarray(0, KEYWORD_BYTES_MAX)).toUpperCase();
}
