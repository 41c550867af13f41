// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.capture.FeedChanges;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.TopicSummary;
import io.meridian.engine.topic.model.TopicTotals;
import io.meridian.engine.value.StringValue;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a group holds of its databases' topics, including sleeping databases and copies that a move is bringing in or
 * has left behind. No method wakes a database.
 *
 * <p>Methods need the group's shared lock unless they say otherwise. Their results stay valid after it is released.
 */
public final class GroupTopics {
    private final DatabaseMap<DatabaseKeys> databases;
    private final DatabaseMap<DatabaseKeys> staged;
    private final Alarms maintenance;
    private final AtomicLong segmentsVersion = new AtomicLong();
    // Values of segmentsVersion: after the last snapshot install, and by database after the last batch of a move.
    private volatile long installedVersion;
    private final Map<Integer, Long> movedVersions = new ConcurrentSkipListMap<>();
    private final AtomicLong producedRecords = new AtomicLong();
    private final AtomicLong producedBytes = new AtomicLong();

    GroupTopics(DatabaseMap<DatabaseKeys> databases, DatabaseMap<DatabaseKeys> staged, Alarms maintenance) {
        this.staged = staged;
        this.databases = databases;
        this.maintenance = maintenance;
    }

    /**
     * A number that rises whenever a segment may have been added or removed, but not when an append extends one. It
     * differs between replicas, and continues across a snapshot install. Needs no lock.
     */
    public long segmentsVersion() {
        return segmentsVersion.get();
    }

    void segmentsChanged() {
        segmentsVersion.incrementAndGet();
    }

    /**
     * The {@link #segmentsVersion} at which a snapshot or a move last brought in a database's segments, whose records
     * are not in the log. Needs no lock.
     */
    public long arrivalVersion(int database) {
        return movedVersions.getOrDefault(database, installedVersion);
    }

    void segmentsArrived(int database) {
        movedVersions.put(database, segmentsVersion.incrementAndGet());
    }

    void takeOver(GroupTopics earlier) {
        installedVersion = segmentsVersion.addAndGet(earlier.segmentsVersion() + 1);
        producedRecords.addAndGet(earlier.producedRecords());
        producedBytes.addAndGet(earlier.producedBytes());
    }

    void produced(BatchHeader header) {
        producedRecords.addAndGet(header.recordCount());
        producedBytes.addAndGet(header.totalBytes());
    }

    /** How many records of producers this replica has applied since it was opened. Needs no lock. */
    public long producedRecords() {
        return producedRecords.get();
    }

    /** The size of their batches. Needs no lock. */
    public long producedBytes() {
        return producedBytes.get();
    }

    /** A database's segments, by topic, partition and offset. The list decodes lazily, so read it without the lock. */
    public List<Segment> segments(int database) {
        return read(database, Rows::segments, TopicSummary::segments);
    }

    /**
     * All segments that need a file, by database in ascending order of id: {@link #segments(int)}, followed by those
     * that a restore has staged.
     */
    public Map<Integer, List<Segment>> segments() {
        Map<Integer, List<Segment>> all = new TreeMap<>();
        databases.forEach((_, id) -> {
            List<Segment> segments = segments(id);
            if (!segments.isEmpty()) {
                all.put(id, segments);
            }
        });
        staged.forEach((keys, id) -> {
            Rows rows = keys.topicRows();
            List<Segment> segments = rows == null ? List.of() : rows.segments();
            if (!segments.isEmpty()) {
                all.merge(
                        id,
                        segments,
                        (own, more) ->
                                Stream.concat(own.stream(), more.stream()).toList());
            }
        });
        return all;
    }

    /** Whether a compaction has staged a segment of a resident database. */
    public boolean isCompacting(int database) {
        return read(database, Rows::hasStagedSegment, _ -> false);
    }

    /** A database's counters, such as its disk bytes. While a move brings it in, they need not match its segments. */
    public TopicTotals totals(int database) {
        return read(database, Rows::totals, TopicSummary::totals);
    }

    /** {@link #totals(int)} of each database that has topics or segments. */
    public Map<Integer, TopicTotals> totals() {
        Map<Integer, TopicTotals> all = new TreeMap<>();
        databases.forEach((_, id) -> {
            TopicTotals totals = totals(id);
            if (totals.topics() > 0 || totals.segments() > 0) {
                all.put(id, totals);
            }
        });
        return all;
    }

    /** The part of {@link Databases#hiddenBytes} that belongs to topics. */
    public long memoryBytes(int database) {
        return read(database, Rows::memoryBytes, TopicSummary::memoryBytes);
    }

    /** Whether a database that is in memory has a change feed. */
    public boolean hasChangeFeeds(int database) {
        return read(database, rows -> !rows.slotsOf(ChangeFeed.TABLE).isEmpty(), _ -> false);
    }

    /** The change feeds of a database that is in memory. Needs the exclusive lock. */
    List<FeedChanges> changeFeeds(int database) {
        DatabaseKeys keys = databases.get(database);
        Rows rows = keys == null ? null : keys.topicRows();
        return rows == null ? List.of() : rows.changeFeeds();
    }

    /** When {@code Maintain} is due, for each database whose hidden keys the group serves. Read it under the lock. */
    public Alarms maintenance() {
        return maintenance;
    }

    TopicSummary summary(int database) {
        return read(database, Rows::summary, summary -> summary);
    }

    private <T> T read(int id, Function<Rows, T> awake, Function<TopicSummary, T> asleep) {
        DatabaseKeys database = databases.get(id);
        Rows rows = database == null ? null : database.topicRows();
        if (rows != null) {
            return awake.apply(rows);
        }
        SleepingKeys stub = database == null ? null : database.stub;
        return asleep.apply(stub == null ? TopicSummary.NONE : stub.hidden().topics());
    }

    /** The hidden keys that belong to the topics of a resident database, read without a command. */
    static final class Rows {
        private final SortedIndex index;
        private final DatabaseKeys owner;
        private long memoryBytes;
        // Derived from the rows when a key changes; null until then.
        private @Nullable List<FeedChanges> changeFeeds;

        Rows(SortedIndex index, DatabaseKeys owner) {
            this.index = index;
            this.owner = owner;
            for (Object slot : index.between(keyOf(Segment.FIRST_TOPIC_TAG), keyOf(Table.INCOMPLETE_TAG))) {
                memoryBytes += bytesOf(slot);
            }
        }

        /** Follows a change of any hidden key, which the index already has. */
        void changed(Bytes key, @Nullable Object before, @Nullable Object after) {
            int tag = key.at(0) & 0xFF;
            if (tag < Segment.FIRST_TOPIC_TAG || tag == Table.INCOMPLETE_TAG) {
                return;
            }
            memoryBytes += bytesOf(after) - bytesOf(before);
            if (tag == ChangeFeed.TABLE.tag()) {
                changeFeeds = null;
            } else if (tag == TopicSummary.MAINTENANCE.tag()) {
                owner.setMaintenance(maintenanceMillis());
            } else if (tag == Segment.TABLE.tag() && !isSameSegment(before, after)) {
                owner.segmentsChanged();
            }
        }

        /** Compaction and moves may put another segment under an existing key. */
        private static boolean isSameSegment(@Nullable Object before, @Nullable Object after) {
            return before != null
                    && after != null
                    && decode(Segment.TABLE, before).id()
                            == decode(Segment.TABLE, after).id();
        }

        long memoryBytes() {
            return memoryBytes;
        }

        List<FeedChanges> changeFeeds() {
            if (changeFeeds == null) {
                changeFeeds = slotsOf(ChangeFeed.TABLE).stream()
                        .map(slot -> new FeedChanges(owner.id, decode(ChangeFeed.TABLE, slot)))
                        .toList();
            }
            return changeFeeds;
        }

        long maintenanceMillis() {
            return onlyRowOf(TopicSummary.MAINTENANCE, Alarms.NEVER);
        }

        TopicTotals totals() {
            return onlyRowOf(TopicSummary.TOTALS, TopicTotals.NONE);
        }

        /** Copies only references to the rows, which never change. The list decodes them when it is read. */
        List<Segment> segments() {
            List<Object> slots = slotsOf(Segment.TABLE);
            return new AbstractList<>() {
                @Override
                public Segment get(int position) {
                    return decode(Segment.TABLE, slots.get(position));
                }

                @Override
                public int size() {
                    return slots.size();
                }
            };
        }

        boolean hasStagedSegment() {
            return slotsOf(Segment.TABLE).stream()
                    .limit(1)
                    .map(Slot::key)
                    .anyMatch(key -> key.slice(1, key.length()).equals(Segment.STAGED.bytes()));
        }

        TopicSummary summary() {
            return new TopicSummary(totals(), memoryBytes, maintenanceMillis(), segments());
        }

        private <V> V onlyRowOf(Table<V> table, V absent) {
            List<Object> slots = slotsOf(table);
            return slots.isEmpty() ? absent : decode(table, slots.getFirst());
        }

        private List<Object> slotsOf(Table<?> table) {
            return index.between(keyOf(table.tag()), keyOf(table.tag() + 1));
        }

        static Bytes keyOf(int tag) {
            return Bytes.of(new byte[] {(byte) tag});
        }

        static <V> V decode(Table<V> table, Object slot) {
            return table.codec().decode(((StringValue) Slot.value(slot)).peek());
        }

        private static long bytesOf(@Nullable Object slot) {
            return slot == null ? 0 : Slot.memoryBytes(slot) + SortedIndex.ITEM_BYTES;
        }
    }
}
