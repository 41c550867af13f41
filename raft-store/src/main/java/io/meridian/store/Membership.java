// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which nodes have replicas of a group at its beginning; later the group's log says so.
 *
 * <p>It is the router's {@code Group} in plain names: this module knows nothing of regions, nor of the router.
 *
 * @param group its name, {@code "eu-west/0"}
 * @param voters nodes of the home region, at least one
 * @param learners other nodes
 */
public record Membership(String group, List<String> voters, List<String> learners) {
    public Membership {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        Set<String> all = new HashSet<>(voters);
        all.addAll(learners);
        if (group.isBlank() || voters.isEmpty() || all.size() != voters.size() + learners.size()) {
            throw new IllegalArgumentException("a group needs a name, a voter, and each node once: " + group + " on "
                    + voters + " and " + learners);
        }
    }

    /** All nodes, the voters first. */
    public List<String> nodes() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }

    public boolean includes(String node) {
        return voters.contains(node) || learners.contains(node);
    }
}
