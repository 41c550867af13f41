// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

/** What an endpoint requires of its caller. */
public enum Permission {
    /** The nodes, groups and their health. Only operators have it. */
    VIEW_CLUSTER,
    VIEW_DATABASES,
    MANAGE_DATABASES,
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
