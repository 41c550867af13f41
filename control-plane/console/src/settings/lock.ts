// SPDX-License-Identifier: Apache-2.0
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";

/** Why the caller cannot change the open database; undefined if it can. */
export function useLockReason(): string | undefined {
  const caller = useCaller();
  if (useDatabase().configured) {
    return (
      "The nodes’ configuration files define this database, so it cannot be changed here. " +
      "Edit the files, or hand it to an account with “meridian admin adopt-database”."
    );
  }
  if (caller.canManage) {
    return undefined;
  }
  return caller.operator
    ? "Your role can view settings. Changing them needs an operator with the role admin."
    : "Your key can only view settings. Sign in with a key that may write to change them.";
}
