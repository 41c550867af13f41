// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.Tombstones;
import io.meridian.metadata.Topology;
import io.meridian.proto.Tombstone;
import io.meridian.store.membership.ClosedReplicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Disposes of this node's replicas of groups that the topology lacks (ADR 0052). Not thread-safe. */
final class LeftoverReplicas {
    private final ClosedReplicas directories;
    // The versions of removals that were seen to need no tombstone.
    private final Map<ClosedReplicas.Stored, Long> removedAsEmpty = new HashMap<>();
    private @Nullable Topology listed;
    private List<ClosedReplicas.Stored> waiting = List.of();

    LeftoverReplicas(ClosedReplicas directories) {
        this.directories = directories;
    }

    /**
     * Call it once the node has applied the topology, and then periodically. Blocks on the disk.
     *
     * @param isEverywhere whether all regions have a version, so that no failover can undo it
     */
    void dispose(KnownTopology known, LongPredicate isEverywhere) {
        Topology now = known.topology();
        Topology before = listed;
        if (before == null || before.version() != now.version()) {
            listed = now;
            // A node that has lost its topology file has replicas that are newer than its topology.
            waiting = directories.list().stream()
                    .filter(replica -> now.version() > Math.max(replica.since(), replica.epoch()))
                    .filter(replica -> now.findGroup(GroupId.parse(replica.group()))
                            .filter(group -> group.lineage().getSince() == replica.since())
                            .isEmpty())
                    .filter(replica -> !known.isForgotten(replica.group(), replica.since()))
                    .toList();
            removedAsEmpty.keySet().retainAll(now.metadataEpoch() == 0 ? waiting : List.of());
            waiting.stream()
                    .filter(replica -> before != null && isAutomaticRemoval(replica, before, now))
                    .forEach(replica -> removedAsEmpty.put(replica, now.version()));
        }
        waiting = waiting.stream()
                .filter(replica -> !dispose(replica, now, isEverywhere))
                .toList();
    }

    /**
     * Whether one step removed an unused on-demand group, whose leader must have found it empty. Version 0.3.0 leaves
     * no tombstone for that. An operator's removal, which needs no leader, records a change.
     */
    private static boolean isAutomaticRemoval(ClosedReplicas.Stored replica, Topology before, Topology now) {
        return now.metadataEpoch() == 0
                && now.version() == before.version() + 1
                && now.record().getChange().equals(before.record().getChange())
                && before.findGroup(GroupId.parse(replica.group()))
                        .filter(group -> group.tenancy().getIsOnDemand()
                                && group.tenancy().getIsClosed())
                        .filter(group -> group.lineage().getSince() == replica.since())
                        .filter(group -> group.lineage().getEpoch().getNumber() == replica.epoch())
                        .isPresent();
    }

    private boolean dispose(ClosedReplicas.Stored replica, Topology now, LongPredicate isEverywhere) {
        Long removedIn = Tombstones.find(now, replica.group(), replica.since())
                .filter(found -> found.getEpoch() == replica.epoch())
                .map(Tombstone::getUntil)
                .orElse(removedAsEmpty.get(replica));
        if (removedIn == null) {
            directories.keep(
                    replica.directory(),
                    replica.group(),
                    "no tombstone shows that the group was empty when it was removed");
        } else if (isEverywhere.test(removedIn)) {
            directories.delete(replica.directory());
        } else {
            return false;
        }
        return true;
    }
}
