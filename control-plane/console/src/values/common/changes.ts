// SPDX-License-Identifier: Apache-2.0
import type { Argument, Command } from "../../api/redis";
import { asText, RedisError, type Reply } from "../../api/resp";
import type { Target } from "./context";
import { isScriptLimit } from "./limits";

const CONFLICTS = {
  changed: "Somebody changed this value after you loaded it.",
  removed: "This item was removed or has expired after you loaded it.",
  exists: "That name or member exists already.",
  noKey: "This key no longer exists.",
  otherType: "The key was replaced with a value of another type.",
};

export type Conflict = keyof typeof CONFLICTS;

/** A change that was not made, because the data is not what the user saw. */
export class ConflictError extends Error {
  readonly conflict: Conflict;

  constructor(conflict: Conflict) {
    super(`${CONFLICTS[conflict]} Nothing was written.`);
    this.conflict = conflict;
  }
}

/** A script keeps its writes when it is stopped, and a command's steps are charged after it has run. */
class StoppedScriptError extends Error {
  readonly isOutcomeUnknown = true;
}

function isConflict(word: string): word is Conflict {
  return Object.hasOwn(CONFLICTS, word);
}

/** Runs a write, and explains the errors that a concurrent change or a script limit causes. */
export async function write({ redis }: Target, command: Command): Promise<Reply> {
  try {
    return await redis.write(command);
  } catch (error) {
    if (isScriptLimit(error)) {
      throw new StoppedScriptError("The change reached this database's limit for scripts.");
    }
    const isOtherType = error instanceof RedisError && /^WRONGTYPE|wrong Redis type/.test(error.message);
    throw isOtherType ? new ConflictError("otherType") : error;
  }
}

/**
 * Runs a script that compares and then writes, unless the key is gone.
 *
 * @param body constant Lua that may return a {@link Conflict}. Since nothing is rolled back, it makes all checks before
 *     its first write, and adds before it removes.
 * @param freesMemory lets the script run in a full database
 */
export async function runChange(target: Target, body: string, args: Argument[], freesMemory = false): Promise<void> {
  const script = `#!lua${freesMemory ? " flags=allow-oom" : ""}
local key = KEYS[1]
if redis.call('EXISTS', key) == 0 then return 'noKey' end${body}
return 'ok'`;
  const outcome = asText(await write(target, ["EVAL", script, 1, target.key, ...args]));
  if (isConflict(outcome)) {
    throw new ConflictError(outcome);
  }
}
