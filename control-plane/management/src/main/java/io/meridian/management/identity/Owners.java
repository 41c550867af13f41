// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.records.RecordStore;
import java.util.List;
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

    /** The exact name of an existing owner, who may be named by an e-mail address. Blocks; throws NOT_FOUND. */
    public static String require(String named, List<Account> accounts, RecordStore store) {
        Optional<String> team = teamOf(named);
        if (team.isPresent()) {
            store.sync();
            return Teams.find(store, team.get())
                    .map(_ -> named)
                    .orElseThrow(() -> Kind.NOT_FOUND.error("there is no such team"));
        }
        if (named.equals(OPERATORS)) {
            return named;
        }
        Accounts all = new Accounts(accounts, store);
        if (all.findQuickly(named).isEmpty()) {
            store.sync();
        }
        List<String> names = accounts.stream().map(Account::name).toList();
        return all.find(named)
                .map(Account::name)
                .orElseThrow(
                        () -> Kind.NOT_FOUND.error("this node has no such account under 'management.accounts'; it has "
                                + (names.isEmpty() ? "none" : String.join(", ", names))));
    }

    /** The id of the team; empty for any other owner. */
    public static Optional<String> teamOf(String owner) {
        return owner.startsWith(TEAM) ? Optional.of(owner.substring(TEAM.length())) : Optional.empty();
    }
}
