// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The role of an account in a team. */
public enum TeamRole {
    /** Created the team, and alone may delete it. */
    OWNER,
    /** Also manages members, and the API keys of all members. */
    ADMIN,
    /** Manages databases. */
    DEV,
    /** Sees usage and statements, but no database. */
    FINANCE;

    public static Optional<TeamRole> parse(String word) {
        return Stream.of(values()).filter(role -> role.word().equals(word)).findFirst();
    }

    /** The name in the API and in stored records. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean managesMembers() {
        return this == OWNER || this == ADMIN;
    }

    public boolean usesDatabases() {
        return this != FINANCE;
    }
}
