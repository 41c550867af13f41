// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.model.AbortedRange;
import io.meridian.engine.topic.model.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The aborted transactions of partitions, whose records {@code read_committed} consumers skip.
 *
 * <p>A reader needs the ranges that start before its position and end after it. In a single order, one long transaction
 * would make it scan all short ones of its lifetime. So ranges are grouped by scale, the number of bits of their
 * length, which bounds how far before the position those of a group can start.
 *
 * <p>Limit (kafka-transactions): Aborted transactions that are remembered | The database's memory limit with its
 * [overdraft](#memory-of-a-database) | No transaction takes a further partition until retention has deleted some
 */
public final class AbortedRanges {
    /** Changing it needs a feature level. */
    private static final int DELETIONS_PER_RUN = 2_000;

    private final TopicState state;
    private final Tables tables;

    /**
     * The result of a search.
     *
     * @param ranges all that overlap the offsets from the start of the search up to the limit, by first offset
     */
    public record Found(List<AbortedRange> ranges, long limit) {}

    public AbortedRanges(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    void add(PartitionLog log, AbortedRange range) {
        int scale = Long.SIZE - Long.numberOfLeadingZeros(range.markerOffset() - range.firstOffset());
        tables.put(TopicTables.ABORTED, log.key().then(scale).then(range.firstOffset()), range);
    }

    boolean isEmpty(PartitionLog log) {
        return tables.first(TopicTables.ABORTED, log.key()).isEmpty();
    }

    /**
     * Finds the ranges that overlap the offsets from one up to but excluding another.
     *
     * @param countMax if more ranges than this start after {@code from}, the result's limit is below {@code until}. It
     *     is still above {@code from}
     */
    public Found find(PartitionLog log, long from, long until, int countMax) {
        long markerMin = Math.max(
                from, tables.find(TopicTables.ABORTED_CLEANUPS, log.key()).orElse(0L));
        List<AbortedRange> current = new ArrayList<>();
        List<AbortedRange> later = new ArrayList<>();
        for (long scale : scalesOf(log.key())) {
            Key group = log.key().then(scale);
            tables.ascending(TopicTables.ABORTED, group.then(Math.max(0, from - (1L << scale))), group.then(from + 1))
                    .map(Tables.Row::value)
                    .forEach(current::add);
            tables.ascending(TopicTables.ABORTED, group.then(from + 1), group.then(until))
                    .limit(countMax + 1L)
                    .map(Tables.Row::value)
                    .forEach(later::add);
        }
        Comparator<AbortedRange> byFirstOffset = Comparator.comparingLong(AbortedRange::firstOffset);
        current.sort(byFirstOffset);
        later.sort(byFirstOffset);
        List<AbortedRange> ranges = Stream.concat(
                        current.stream(), later.stream().limit(countMax))
                .filter(range -> range.markerOffset() >= markerMin)
                .toList();
        return new Found(ranges, later.size() > countMax ? later.get(countMax).firstOffset() : until);
    }

    private List<Long> scalesOf(Key partition) {
        List<Long> scales = new ArrayList<>();
        Optional<Tables.Row<AbortedRange>> next = tables.first(TopicTables.ABORTED, partition);
        while (next.isPresent()) {
            long scale = next.get().key().afterNumber().afterNumber().firstNumber();
            scales.add(scale);
            next = tables.ascending(TopicTables.ABORTED, partition.then(scale + 1), partition.end())
                    .findFirst();
        }
        return scales;
    }

    /** Hides the ranges whose markers lie before an offset, and has the maintenance delete them. */
    public void forgetBefore(PartitionLog log, long offset) {
        if (expired(log.key(), offset).findAny().isPresent()) {
            scheduleCleanup(log.key(), offset);
        }
    }

    /** Has the maintenance delete all ranges of a topic. */
    public void forget(Topic topic) {
        Key prefix = Key.of(topic.number());
        if (tables.first(TopicTables.ABORTED, prefix).isPresent()) {
            scheduleCleanup(prefix, Long.MAX_VALUE);
        }
    }

    private void scheduleCleanup(Key prefix, long offset) {
        long scheduled = tables.find(TopicTables.ABORTED_CLEANUPS, prefix).orElse(0L);
        tables.put(TopicTables.ABORTED_CLEANUPS, prefix, Math.max(offset, scheduled));
        state.maintainBy(state.nowMillis());
    }

    /** Deletes some of the forgotten ranges, and schedules the maintenance for the rest. */
    public void cleanUp() {
        int budget = DELETIONS_PER_RUN;
        for (var each = tables.rows(TopicTables.ABORTED_CLEANUPS, Key.ROOT).iterator(); each.hasNext(); ) {
            Tables.Row<Long> cleanup = each.next();
            List<Key> keys =
                    expired(cleanup.key(), cleanup.value()).limit(budget).toList();
            keys.forEach(key -> tables.remove(TopicTables.ABORTED, key));
            if (keys.size() == budget) {
                state.maintainBy(state.nowMillis());
                return;
            }
            tables.remove(TopicTables.ABORTED_CLEANUPS, cleanup.key());
            budget -= keys.size() + 1;
        }
    }

    /** The keys of a partition's ranges whose markers lie before an offset, or of all ranges of a topic. */
    private Stream<Key> expired(Key prefix, long offset) {
        if (offset == Long.MAX_VALUE) {
            return tables.rows(TopicTables.ABORTED, prefix).map(Tables.Row::key);
        }
        return scalesOf(prefix).stream()
                .map(prefix::then)
                .flatMap(group -> tables.ascending(TopicTables.ABORTED, group, group.then(offset)))
                .filter(row -> row.value().markerOffset() < offset)
                .map(Tables.Row::key);
    }
}
