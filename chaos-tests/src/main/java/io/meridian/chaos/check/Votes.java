// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that the replicas of a group have the roles that an operator assigned. */
public final class Votes {
    private Votes() {}

    /** These voters, alone and with any selection of the candidates. */
    public static List<List<String>> supersets(List<String> voters, List<String> candidates) {
        List<List<String>> all = new ArrayList<>(List.of(voters));
        for (String candidate : candidates) {
            all.addAll(all.stream()
                    .filter(some -> !some.contains(candidate))
                    .map(some ->
                            Stream.concat(some.stream(), Stream.of(candidate)).toList())
                    .toList());
        }
        return all;
    }

    /**
     * Returns the voter list that matches the roles; empty if there is no leader, no match, or more than one.
     *
     * @param roles the role of each node that answered
     */
    public static Optional<List<String>> matching(List<List<String>> possible, Map<String, String> roles) {
        List<List<String>> matches = possible.stream()
                .filter(voters -> roles.entrySet().stream()
                        .allMatch(role -> voters.contains(role.getKey())
                                != role.getValue().equals("learner")))
                .toList();
        boolean isUnambiguous = matches.stream().map(Set::copyOf).distinct().count() == 1;
        return isUnambiguous && roles.containsValue("leader") ? Optional.of(matches.getFirst()) : Optional.empty();
    }
}
