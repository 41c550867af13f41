// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.Timeline;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.Threshold;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.metadata.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out the ids of created databases, each of them once. A node reserves a few at a time, so that creations through
 * different nodes rarely conflict. Thread-safe.
 */
final class IdAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(IdAllocator.class);

    /** Holds {@code timeline next:varint}: the lowest id that no node has reserved, and when that was written. */
    private static final String KEY = "catalog/next-id";

    private static final int FIRST = OpenDatabases.SYSTEM_ID + 1;
    private static final Threshold BLOCK = new Threshold("database ids per block", 16, 1);

    /**
     * The ids skipped for each failover or restore. The metadata group may then have lost reservations, and a group
     * that uses one of those ids may be down.
     */
    private static final int GAP = 1 << 16;

    private final GroupCalls groups;
    private final RecordStore store;
    private final GroupRecords copies;

    // Guarded by the monitor.
    private Block block = new Block(Timeline.NONE, 0, 0);

    private record Block(Timeline timeline, int next, int end) {}

    IdAllocator(GroupCalls groups, RecordStore store, GroupRecords copies) {
        this.groups = groups;
        this.store = store;
        this.copies = copies;
    }

    /** Returns an unused id; the caller has just synced the store. Blocks, and throws {@link ControlException}. */
    synchronized int next() {
        if (block.next == block.end || !block.timeline.equals(store.timeline())) {
            block = store.computeAfterSync(this::reserve);
        }
        int id = block.next;
        block = new Block(block.timeline, id + 1, block.end);
        return id;
    }

    private Block reserve(RecordBatch batch) {
        Timeline now = store.timeline();
        Optional<ByteReader> stored = batch.get(KEY).map(value -> new ByteReader(Bytes.of(value.toByteArray())));
        Timeline then = stored.map(Timeline::readFrom).orElse(new Timeline(now.incarnation(), 0));
        long next = stored.map(ByteReader::varint).orElse((long) FIRST);
        if (stored.isEmpty() || !then.equals(now)) {
            next = afterAllInGroups(next);
            if (!then.equals(now)) {
                next += (long) GAP * lossesBetween(then, now);
                next += Math.floorMod(offsetOfHome() - next, GAP);
            }
        }
        if (next + BLOCK.get() > DatabaseMap.IDS_MAX) {
            throw Kind.CONFLICT.error("the cluster has used up its database ids");
        }
        ByteWriter out = new ByteWriter(32);
        now.writeTo(out);
        out.varint(next + BLOCK.get());
        batch.put(KEY, ByteString.copyFrom(out.toArray()));
        return new Block(now, (int) next, (int) next + BLOCK.get());
    }

    /**
     * Where in a gap's range the ids start after a loss. It differs by region, because two regions that cannot reach
     * each other may both fail the metadata group over, and lost writes name their database only by its id.
     */
    private int offsetOfHome() {
        Topology topology = groups.topology();
        List<String> regions = topology.regions().stream()
                .map(region -> region.id().name())
                .sorted()
                .toList();
        return regions.indexOf(topology.metadataGroup().home().name()) * (GAP / regions.size());
    }

    /** Whether an id is so far above another that a failover or a restore may lie between them. */
    static boolean mayBeFromLaterTimeline(int id, int other) {
        // Less than the gap, because the earlier timeline may have continued to reserve ids.
        return id - other > GAP / 2;
    }

    /** Raises an id above all that the groups know, and by a gap if any group does not answer. */
    private long afterAllInGroups(long id) {
        List<String> all = groups.topology().groups().stream()
                .map(group -> group.id().toString())
                .toList();
        // A group below the feature level has no managed databases, but the level of one without a state is unknown.
        boolean isComplete = all.stream()
                .allMatch(group -> groups.hasLevel(group)
                        || groups.route(group)
                                .filter(route -> route.view().hasState())
                                .isPresent());
        Map<String, ControlException> down = new TreeMap<>();
        long next = id;
        for (GroupRecords.Listed listed : copies.list(
                        all.stream().filter(groups::hasLevel).toList(), down)
                .values()) {
            next = Math.max(next, listed.databases().highestId() + 1L);
        }
        if (!down.isEmpty()) {
            LOG.info("skipping database ids that these unreachable groups may have: {}", down.keySet());
            isComplete = false;
        }
        return isComplete ? next : next + GAP;
    }

    /** Counts each failover, because a later one may have lost the gap that an earlier one made. */
    private long lossesBetween(Timeline then, Timeline now) {
        if (then.equals(now)) {
            return 0;
        }
        return 1
                + groups.topology().metadataGroup().lineage().getEpoch().getEarlierList().stream()
                        .filter(earlier ->
                                then.incarnation() != now.incarnation() || earlier.getNumber() != then.epoch())
                        .count();
    }
}
