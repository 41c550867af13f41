// SPDX-License-Identifier: Apache-2.0
import type { QueryClient } from "@tanstack/react-query";
import { databasePath } from "../api/database";
import { api, ApiError } from "../api/http";
import { issuedTokens } from "../api/secrets";
import { sessionValue } from "../lib/sessionValue";

/** A deletion with an unknown outcome. The list offers to repeat it, because the database's page may be gone. */
export const unconfirmedDeletion = sessionValue<{ id: string; name: string; reason: string }>("unconfirmed-deletion");

export async function deleteDatabase(id: string, client: QueryClient): Promise<void> {
  try {
    await api(databasePath(id), { method: "DELETE" });
  } catch (error) {
    // A 404 confirms that an earlier request has succeeded.
    if (!(error instanceof ApiError && error.status === 404)) {
      throw error;
    }
  }
  issuedTokens(id).write(undefined);
  await client.resetQueries({ queryKey: ["databases"] });
}
