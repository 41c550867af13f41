// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.Optional;

/** Decides in the maintenance which partitions are due for compaction, and keeps the leader aware of them. */
public final class CompactionSchedule implements TopicExtension {
    /** The least time between two reactions to a lack of quota. Changing these constants needs a feature level. */
    private static final long SHORTAGE_MILLIS = 10_000;

    /** The leader looks for due partitions after each maintenance, so that is how a new leader learns of them. */
    private static final long REMINDER_MILLIS_MIN = 5_000;

    private static final long REMINDER_MILLIS_MAX = 60_000;

    @Override
    public void onChecked(TopicState state, PartitionLog log) {
        TopicConfig.Compaction config = log.topic().config().compaction().orElse(null);
        if (config == null) {
            onPurged(state, log.key());
            return;
        }
        Tables tables = state.tables();
        CompactionProgress progress = tables.find(CompactionTables.PROGRESS, log.key())
                .orElse(CompactionProgress.NONE)
                .notAfter(state.nowMillis());
        tables.put(CompactionTables.PROGRESS, log.key(), progress);
        sealIfOverdue(state, log, config);
        if (tables.find(CompactionTables.DUE, log.key()).isEmpty() && isDue(state, log, config, progress)) {
            tables.put(CompactionTables.DUE, log.key(), state.nowMillis());
        }
    }

    private static void sealIfOverdue(TopicState state, PartitionLog log, TopicConfig.Compaction config) {
        Segment active = log.lastSegment().filter(last -> !last.isSealed()).orElse(null);
        if (active == null) {
            return;
        }
        long deadline = deadlineOf(state, config, active.createdMillis());
        if (deadline > state.nowMillis()) {
            log.checkBy(deadline);
        } else if (log.maySeal(active)) {
            log.seal();
        } else {
            log.checkBy(state.nowMillis() + REMINDER_MILLIS_MAX);
        }
    }

    /** If the partition is not due, this schedules the check at which it may be. */
    private static boolean isDue(
            TopicState state, PartitionLog log, TopicConfig.Compaction config, CompactionProgress progress) {
        long nowMillis = state.nowMillis();
        DirtyRange dirty = DirtyRange.of(state, log, progress.cleanOffset(), config.lagMillisMin());
        long dirtyMillis = DirtyRange.NEVER;
        if (dirty.cleanableBytes() > 0) {
            dirtyMillis = dirty.reaches(config.dirtyPercentMin())
                    ? nowMillis
                    : deadlineOf(state, config, dirty.createdMillis());
        }
        long expiryMillis = progress.oldestTombstoneMillis()
                .map(millis -> DirtyRange.after(millis, config.tombstoneMillis()))
                .map(millis -> Math.max(millis, Maintain.graceEndMillis(state)))
                .orElse(DirtyRange.NEVER);
        long dueMillis = Math.min(dirtyMillis, expiryMillis);
        if (progress.pass().isPresent() || dueMillis <= nowMillis) {
            return true;
        }
        log.checkBy(Math.min(dueMillis, dirty.growsMillis()));
        return false;
    }

    /** When a segment is compacted whatever the dirty ratio: after the maximum lag, or once the quota is short. */
    private static long deadlineOf(TopicState state, TopicConfig.Compaction config, long createdMillis) {
        return lastShortage(state).filter(millis -> millis >= createdMillis).isPresent()
                ? state.nowMillis()
                : DirtyRange.after(createdMillis, config.lagMillisMax());
    }

    /** A time in the future comes from a clock that has been corrected since. */
    private static Optional<Long> lastShortage(TopicState state) {
        return state.tables().find(CompactionTables.SHORTAGE, Key.ROOT).filter(millis -> millis <= state.nowMillis());
    }

    /** Without this, refused producers would wait forever for segments that roll only when they are written to. */
    @Override
    public void onShortOfDisk(TopicState state) {
        if (state.tables().first(CompactionTables.PROGRESS, Key.ROOT).isPresent()) {
            relieveShortage(state);
        }
    }

    /** Schedules a check of all partitions. It does not wait for a refused write, which may leave no trace. */
    private static void relieveShortage(TopicState state) {
        long dueMillis =
                lastShortage(state).map(millis -> millis + SHORTAGE_MILLIS).orElse(0L);
        if (dueMillis > state.nowMillis()) {
            state.tables().put(CompactionTables.PENDING_SHORTAGE, Key.ROOT, true);
            state.maintainBy(dueMillis);
        } else {
            state.tables().remove(CompactionTables.PENDING_SHORTAGE, Key.ROOT);
            state.tables().put(CompactionTables.SHORTAGE, Key.ROOT, state.nowMillis());
            state.maintenanceSchedule().addAll(Key.ROOT);
        }
    }

    @Override
    public void onPurged(TopicState state, Key partition) {
        if (state.tables().remove(CompactionTables.PROGRESS, partition)) {
            state.tables().remove(CompactionTables.DUE, partition);
            new CompactionRuns(state).cancelIn(partition);
        }
    }

    @Override
    public void maintain(TopicState state) {
        if (state.tables().find(CompactionTables.PENDING_SHORTAGE, Key.ROOT).isPresent()) {
            relieveShortage(state);
        }
        // Reminders get rarer, because thousands of databases may be waiting for their turn.
        state.tables()
                .first(CompactionTables.DUE, Key.ROOT)
                .ifPresent(due -> state.maintainBy(state.nowMillis()
                        + Math.clamp(state.nowMillis() - due.value(), REMINDER_MILLIS_MIN, REMINDER_MILLIS_MAX)));
    }
}
