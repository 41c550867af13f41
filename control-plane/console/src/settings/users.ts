// SPDX-License-Identifier: Apache-2.0
import { ApiError } from "../api/http";
import type { Command, Redis } from "../api/redis";
import { asArray, asBytes, asText, RedisError } from "../api/resp";
import { fromEscaped } from "../lib/bytes";
import { messageOf } from "../ui/states";
import { parseUser, replacementArguments, ruleArguments, type User } from "./rules";

/** What a user logs in with. The server keeps only a digest of the password. */
export interface Credentials {
  name: string;
  password: string;
  /** Absent if the node did not issue it. The password works regardless. */
  token?: string;
  /** Why it is unknown whether the password is in effect, or will stay so. */
  doubt?: string;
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

/** Also returns the credentials after an error that `isInDoubt` accepts, because nothing else could show them. */
async function setPassword(
  redis: Redis,
  name: string,
  password: string,
  rules: Command,
  isInDoubt: (error: ApiError | RedisError) => boolean,
): Promise<Credentials> {
  let doubt: string | undefined;
  try {
    await redis.write(["ACL", "SETUSER", fromEscaped(name), ...rules]);
  } catch (error) {
    if (!(error instanceof ApiError || error instanceof RedisError) || !isInDoubt(error)) {
      throw error;
    }
    doubt = error.message;
  }
  return { ...(await credentialsOf(redis, name, password)), doubt };
}

/** @param isRetry whether an earlier call with this password may have created the user */
export async function createUser(redis: Redis, user: User, password: string, isRetry: boolean): Promise<Credentials> {
  if ((await findUser(redis, user.name)) !== undefined) {
    const isOurs = isRetry && (await credentialsOf(redis, user.name, password)).token !== undefined;
    if (!isOurs) {
      throw new Error("A user with this name exists. Choose another name, or edit that user.");
    }
  }
  const rules = ["reset", "on", `>${password}`, ...ruleArguments(user.rules)];
  // After other errors the form stays open, and a retry has the same password.
  return setPassword(redis, user.name, password, rules, (error) => error.message.startsWith("UNKNOWN"));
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
  return setPassword(redis, name, password, ["resetpass", `>${password}`], (error) => error.isOutcomeUnknown);
}

export async function deleteUser(redis: Redis, name: string): Promise<void> {
  await redis.write(["ACL", "DELUSER", fromEscaped(name)]);
}
