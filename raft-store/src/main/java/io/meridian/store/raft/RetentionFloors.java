// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.engine.Quorums;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far each copy of a group's log outside the leader's region reaches: those of the other regions, and the backup
 * archive. The leader measures these floors, and sends them with its answers to staleness probes. Within an epoch a
 * floor only rises, so a new leader starts from what it last heard. Thread-safe.
 */
public final class RetentionFloors {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionFloors.class);

    // Neither is a valid name of a region.
    private static final String ARCHIVE = "the archive";
    private static final String EPOCH = "the epoch";

    /** The floor of a replica that has yet to hear from a leader. */
    private static final Map<String, Long> UNKNOWN = Map.of("another region", 0L);

    /**
     * After a failover, the floor of a region that returns stays for this long. The region may bring news of a move
     * whose switch the group has missed, and the writes since the failover must then be saved from the log.
     */
    private static final long RETURN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final StoreContext context;
    private final ReplicaFolder folder;
    private final RaftMember raft;
    private final IdentityFile file;
    // Since when each region has been reachable. Used by tick only.
    private final Map<String, Long> reachableSinceNanos = new HashMap<>();
    private volatile Map<String, Long> floors = UNKNOWN;
    private volatile long epoch;
    private volatile long archivedIndex;

    public RetentionFloors(StoreContext context, ReplicaFolder folder, RaftMember raft) {
        this.context = context;
        this.folder = folder;
        this.raft = raft;
        this.file = new IdentityFile(folder.directory(), "retention");
        this.epoch = folder.epoch();
        try {
            Map<String, Long> saved = new HashMap<>();
            if (file.exists()) {
                file.read().forEach((name, index) -> saved.put(name, Long.parseLong(index)));
            }
            if (Long.valueOf(epoch).equals(saved.remove(EPOCH))) {
                floors = Map.copyOf(saved);
            }
        } catch (StoreException damaged) {
            LOG.warn("{}; the log is retained until a leader reports what is needed", damaged.getMessage());
        }
    }

    /** The index up to which each copy has the log, by its name. Empty if the log has no such copy. */
    public Map<String, Long> byName() {
        return floors;
    }

    /** Adopts the leader's floors. */
    public synchronized void update(Map<String, Long> reported) {
        Map<String, Long> raised = new HashMap<>(reported);
        raised.replaceAll((name, index) -> Math.max(index, floors.getOrDefault(name, 0L)));
        floors = Map.copyOf(raised);
    }

    /** Records that the archive has the log up to an index. */
    public void archivedUpTo(long index) {
        archivedIndex = index;
    }

    /** Measures the floors if this replica leads. Single-threaded. */
    void tick(boolean isLeading) {
        if (epoch != folder.epoch()) {
            // The new epoch reuses the indexes of lost entries.
            epoch = folder.epoch();
            floors = UNKNOWN;
            archivedIndex = 0;
            reachableSinceNanos.clear();
        }
        long nowNanos = context.clock().nanos();
        Map<String, Long> measured = new HashMap<>();
        context.transport()
                .regions()
                .remoteByRegion(raft.configuration().desired().nodes())
                .forEach((region, nodes) -> {
                    if (nodes.stream().noneMatch(context.transport()::isConnected)) {
                        reachableSinceNanos.remove(region);
                    }
                    boolean isBack =
                            nowNanos - reachableSinceNanos.computeIfAbsent(region, _ -> nowNanos) > RETURN_NANOS;
                    measured.put(region, isLeading && (epoch == 0 || isBack) ? floorOf(nodes) : 0);
                });
        if (context.options().isArchived()) {
            measured.put(ARCHIVE, archivedIndex);
        }
        if (isLeading) {
            update(measured);
        }
    }

    /** The last committed entry that half of the nodes have, and therefore one node of any majority of them. */
    private long floorOf(List<String> nodes) {
        long applied = raft.appliedIndex();
        List<Long> acknowledged = nodes.stream()
                .map(node -> raft.acknowledgedIndex(raft.configuration().replicaOn(node)))
                .sorted(Comparator.reverseOrder())
                .toList();
        return Math.min(applied, acknowledged.get(Quorums.half(nodes.size()) - 1));
    }

    /** Persists the floors, since a leader cannot measure that of an unreachable region again. */
    void save() throws IOException {
        Map<String, String> values = new HashMap<>();
        floors.forEach((name, index) -> values.put(name, Long.toString(index)));
        values.put(EPOCH, Long.toString(epoch));
        file.write(values);
    }
}
