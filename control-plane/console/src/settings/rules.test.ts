// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { fromEscaped, fromLatin1, fromText, toLatin1 } from "../lib/bytes";
import { parseUser, presetRules, PRESETS, replacementArguments, ruleArguments, rulesError } from "./rules";

test("a user's rules leave out its passwords and flags", () => {
  const line = `user on off sanitize-payload consistency=session #${"a".repeat(64)} ~a* resetchannels -@all (~b +get)`;
  expect(parseUser(fromText(line))).toEqual({
    name: "on",
    isEnabled: false,
    rules: "consistency=session ~a* resetchannels -@all (~b +get)",
  });
});

test("binary names and patterns stay exact", () => {
  const user = parseUser(fromLatin1("user b\xff on ~\xfe\\n* +get"));
  expect(toLatin1(fromEscaped(user.name))).toBe("b\xff");
  expect(ruleArguments(user.rules).map(toLatin1)).toEqual(["~\xfe\\n*", "+get"]);
});

test("a pattern that the server has listed inexactly is not written back", () => {
  expect(rulesError("~a\ufffd* +get")).toContain("\\xHH");
});

test("a prefix is not a pattern", () => {
  expect(ruleArguments(presetRules(PRESETS[0], "a*[b]?\\n")).map(toLatin1)[0]).toBe("~a\\*\\[b\\]\\?\\\\n*");
});

test("a replacement clears the former permissions and level, but no password", () => {
  const before = { name: "bob", isEnabled: true, rules: "consistency=session ~* +@all" };
  const words = replacementArguments(before, { ...before, isEnabled: false, rules: "~a\n+get" }).map(toLatin1);
  expect(words.join(" ")).toBe("off clearselectors resetkeys resetchannels -@all consistency= ~a +get");
});

test.each([">secret", "RESET", "nopass", "off"])("%s is not a permission", (rule) => {
  expect(rulesError(`~* ${rule}`)).toBeDefined();
  expect(rulesError("~* resetkeys +get")).toBeUndefined();
});
