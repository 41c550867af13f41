// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { SessionToken } from "./SessionToken";

test("each write in turn replaces the token", () => {
  const session = new SessionToken();
  session.wrote(session.known, "1");
  session.wrote(session.known, "2");
  expect(session.known).toEqual({ token: "2" });
});

test("a slow command keeps the newer token, which is partial until a later linearizable read", () => {
  const session = new SessionToken();
  const slow = session.known;
  session.wrote(session.known, "newer");
  const earlyRead = session.known;
  session.wrote(slow, "older");
  session.caughtUp(earlyRead, "early");
  expect(session.known).toEqual({ token: "newer", isPartial: true });
  session.caughtUp(session.known, "both");
  expect(session.known).toEqual({ token: "both" });
});
