// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.CapacitySummary;
import io.meridian.proto.NodeCapacity;
import io.meridian.store.Store;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What every node knows about the cluster's capacity: the result of the last survey. Thread-safe; it never blocks. */
public final class Capacities {
    /** Utilizations within this width count as equal, so that a burst of new databases is spread by count. */
    private static final double PRESSURE_STEP = 0.1;

    /** Compaction leaves up to half of the cold files as garbage. */
    static final int DISK_PER_BYTE = 2;

    /** What a disk can hold is rounded down to a multiple of this, so that it rarely changes. */
    private static final long DISK_STEP_BYTES = 256 << 20;

    /** After a gap of this length between two surveys, besides two intervals, a node may have been up meanwhile. */
    private static final Duration GAP_MAX = Duration.ofSeconds(30);

    private final Supplier<Topology> topology;
    private final Store store;
    private final CapacitySettings settings;
    private volatile Received last;

    private record Received(CapacitySummary summary, long nanos) {}

    public Capacities(Supplier<Topology> topology, Store store, CapacitySettings settings) {
        this.topology = topology;
        this.store = store;
        this.settings = settings;
        this.last =
                new Received(CapacitySummary.getDefaultInstance(), store.clock().nanos());
    }

    /** Empty if it is outdated. */
    CapacitySummary summary() {
        return age().compareTo(GAP_MAX.plus(settings.interval().multipliedBy(2))) > 0
                ? CapacitySummary.getDefaultInstance()
                : last.summary;
    }

    private Duration age() {
        return Duration.ofNanos(store.clock().nanos() - last.nanos);
    }

    void receive(CapacitySummary summary) {
        if (summary.getNodesCount() > 0) {
            last = new Received(summary, store.clock().nanos());
        }
    }

    /** @param failure why the rebalancer's last step failed; empty if it did not */
    void record(ClusterLoad load, String failure) {
        ClusterModel model = new ClusterModel(load);
        CapacitySummary.Builder summary = CapacitySummary.newBuilder().setFailure(failure);
        model.nodes()
                .forEach(node -> summary.putNodes(
                        node.id.name(),
                        NodeCapacity.newBuilder()
                                .setCapacity(node.machine.capacity().record())
                                .setUsed(node.used.record())
                                .setDownMillis(node.machine.down().toMillis())
                                .build()));
        // A very busy database has half of a saturated group's load, and its group counts as full.
        model.groups()
                .forEach(group -> summary.putPressures(
                        group.id.toString(),
                        Math.max(
                                2 * group.used.load() / settings.groupLoadMax(),
                                group.nodes.stream()
                                        .filter(node -> node.region.equals(
                                                group.kind.spec().home()))
                                        .mapToDouble(node -> node.utilization().max())
                                        .max()
                                        .orElse(0))));
        receive(summary.build());
    }

    /** For how long a node that does not respond now has been down. */
    Duration downTimeOf(NodeId node) {
        long millis = summary()
                .getNodesOrDefault(node.name(), NodeCapacity.getDefaultInstance())
                .getDownMillis();
        return millis == 0 ? Duration.ofMillis(1) : age().plusMillis(millis);
    }

    /** Ranks a group for a new database, from 0 for the best to 100. All are equal while the rebalancer is off. */
    public int pressureOf(GroupId group) {
        double pressure = last.summary.getPressuresOrDefault(group.toString(), 0);
        return topology.get().isRebalancing() ? (int) Math.min(100, pressure / PRESSURE_STEP) : 0;
    }

    private Stream<NodeCapacity> nodesOf(RegionId region) {
        Map<String, NodeCapacity> known = last.summary.getNodesMap();
        return topology.get().nodesOf(region).stream()
                .flatMap(node -> Stream.ofNullable(known.get(node.id().name())));
    }

    /** What a region's replicas need, as a share of what its responding nodes have. */
    public Resources utilizationOf(RegionId region) {
        return nodesOf(region)
                .map(node -> Resources.from(node.getUsed()))
                .reduce(Resources.NONE, Resources::plus)
                .over(nodesOf(region)
                        .map(node -> Resources.from(node.getCapacity()))
                        .reduce(Resources.NONE, Resources::plus));
    }

    /**
     * The largest database that may be promised in a region: what each of its nodes can hold, times the overcommit
     * factor. Until a survey has reached the region, this node stands for it.
     */
    public long databaseBytesMax(RegionId region, boolean hasColdValues) {
        long bytes = nodesOf(region)
                .map(NodeCapacity::getCapacity)
                .filter(capacity -> capacity.getMemory() > 0)
                .mapToLong(capacity -> heldBy((long) capacity.getMemory(), (long) capacity.getDisk(), hasColdValues))
                .min()
                .orElseGet(() -> heldBy(store.memoryRules().bytesMax(), store.freeBytes(), hasColdValues));
        return (long) (bytes * settings.overcommit());
    }

    private static long heldBy(long memoryBytes, long diskBytes, boolean hasColdValues) {
        return Math.max(memoryBytes, hasColdValues ? diskBytes / DISK_PER_BYTE / DISK_STEP_BYTES * DISK_STEP_BYTES : 0);
    }
}
