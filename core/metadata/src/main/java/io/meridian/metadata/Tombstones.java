// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.Tombstone;
import io.meridian.proto.TopologyRecord;
import java.util.Optional;

/**
 * Records which groups and nodes were removed (ADR 0052). Whatever a topology lacks without a tombstone may only have
 * been forgotten by a failover of the metadata group.
 */
public final class Tombstones {
    /**
     * Limit (peers): Tombstones of removed groups and nodes | {KEPT_MAX} | The oldest is dropped. A node that has
     * missed it keeps its replica
     *
     * <p>A node that has missed more removals than this sets its replicas aside, instead of deleting them.
     */
    private static final int KEPT_MAX = 256;

    private Tombstones() {}

    /** The tombstone of the group or node with this name that this topology version added. */
    public static Optional<Tombstone> find(Topology topology, String name, long since) {
        return topology.record().getTombstonesList().stream()
                .filter(tombstone ->
                        tombstone.getSince() == since && tombstone.getName().equals(name))
                .findFirst();
    }

    /** Lets nodes delete their replicas of a group that a topology has just removed. */
    public static Topology withEmptyGroup(Topology without, Group group) {
        TopologyRecord.Builder next = without.record().toBuilder();
        addGroup(next, group, without.version());
        return new Topology(next.build());
    }

    /** Removes a group, and remembers its last failover. */
    static TopologyRecord.Builder removeGroup(TopologyRecord.Builder next, int index) {
        long epoch = next.getGroups(index).getLineage().getEpoch().getNumber();
        return next.removeGroups(index).setRemovedEpoch(Math.max(next.getRemovedEpoch(), epoch));
    }

    static void addGroup(TopologyRecord.Builder next, Group group, long version) {
        add(
                next,
                Tombstone.newBuilder()
                        .setName(group.id().toString())
                        .setSince(group.lineage().getSince())
                        .setUntil(version)
                        .setEpoch(group.lineage().getEpoch().getNumber()));
    }

    static void add(TopologyRecord.Builder next, Tombstone.Builder tombstone) {
        next.addTombstones(tombstone);
        if (next.getTombstonesCount() > KEPT_MAX) {
            next.removeTombstones(0);
        }
    }
}
