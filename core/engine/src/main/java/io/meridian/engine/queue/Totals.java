// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.QueueUsage.Pause;
import java.util.concurrent.TimeUnit;

/** The counters and settings of a queue. They are read once per operation, and written once if they have changed. */
public final class Totals {

    private final Tables tables;
    private final Stored before;
    private final long nowMillis;
    private final long day;
    private QueueUsage usage;
    private boolean isPausedByRestore;

    long lastNumber;
    long unfinished;
    int active;
    long deadLetters;
    long logBytes;
    long retentionAlarmMillis;
    boolean isClaimable;
    boolean isPaused;
    QueueLimits limits;
    long changedMillis;
    long lettersKeptUntilMillis;
    private long timeOrderedFrom;
    private long deadRuns;

    /**
     * The stored form.
     *
     * @param lastNumber the last value of the sequence that messages, events, tickets and turns share
     * @param unfinished includes the active messages
     * @param logBytes the size of the messages that are kept only for the log
     * @param isClaimable whether a message can be sent now
     * @param changedMillis when the queue last changed
     * @param timeOrderedFrom the first number since the clock last stepped back; later numbers are in time order
     * @param lettersKeptUntilMillis no dead letter expires before it; see {@link ClockJumps}
     * @param deadRuns the failed workflow runs in the dead-letter queue; {@code deadLetters} counts only messages
     */
    public record Stored(
            long lastNumber,
            long unfinished,
            int active,
            long deadLetters,
            long logBytes,
            long retentionAlarmMillis,
            boolean isClaimable,
            boolean isPaused,
            QueueLimits limits,
            long changedMillis,
            long timeOrderedFrom,
            long lettersKeptUntilMillis,
            long deadRuns) {
        /** The failed messages and workflow runs together, as operators see them. */
        public long allDeadLetters() {
            return deadLetters + deadRuns;
        }
    }

    Totals(Tables tables, long nowMillis, QueueUsage usage) {
        this.usage = usage;
        this.isPausedByRestore = usage.status().pause() == Pause.RESTORED;
        this.tables = tables;
        this.nowMillis = nowMillis;
        this.day = TimeUnit.MILLISECONDS.toDays(nowMillis);
        this.before = tables.find(QueueTables.TOTALS, Key.ROOT)
                .orElseGet(() -> new Stored(0, 0, 0, 0, 0, 0, false, false, QueueLimits.INITIAL, 0, 0, 0, 0));
        this.lastNumber = before.lastNumber;
        this.unfinished = before.unfinished;
        this.active = before.active;
        this.deadLetters = before.deadLetters;
        this.logBytes = before.logBytes;
        this.retentionAlarmMillis = before.retentionAlarmMillis;
        this.isClaimable = before.isClaimable;
        this.isPaused = before.isPaused;
        this.limits = before.limits;
        this.changedMillis = before.changedMillis;
        this.timeOrderedFrom = before.timeOrderedFrom;
        this.lettersKeptUntilMillis = before.lettersKeptUntilMillis;
        this.deadRuns = before.deadRuns;
    }

    public Stored current() {
        return new Stored(
                lastNumber,
                unfinished,
                active,
                deadLetters,
                logBytes,
                retentionAlarmMillis,
                isClaimable,
                isPaused,
                limits,
                changedMillis,
                timeOrderedFrom,
                lettersKeptUntilMillis,
                deadRuns);
    }

    public boolean isPaused() {
        return isPaused;
    }

    public void addDeadRuns(int count) {
        deadRuns += count;
    }

    /** Pauses or resumes all deliveries. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        isPausedByRestore = false;
    }

    void pauseAfterRestore() {
        isPaused = true;
        isPausedByRestore = true;
    }

    /** The usage, with what this operation has counted and changed so far. */
    public QueueUsage usage() {
        Pause pause = !isPaused ? Pause.NONE : isPausedByRestore ? Pause.RESTORED : Pause.REQUESTED;
        return usage.with(new QueueUsage.Status(unfinished - active, deadLetters + deadRuns, pause));
    }

    void count(DailyCounts more) {
        usage = usage.plus(day, more);
    }

    public DailyCounts today() {
        return usage.on(day);
    }

    void save() {
        if (lastNumber > 0 && (tables.hasChanges() || !current().equals(before))) {
            timeOrderedFrom = nowMillis < changedMillis ? before.lastNumber + 1 : timeOrderedFrom;
            changedMillis = nowMillis;
        }
        Stored now = current();
        if (!now.equals(before)) {
            tables.put(QueueTables.TOTALS, Key.ROOT, now);
        }
    }
}
