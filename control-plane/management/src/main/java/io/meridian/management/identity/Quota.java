// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import java.util.List;

/**
 * A limit on the concurrent requests of one or several callers.
 *
 * @param name the same for all callers that share it
 * @param holder who they are, for an error message
 */
public record Quota(String name, int requestsMax, String holder) {
    /**
     * Limit (management): Requests in flight of one caller, per node | {ACCOUNT_REQUESTS_MAX} per account,
     * {OWNER_REQUESTS_MAX} for the tokens of one owner's databases, {DATABASE_REQUESTS_MAX} for those of one database,
     * and {USER_REQUESTS_MAX} per database user | 429
     */
    private static final int ACCOUNT_REQUESTS_MAX = 64;

    private static final int OWNER_REQUESTS_MAX = 64;
    private static final int DATABASE_REQUESTS_MAX = 32;
    private static final int USER_REQUESTS_MAX = 16;

    /**
     * Limit (management): Requests without credentials in flight, per node | {ADDRESS_REQUESTS_MAX} per address, and
     * {ANONYMOUS_REQUESTS_MAX} in all | 429
     */
    private static final int ADDRESS_REQUESTS_MAX = 8;

    private static final int ANONYMOUS_REQUESTS_MAX = 32;

    static List<Quota> ofAnonymous(String address) {
        return List.of(
                new Quota("address " + address, ADDRESS_REQUESTS_MAX, "an address without credentials"),
                new Quota("anonymous", ANONYMOUS_REQUESTS_MAX, "all clients without credentials"));
    }

    public static Quota ofAccount(String actor) {
        return new Quota(actor, ACCOUNT_REQUESTS_MAX, "an account");
    }

    static Quota ofOwnersTokens(String owner) {
        return new Quota("tokens of " + owner, OWNER_REQUESTS_MAX, "the tokens of one owner's databases");
    }

    static Quota ofDatabasesTokens(String databaseId) {
        return new Quota("database " + databaseId, DATABASE_REQUESTS_MAX, "the tokens of one database");
    }

    static Quota ofUser(String actor) {
        return new Quota(actor, USER_REQUESTS_MAX, "a database's user");
    }
}
