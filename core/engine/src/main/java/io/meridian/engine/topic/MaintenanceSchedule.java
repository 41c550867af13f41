// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import java.util.Optional;

/**
 * The schedule by which the maintenance visits partitions, so that its work follows their activity and not their
 * number.
 *
 * <p>A partition is checked when it has started a segment, when its oldest segment is due for deletion, and when its
 * topic has been configured or deleted.
 */
public final class MaintenanceSchedule {
    /** Checks fall on whole seconds, so that they share log entries however short a retention is. */
    private static final long TICK_MILLIS = 1_000;

    private final TopicState state;
    private final Tables tables;

    MaintenanceSchedule(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    /** Schedules a check of a partition for the first tick from this time on, unless one is due earlier. */
    void add(Key partition, long millis) {
        if (millis < Long.MAX_VALUE - TICK_MILLIS) {
            schedule(partition, Math.ceilDiv(Math.max(millis, state.nowMillis() + 1), TICK_MILLIS) * TICK_MILLIS);
        }
    }

    /** Schedules an immediate check of a partition, to continue work that was too much for one step. */
    void resume(Key partition) {
        schedule(partition, state.nowMillis());
    }

    private void schedule(Key partition, long millis) {
        if (millis < tables.find(TopicTables.CHECKS, partition).orElse(Long.MAX_VALUE)) {
            cancel(partition);
            tables.put(TopicTables.CHECKS, partition, millis);
            tables.put(TopicTables.CHECKS_BY_TIME, Key.of(millis).then(partition), true);
            state.maintainBy(millis);
        }
    }

    private void cancel(Key partition) {
        tables.find(TopicTables.CHECKS, partition).ifPresent(millis -> {
            tables.remove(TopicTables.CHECKS, partition);
            tables.remove(TopicTables.CHECKS_BY_TIME, Key.of(millis).then(partition));
        });
    }

    /** Schedules a check of all partitions that have had records, and whose keys start with a prefix. */
    public void addAll(Key prefix) {
        firstPartition(prefix, prefix).ifPresent(first -> {
            tables.put(TopicTables.PENDING_SCANS, prefix, first.bytes());
            state.maintainBy(state.nowMillis());
        });
    }

    /** Removes the next due partition from the schedule, and returns its key. */
    public Optional<Key> takeDue() {
        Optional<Key> due = earliest()
                .filter(timed -> timed.firstNumber() <= state.nowMillis())
                .map(Key::afterNumber)
                .or(() -> tables.first(TopicTables.PENDING_SCANS, Key.ROOT).map(this::advance));
        due.ifPresent(this::cancel);
        return due;
    }

    /** The returned partition may belong to a deleted topic, and may already have been removed. */
    private Key advance(Tables.Row<Bytes> scan) {
        Key partition = Key.ofBytes(scan.value());
        firstPartition(partition.next(), scan.key())
                .ifPresentOrElse(
                        next -> tables.put(TopicTables.PENDING_SCANS, scan.key(), next.bytes()),
                        () -> tables.remove(TopicTables.PENDING_SCANS, scan.key()));
        return partition;
    }

    private Optional<Key> firstPartition(Key from, Key prefix) {
        return tables.ascending(TopicTables.PARTITIONS, from, prefix.end())
                .findFirst()
                .map(Tables.Row::key);
    }

    /** When the next check is due; {@link Long#MAX_VALUE} if none is. */
    public long nextMillis() {
        return tables.first(TopicTables.PENDING_SCANS, Key.ROOT).isPresent()
                ? state.nowMillis()
                : earliest().map(Key::firstNumber).orElse(Long.MAX_VALUE);
    }

    private Optional<Key> earliest() {
        return tables.first(TopicTables.CHECKS_BY_TIME, Key.ROOT).map(Tables.Row::key);
    }
}
