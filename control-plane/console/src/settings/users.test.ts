// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from "vitest";
import { Redis, type Command } from "../api/redis";
import { RedisError, type Reply } from "../api/resp";
import { fromText } from "../lib/bytes";
import { createUser, replacePassword } from "./users";

// The session reads its token when it is imported.
vi.hoisted(() => vi.stubGlobal("sessionStorage", { getItem: () => null }));

const UNCONFIRMED = "UNKNOWN the change is in effect, but not yet safe from the loss of region us-east";

/** A database with the user bob, which answers `ACL SETUSER` with this error. */
function failingWith(error: string): Redis {
  const replyTo = ([, subcommand]: Command): Reply => {
    if (subcommand === "SETUSER") {
      return new RedisError(error);
    }
    return subcommand === "LIST" ? [fromText("user bob on ~* +@all")] : fromText("mrt_token");
  };
  const redis = new Redis("id");
  vi.spyOn(redis, "send").mockImplementation((commands) =>
    Promise.resolve({ replies: commands.map(replyTo), elapsedMillis: 0 }),
  );
  return redis;
}

test("a password that may be in effect is shown", async () => {
  const redis = failingWith(UNCONFIRMED);
  const shown = { password: "secret", token: "mrt_token", doubt: UNCONFIRMED };

  expect(await replacePassword(redis, "bob", "secret")).toMatchObject(shown);
  expect(await createUser(redis, { name: "ann", isEnabled: true, rules: "~*" }, "secret", false)).toMatchObject(shown);
});

test("a password that was refused is not shown", async () => {
  await expect(replacePassword(failingWith("NOPERM denied"), "bob", "secret")).rejects.toThrow("NOPERM");
});
