// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import java.util.Optional;

/** The names of owners. An account owns under its own name, which cannot contain a colon. */
public final class Owners {
    /** The owner of the databases that an operator creates without naming one. */
    public static final String OPERATORS = "cluster:operators";

    private static final String TEAM = "team:";

    private Owners() {}

    public static String ofTeam(String id) {
        return TEAM + id;
    }

    /** The id of the team; empty for any other owner. */
    public static Optional<String> teamOf(String owner) {
        return owner.startsWith(TEAM) ? Optional.of(owner.substring(TEAM.length())) : Optional.empty();
    }
}
