// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromText, toBase64 } from "../lib/bytes";
import { commandText } from "./commandText";

const encoded = (...args: string[]) => args.map((text) => toBase64(fromText(text)));

test("only arguments that need it are quoted", () => {
  expect(commandText(encoded("SET", "user:1", "two words", "", "it's", "Évora"))).toBe(
    `SET user:1 "two words" "" "it's" "Évora"`,
  );
});

test("quotes, backslashes, line breaks and binary bytes are escaped", () => {
  expect(commandText([...encoded('a"b\\', "x\n"), "AP8="])).toBe(String.raw`"a\"b\\" "x\n" "\x00\xff"`);
});
