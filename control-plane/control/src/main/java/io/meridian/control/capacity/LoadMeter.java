// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.proto.NodeLoad;
import io.meridian.proto.StoredGroup;
import io.meridian.router.Router;
import io.meridian.router.stats.Traffic;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.spill.SpillScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Measures this node for surveys: its hardware, its clients' load, and the groups that it leads. Thread-safe. */
final class LoadMeter {
    /** A read costs about a third of a write, and only one of three replicas runs it. */
    private static final double READ_WEIGHT = 0.1;

    /** A load counts half after this many survey intervals, so that a burst moves nothing. */
    private static final int HALF_LIFE_INTERVALS = 6;

    private static final double LOAD_MIN = 0.01;

    private final Store store;
    private final Router router;
    private final long intervalNanos;

    // By database: the total of each active one at the last sample, and the moving average. Guarded by the monitor.
    private Map<Integer, Double> totals = Map.of();
    private final Map<Integer, Double> loads = new HashMap<>();
    private long sampledNanos;

    LoadMeter(Store store, Router router, Duration interval) {
        this.store = store;
        this.router = router;
        this.intervalNanos = interval.toNanos();
        this.sampledNanos = router.clock().nanos();
    }

    /** Blocks while an entry is applied. */
    NodeLoad measure() {
        SpillScheduler cold = store.sleep().cold();
        NodeLoad.Builder load = NodeLoad.newBuilder()
                .setMemoryBytes(store.memoryRules().bytesMax())
                // The databases' demand includes the garbage in cold files.
                .setFreeDiskBytes(store.freeBytes() + Math.max(0, cold.fileBytes() - cold.coldBytes()))
                .setCores(Runtime.getRuntime().availableProcessors())
                .putAllLoads(sample());
        for (Replica replica : store.replicas()) {
            if (replica.isLeader()) {
                load.putLedGroups(
                        replica.group(),
                        StoredGroup.newBuilder()
                                .addAllDatabases(replica.storedDatabases())
                                .build());
            }
        }
        return load.build();
    }

    private synchronized Map<Integer, Double> sample() {
        long nanos = router.clock().nanos() - sampledNanos;
        if (nanos >= intervalNanos / 2) {
            sampledNanos += nanos;
            double kept = Math.pow(0.5, (double) nanos / intervalNanos / HALF_LIFE_INTERVALS);
            loads.replaceAll((_, load) -> load * kept);
            Map<Integer, Double> next = new HashMap<>();
            for (int database : router.layouts().active()) {
                Traffic.Sum sum = router.traffic(database);
                double total = sum.writeCommands() + READ_WEIGHT * (sum.readCommands() + sum.callsInScripts());
                next.put(database, total);
                loads.merge(
                        database,
                        (1 - kept) * Math.max(0, total - totals.getOrDefault(database, total)) * 1e9 / nanos,
                        Double::sum);
            }
            totals = next;
            loads.values().removeIf(load -> load < LOAD_MIN);
        }
        return Map.copyOf(loads);
    }
}
