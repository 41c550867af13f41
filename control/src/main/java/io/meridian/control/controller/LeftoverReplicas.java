// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.Tombstones;
import io.meridian.metadata.Topology;
import io.meridian.proto.Tombstone;
import io.meridian.store.membership.ClosedReplicas;
import java.util.List;
import java.util.function.LongPredicate;

/** Disposes of this node's replicas of groups that the topology lacks (ADR 0052). Not thread-safe. */
final class LeftoverReplicas {
    private final ClosedReplicas directories;
    private long listedVersion = -1;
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
        if (listedVersion != now.version()) {
            listedVersion = now.version();
            // A node that has lost its topology file has replicas that are newer than its topology.
            waiting = directories.list().stream()
                    .filter(replica -> now.version() > Math.max(replica.since(), replica.epoch()))
                    .filter(replica -> now.findGroup(GroupId.parse(replica.group()))
                            .filter(group -> group.lineage().getSince() == replica.since())
                            .isEmpty())
                    .filter(replica -> !known.isForgotten(replica.group(), replica.since()))
                    .toList();
        }
        waiting = waiting.stream()
                .filter(replica -> !dispose(replica, now, isEverywhere))
                .toList();
    }

    private boolean dispose(ClosedReplicas.Stored replica, Topology now, LongPredicate isEverywhere) {
        Tombstone tombstone = Tombstones.find(now, replica.group(), replica.since())
                .filter(found -> found.getEpoch() == replica.epoch())
                .orElse(null);
        if (tombstone == null) {
            directories.keep(replica.directory(), replica.group(), "nothing shows that the group was empty");
        } else if (isEverywhere.test(tombstone.getUntil())) {
            directories.delete(replica.directory());
        } else {
            return false;
        }
        return true;
    }
}
