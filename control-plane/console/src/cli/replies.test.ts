// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { RedisError, type Reply } from "../api/resp";
import { fromText } from "../lib/bytes";
import { bounded, type Entry } from "./entries";
import { parseLines } from "./lines";
import { formatReply, sizeOf, UNLIMITED } from "./replies";

const format = (reply: Reply) => formatReply(reply, UNLIMITED).text;

test("formats each kind of reply", () => {
  expect([null, "OK", 2n ** 63n - 1n, new RedisError("ERR no"), [], fromText('é "a"\n')].map(format)).toEqual([
    "(nil)",
    "OK",
    "(integer) 9223372036854775807",
    "(error) ERR no",
    "(empty array)",
    String.raw`"é \"a\"\n"`,
  ]);
});

test("aligns the numbers of nested arrays", () => {
  const lines = format([[1n, [null, "x"]], ...Array<Reply>(9).fill("y")]).split("\n");
  expect(lines.slice(0, 4)).toEqual([" 1) 1) (integer) 1", "    2) 1) (nil)", "       2) x", " 2) y"]);
  expect(lines.at(-1)).toBe("10) y");
});

test("a displayed string can be typed back", () => {
  for (const bytes of [Uint8Array.from({ length: 256 }, (_, i) => i), fromText('\\"\u202e\\x41 日本')]) {
    expect(parseLines(format(bytes))[0]?.words.map((word) => word.bytes)).toEqual([bytes]);
  }
});

test("a report keeps its lines", () => {
  expect(formatReply(fromText("# Server\r\na:1\r\n"), UNLIMITED, true).text).toBe("# Server\na:1");
});

test("cuts only above a limit", () => {
  const limits = { lines: 2, chars: 12 };
  expect(formatReply(["a", "b"], limits)).toEqual({ text: "1) a\n2) b", isCut: false });
  expect(formatReply(["a", "b", "c"], limits)).toEqual({ text: "1) a\n2) b", isCut: true });
  expect(formatReply(fromText("0123456789"), limits)).toEqual({ text: '"0123456789"', isCut: false });
  expect(formatReply(fromText("0123456789a"), limits)).toEqual({ text: '"0123456789a', isCut: true });
  expect(formatReply(fromText("日".repeat(1000)), { lines: 1, chars: 10 })).toEqual({ text: '"日日日日', isCut: true });
});

test("the scrollback keeps the newest entries that fit, and always the last", () => {
  const ids = (sizes: number[]) =>
    bounded(sizes.map((bytes, id): Entry => ({ id, bytes, text: "", outcome: { kind: "running" } }))).map(
      ({ id }) => id,
    );
  const large = sizeOf([new Uint8Array(12 << 20)]);
  expect(ids([1, large, large, large, 1])).toEqual([2, 3, 4]);
  expect(ids([1, 3 * large])).toEqual([1]);
  expect(ids(Array<number>(201).fill(1))).toHaveLength(200);
});
