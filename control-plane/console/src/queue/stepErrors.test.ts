// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { readableError } from "./stepErrors";

test("an error shows its message once, and its stack in lines", () => {
  const shown = (stack: string) => readableError(JSON.stringify({ error: "Error", message: "no courier", stack }));
  expect(shown("Error: no courier\n    at ship")).toBe("Error: no courier\n    at ship");
  expect(shown("ship@app.js:1")).toBe("no courier\nship@app.js:1");
});

test.each(["", "Bad gateway", "null", '{"message":"busy","code":7}', '{"message":"cut'])(
  "%j stays as it is",
  (body) => {
    expect(readableError(body)).toBe(body);
  },
);
