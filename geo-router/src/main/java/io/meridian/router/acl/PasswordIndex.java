// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.entry.GroupView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds the configured databases in which ACL SETUSER gave some user a password, without loading their users. Created
 * databases are left out: a password alone never selects one. Safe for any thread.
 */
final class PasswordIndex {
    private volatile Supplier<List<GroupView>> groups = List::of;
    // Guarded by the monitor; by group name.
    private Map<String, GroupIndex> byGroup = Map.of();

    /** @param databases by password digest */
    private record GroupIndex(Map<Integer, AclUsers> source, Map<String, List<Integer>> databases) {
        static GroupIndex of(Map<Integer, AclUsers> source) {
            Map<String, List<Integer>> databases = new HashMap<>();
            source.forEach((database, users) -> {
                if (!DatabaseIds.isCreated(database)) {
                    users.all(Map.of()).values().stream()
                            .flatMap(user -> user.passwords().stream())
                            .distinct()
                            .forEach(digest -> databases
                                    .computeIfAbsent(digest, _ -> new ArrayList<>(1))
                                    .add(database));
                }
            });
            return new GroupIndex(source, databases);
        }
    }

    void attach(Supplier<List<GroupView>> views) {
        groups = views;
    }

    /** Whether this node knows the state of every group, so that a password that is not found does not exist. */
    boolean isComplete() {
        return groups.get().stream().allMatch(GroupView::hasState);
    }

    /** The ids of the databases that may have a user with this password, in ascending order. */
    // A view returns the same map until a user changes.
    @SuppressWarnings("ReferenceEquality")
    synchronized List<Integer> databasesWith(String digest) {
        Map<String, GroupIndex> next = new HashMap<>();
        for (GroupView view : groups.get()) {
            Map<Integer, AclUsers> source = view.changedUsers();
            GroupIndex known = byGroup.get(view.group());
            next.put(view.group(), known != null && known.source == source ? known : GroupIndex.of(source));
        }
        byGroup = next;
        return next.values().stream()
                .flatMap(index -> index.databases.getOrDefault(digest, List.of()).stream())
                .sorted()
                .toList();
    }
}
