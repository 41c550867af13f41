// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { HISTORY_LINES_MAX, withLines } from "./history";
import { parseLines } from "./lines";

const kept = (input: string, history: string[] = []) => withLines(history, parseLines(input));

test.each([
  "auth secret",
  '"\\x41UTH" user secret',
  "HELLO 3 AUTH user secret",
  "acl setuser bob on >secret",
  "ACL SETUSR bob >secret",
  "ACL RESTTOKEN bob secret",
  "ACL SIGNINGKEY bob secret",
  "ACL GENTOKEN bob secret",
  "CONFIG SET timeout 0 requirepass secret",
  "MIGRATE host 1 k 0 0 AUTH2 user secret",
  "redis-cli -a secret",
  "queue.publish https://example.com body HEADER Authorization secret",
  "SET url rediss://default:secret@host:6379",
])("never keeps %s", (line) => {
  expect(kept(`${line}\nPING`)).toEqual(["PING"]);
});

test.each(["GET auth", "ACL WHOAMI", "HELLO 3", "CONFIG SET timeout 0", "SET url http://host:80/@me"])(
  "keeps %s",
  (line) => {
    expect(kept(line)).toEqual([line]);
  },
);

test("is bounded, and skips repetitions and very long lines", () => {
  expect(kept(`a\na\nb\n${"c".repeat(5000)}\na`, ["a"])).toEqual(["a", "b", "a"]);
  const full = Array.from({ length: HISTORY_LINES_MAX }, (_, i) => `GET ${i}`);
  expect(kept("PING", full)).toEqual([...full.slice(1), "PING"]);
});
