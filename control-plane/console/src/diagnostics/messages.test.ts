// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromText, toBase64 } from "../lib/bytes";
import { MESSAGE_BYTES_MAX, parsePubSubEvent, pathOf } from "./messages";

const parse = (...fields: string[]) =>
  parsePubSubEvent(JSON.stringify(fields.map((field) => toBase64(fromText(field)))), 7);

test("a pattern's message names its channel", () => {
  expect(parse("pmessage", "news.*", "news.eu", "a,b\nc")).toEqual({
    kind: "message",
    entry: { epochMillis: 7, source: "news.eu", detail: "5 B", text: "a,b\\nc" },
  });
});

test("a long message is cut between characters, and keeps its size", () => {
  expect(parse("message", "big", `x${"é".repeat(MESSAGE_BYTES_MAX)}`)).toMatchObject({
    entry: { detail: "96 KiB", text: `x${"é".repeat(MESSAGE_BYTES_MAX / 2 - 1)}…` },
  });
});

test("any name survives in a URL", () => {
  const sent = (name: string) =>
    new URL(pathOf({ command: "subscribe", name: fromText(name) }), "http://host/").pathname;
  expect(sent("a/?#")).toBe("/subscribe/%61%2f%3f%23");
  expect(sent("..")).toBe("/psubscribe/%5c%2e%2e");
});

test("confirmations and errors are no messages", () => {
  expect(parse("subscribe", "chat", "1")).toEqual({ kind: "subscribed" });
  expect(parse("error", "chat", "ERR too slow")).toEqual({ kind: "error", reason: "ERR too slow" });
});
