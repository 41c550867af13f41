// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.common.GroupCalls;
import io.meridian.kafka.compaction.Compactor;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.proto.SegmentStatus;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.segment.repair.SegmentCopies;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Asks a group's learners whether each of their regions has a database's segments. Thread-safe. */
record RegionCopies(Store store, Supplier<Topology> topology) implements Compactor.Copies {
    /** With less space than this above its reserve, the leader compacts regardless, or it would soon refuse writes. */
    private static final long SPARE_BYTES_MIN = 1L << 30;

    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PAUSE_MILLIS = 20;

    @Override
    public void await(String name, int database) throws IOException {
        Topology now = topology.get();
        Group group = now.findGroup(GroupId.parse(name)).orElse(null);
        Replica own = store.replica(name).orElse(null);
        if (group == null || own == null) {
            throw new IOException("this node no longer has group " + name);
        }
        // Most voters have the segments already. If they span regions, the loss of one needs no failover.
        boolean isSpread = !now.isChanging() && VoterSpread.isSpread(group, now);
        if (isSpread || group.learners().isEmpty() || !store.hasDiskSpaceFor(SPARE_BYTES_MIN)) {
            return;
        }
        long index = own.appliedIndex();
        List<String> nodes = group.nodes().stream().map(NodeId::name).toList();
        long startNanos = store.clock().nanos();
        while (true) {
            SegmentCopies copies = store.repair()
                    .copies(name, own.epoch(), OptionalInt.of(database), nodes)
                    .join();
            List<String> lacking = learnersOfLackingRegion(now, group, copies, index);
            if (lacking.isEmpty()) {
                return;
            }
            boolean isCatchingUp = lacking.stream()
                    .map(copies.byNode()::get)
                    .anyMatch(status -> status != null && status.getAppliedIndex() < index);
            if (!isCatchingUp || store.clock().nanos() - startNanos > CATCH_UP_NANOS) {
                throw new IOException("another region must have the new segments before the old ones are deleted, but "
                        + copies.shortfallOf(lacking.getFirst()));
            }
            GroupCalls.pause(PAUSE_MILLIS, store.clock());
        }
    }

    /** The learners of a region in which none has the segments; empty if there is no such region. */
    private static List<String> learnersOfLackingRegion(
            Topology topology, Group group, SegmentCopies copies, long index) {
        // A segment that no node has must not stop the compaction of other partitions.
        long lost = copies.byNode().values().stream()
                .filter(status -> status.getAppliedIndex() >= index)
                .mapToLong(SegmentStatus::getMissingSegments)
                .min()
                .orElse(0);
        for (RegionId region : topology.regionsOf(group)) {
            List<String> learners = group.learners().stream()
                    .map(NodeId::name)
                    .filter(node -> topology.regionOf(node).equals(Optional.of(region)))
                    .toList();
            boolean hasSegments = learners.stream()
                    .map(copies.byNode()::get)
                    .anyMatch(status ->
                            status != null && status.getAppliedIndex() >= index && status.getMissingSegments() <= lost);
            if (!region.equals(group.home()) && !learners.isEmpty() && !hasSegments) {
                return learners;
            }
        }
        return List.of();
    }
}
