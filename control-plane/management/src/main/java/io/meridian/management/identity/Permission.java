// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

/**
 * What an endpoint requires of its caller.
 *
 * <p>An API key sees what belongs to its one account or team, an operator's token sees everything, and a database's
 * token sees that database. The peer secret does not work here.
 */
public enum Permission {
    /** Anyone, without credentials. */
    ANYONE,
    /** Every account and operator. */
    VIEW_CALLER,
    /** Operators with any role, and nobody else. */
    VIEW_CLUSTER,
    /**
     * Every account and operator, except with the team role {@code finance}. A read-only key sees only read-only
     * tokens, and an operator without the role {@code admin} sees none.
     */
    VIEW_DATABASES,
    /**
     * Keys that are not read-only, except with the team role {@code finance}; operators with the role {@code admin}.
     */
    MANAGE_DATABASES,
    /**
     * Keys, except with the team role {@code finance}; operators with the role {@code admin}; the database's tokens.
     * The caller acts as a database user, whose ACL applies, and so does the allow-list. Like the REST port, these
     * routes do not wait for the metadata group.
     */
    USE_DATA,
    /** Every account and operator, with any team role. */
    VIEW_BILLING,
    /** Every account and operator, with any team role. */
    VIEW_ACCOUNT,
    /** Keys that are not read-only, as far as their role in the team allows; operators with the role {@code admin}. */
    MANAGE_ACCOUNT,
    /** Operators with the role {@code admin}. */
    MANAGE_CLUSTER;

    public boolean isChange() {
        return this == MANAGE_DATABASES || this == MANAGE_ACCOUNT || this == MANAGE_CLUSTER;
    }
}
