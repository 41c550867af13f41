// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

/** What an endpoint requires of its caller. */
public enum Permission {
    /** Who the caller is. Every caller has it. */
    VIEW_CALLER,
    /** The nodes, groups and their health. Only operators have it. */
    VIEW_CLUSTER,
    VIEW_DATABASES,
    MANAGE_DATABASES,
    /**
     * A database's keys and traffic, as far as the ACL of the caller's database user allows. Like the REST port, such
     * an endpoint relies on the node's copy of the records, and does not wait for the metadata group.
     */
    USE_DATA,
    /** Usage and statements. */
    VIEW_BILLING,
    /** Teams, API keys and the audit log. */
    VIEW_ACCOUNT,
    /** Teams and API keys. The endpoint checks the caller's role in a team itself. */
    MANAGE_ACCOUNT;

    public boolean isChange() {
        return this == MANAGE_DATABASES || this == MANAGE_ACCOUNT;
    }
}
