// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

/**
 * A limit on the concurrent requests of one or several callers.
 *
 * @param name the same for all callers that share it
 * @param holder who they are, for an error message
 */
public record Quota(String name, int requestsMax, String holder) {
    public static Quota ofAccount(String actor) {
        return new Quota(actor, 64, "an account");
    }

    static Quota ofOwnersTokens(String owner) {
        return new Quota("tokens of " + owner, 64, "the tokens of one owner's databases");
    }

    static Quota ofDatabasesTokens(String databaseId) {
        return new Quota("database " + databaseId, 32, "the tokens of one database");
    }

    static Quota ofUser(String actor) {
        return new Quota(actor, 16, "a database's user");
    }
}
