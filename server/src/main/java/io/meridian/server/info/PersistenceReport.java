// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.StoreHealth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * INFO's Persistence section, and LASTSAVE. The Raft log plays the role of Redis' AOF, and is always on. Each database
 * has its own save point: its last SAVE or BGSAVE on this node, or the last snapshot that included changes to it (ADR
 * 0071).
 */
final class PersistenceReport {
    private final Store store;
    private final SavePoint start;
    // By database.
    private final Map<Integer, SavePoint> savePoints = new ConcurrentHashMap<>();
    // Each group's snapshot count at the last sample; used only by the sampling thread.
    private Map<String, Long> snapshotsSeen = Map.of();

    /** @param snapshots how many of the saves were snapshots, each of which compacts the log */
    private record SavePoint(long saves, long snapshots, long epochSeconds) {
        SavePoint then(SavePoint later) {
            return new SavePoint(saves + later.saves, snapshots + later.snapshots, later.epochSeconds);
        }
    }

    PersistenceReport(Store store) {
        this.store = store;
        this.start = new SavePoint(0, 0, nowSeconds());
    }

    private long nowSeconds() {
        return TimeUnit.MILLISECONDS.toSeconds(store.clock().wallMillis());
    }

    /** Polls for new snapshots, several times a second; a snapshot's time is when it is first seen. */
    void sample() {
        Map<String, Long> seen = new HashMap<>();
        for (Replica replica : store.replicas()) {
            long snapshots = replica.counters().snapshotsSaved();
            seen.put(replica.group(), snapshots);
            if (snapshots > snapshotsSeen.getOrDefault(replica.group(), 0L)) {
                for (int database : replica.counters().unsavedChanges().resetAll()) {
                    savePoints.merge(database, new SavePoint(1, 1, nowSeconds()), SavePoint::then);
                }
            }
        }
        snapshotsSeen = seen;
    }

    /** Sets a database's save point to now. */
    void save(int database) {
        store.replicas().forEach(replica -> replica.counters().unsavedChanges().reset(database));
        savePoints.merge(database, new SavePoint(1, 0, nowSeconds()), SavePoint::then);
    }

    /** Forgets the save point of a database that was removed. */
    void forget(int database) {
        savePoints.remove(database);
    }

    /** The time of a database's save point; initially the node's start time. */
    long lastSaveSeconds(int database) {
        return savePoints.getOrDefault(database, start).epochSeconds;
    }

    List<String> lines(int database) {
        SavePoint last = savePoints.getOrDefault(database, start);
        List<Replica> replicas = store.replicas();
        long changes = replicas.stream()
                .mapToLong(replica -> replica.counters().unsavedChanges().of(database))
                .sum();
        String snapshotStatus =
                status(replicas.stream().anyMatch(replica -> replica.counters().hasSnapshotFailed()));
        return List.of(
                "loading:0",
                "async_loading:0",
                "rdb_changes_since_last_save:" + changes,
                // A BGSAVE is complete by the time it replies.
                "rdb_bgsave_in_progress:0",
                "rdb_last_save_time:" + last.epochSeconds,
                "rdb_last_bgsave_status:" + snapshotStatus,
                "rdb_last_bgsave_time_sec:" + (last.saves == 0 ? -1 : 0),
                "rdb_current_bgsave_time_sec:-1",
                "rdb_saves:" + last.saves,
                "aof_enabled:1",
                "aof_rewrite_in_progress:0",
                "aof_rewrite_scheduled:0",
                "aof_current_rewrite_time_sec:-1",
                "aof_last_bgrewrite_status:" + snapshotStatus,
                "aof_rewrites:" + last.snapshots,
                "aof_last_write_status:" + status(new StoreHealth(store).space() == StoreHealth.Space.LOW));
    }

    private static String status(boolean hasFailed) {
        return hasFailed ? "err" : "ok";
    }
}
