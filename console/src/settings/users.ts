// SPDX-License-Identifier: Apache-2.0
import type { Command, Redis } from "../api/redis";
import { asArray, asBytes, asText } from "../api/resp";
import { fromEscaped } from "../lib/bytes";
import { messageOf } from "../ui/states";
import { parseUser, replacementArguments, ruleArguments, type User } from "./rules";

/** What a user logs in with. The server keeps only a digest of the password. */
export interface Credentials {
  name: string;
  password: string;
  /** Absent if the node did not issue it. The password works regardless. */
  token?: string;
}

const LIST: Command = ["ACL", "LIST"];

export async function listUsers(redis: Redis, signal?: AbortSignal): Promise<User[]> {
  return asArray(await redis.read(LIST, signal)).map((line) => parseUser(asBytes(line)));
}

/** The user as the leader has it now. `ACL SETUSER` would silently merge with, or recreate, someone else's change. */
async function findUser(redis: Redis, name: string): Promise<User | undefined> {
  try {
    const { replies } = await redis.send([LIST], { consistency: "linearizable" });
    return asArray(replies[0])
      .map((line) => parseUser(asBytes(line)))
      .find((user) => user.name === name);
  } catch (error) {
    throw new Error(`Nothing was changed. ${messageOf(error)}`, { cause: error });
  }
}

async function requireUser(redis: Redis, name: string): Promise<User> {
  const user = await findUser(redis, name);
  if (user === undefined) {
    throw new Error("Someone else has deleted this user.");
  }
  return user;
}

/** Never fails, so that a password that has been set is always shown. */
async function credentialsOf(redis: Redis, name: string, password: string): Promise<Credentials> {
  const user = fromEscaped(name);
  // The node computes the token from its own replica. The session read waits until that has the password.
  const token = await redis
    .readAll([
      ["ACL", "GETUSER", user],
      ["ACL", "RESTTOKEN", user, password],
    ])
    .then((replies) => asText(replies[1]))
    .catch(() => undefined);
  return { name, password, token };
}

/** @param isRetry whether an earlier call with this password may have created the user */
export async function createUser(redis: Redis, user: User, password: string, isRetry: boolean): Promise<Credentials> {
  if ((await findUser(redis, user.name)) !== undefined) {
    const isOurs = isRetry && (await credentialsOf(redis, user.name, password)).token !== undefined;
    if (!isOurs) {
      throw new Error("A user with this name exists. Choose another name, or edit that user.");
    }
  }
  const name = fromEscaped(user.name);
  await redis.write(["ACL", "SETUSER", name, "reset", "on", `>${password}`, ...ruleArguments(user.rules)]);
  return credentialsOf(redis, user.name, password);
}

/** Changes nothing, and returns the user, if it no longer is as `before`. */
export async function updateUser(redis: Redis, before: User, after: User): Promise<User | undefined> {
  const current = await requireUser(redis, before.name);
  if (current.rules !== before.rules || current.isEnabled !== before.isEnabled) {
    return current;
  }
  await redis.write(["ACL", "SETUSER", fromEscaped(before.name), ...replacementArguments(before, after)]);
  return undefined;
}

export async function replacePassword(redis: Redis, name: string, password: string): Promise<Credentials> {
  await requireUser(redis, name);
  await redis.write(["ACL", "SETUSER", fromEscaped(name), "resetpass", `>${password}`]);
  return credentialsOf(redis, name, password);
}

export async function deleteUser(redis: Redis, name: string): Promise<void> {
  await redis.write(["ACL", "DELUSER", fromEscaped(name)]);
}
