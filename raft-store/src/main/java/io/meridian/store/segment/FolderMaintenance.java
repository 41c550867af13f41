// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder's background work: deletes unused files, verifies unlisted ones, and saves the list of extents. It runs in
 * short rounds, because snapshots share its threads, and only while something has changed.
 */
final class FolderMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(FolderMaintenance.class);

    /** The least time between the starts of two rounds, and about the longest that one takes. */
    static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SegmentFiles files;
    private final FolderReconciler reconciler;
    private final GapFiller gaps;
    private final NodeClock clock;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean needsSync = new AtomicBoolean();
    private volatile boolean isUnfinished;
    private volatile boolean isClosed;

    // Used by tick only.
    private long scheduledNanos;
    // Guarded by the monitor.
    private boolean hasFailed;

    FolderMaintenance(SegmentFiles files, FolderReconciler reconciler, GapFiller gaps, NodeClock clock) {
        this.files = files;
        this.reconciler = reconciler;
        this.gaps = gaps;
        this.clock = clock;
        this.scheduledNanos = clock.nanos() - ROUND_NANOS;
    }

    void syncSoon() {
        needsSync.set(true);
    }

    /** Starts a round if one is due. Single-threaded; never blocks. */
    void tick(Executor background) {
        if (clock.nanos() - scheduledNanos >= ROUND_NANOS && hasWork() && isScheduled.compareAndSet(false, true)) {
            scheduledNanos = clock.nanos();
            try {
                background.execute(this::runRound);
            } catch (RejectedExecutionException _) {
                isScheduled.set(false); // A later tick tries again.
            }
        }
    }

    private boolean hasWork() {
        return isUnfinished || needsSync.get() || files.isListStale() || reconciler.hasWork();
    }

    private synchronized void runRound() {
        try {
            if (!isClosed) {
                isUnfinished = true;
                long startedNanos = clock.nanos();
                isUnfinished = !work(() -> !isClosed && clock.nanos() - startedNanos < ROUND_NANOS);
                hasFailed = false;
            }
        } catch (IOException | RuntimeException failed) {
            if (!hasFailed) {
                LOG.warn(
                        "the maintenance of {} has failed, and is retried",
                        files.disk().path(""),
                        failed);
            }
            hasFailed = true;
        } finally {
            isScheduled.set(false);
        }
    }

    /** Returns whether it had time for everything. */
    private boolean work(BooleanSupplier hasTime) throws IOException {
        // First, because the rest may need the space.
        reconciler.deleteUnused(hasTime);
        if (needsSync.getAndSet(false)) {
            files.sync();
        }
        for (MissingSegment missing : reconciler.missing().orElse(List.of())) {
            SegmentName name =
                    new SegmentName(missing.database(), missing.segment().id());
            if (files.hasUncheckedBytes(name) && hasTime.getAsBoolean()) {
                gaps.recover(missing.database(), missing.segment());
            }
        }
        files.saveListIfStale();
        return hasTime.getAsBoolean();
    }

    /** Ends the round in progress early, and waits for it. */
    void close() {
        isClosed = true;
        synchronized (this) {
            isUnfinished = false;
        }
    }
}
