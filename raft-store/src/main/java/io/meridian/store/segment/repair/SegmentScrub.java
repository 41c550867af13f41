// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.store.segment.MissingSegment;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentName;
import io.meridian.store.time.Throttle;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one replica's segment files to find damage, which then counts as missing and is repaired. A run that is out of
 * time leaves the remaining files to the next one. Thread-safe.
 */
public final class SegmentScrub {
    /**
     * Limit (segments): Verification's check of a replica's files | {READ_NANOS}, at
     * {NodeRepair.SCRUB_BYTES_PER_SECOND} a second per node | The next one continues
     *
     * <p>Well below the time for which a verification waits for a replica's answer.
     */
    private static final long READ_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Comparator<SegmentName> BY_NAME =
            Comparator.comparingInt(SegmentName::database).thenComparingLong(SegmentName::id);

    private final SegmentFolder folder;
    private final ReplicaRepair repair;
    private final Throttle throttle;
    private final Executor thread;
    private final NodeClock clock;
    // Guarded by the monitor.
    private @Nullable CompletableFuture<Result> run;
    // Used by the run in progress only.
    private SegmentName lastRead = new SegmentName(0, Long.MIN_VALUE);

    /**
     * The outcome of a run.
     *
     * @param problem why the replica is not complete; empty if it is
     * @param note what else the operator should know; may be empty
     */
    public record Result(String problem, String note) {}

    SegmentScrub(SegmentFolder folder, ReplicaRepair repair, Throttle throttle, Executor thread, NodeClock clock) {
        this.folder = folder;
        this.repair = repair;
        this.throttle = throttle;
        this.thread = thread;
        this.clock = clock;
    }

    /** Starts a run, or joins the one in progress. */
    public synchronized CompletableFuture<Result> run() {
        if (repair.hasNoSegments()) {
            return CompletableFuture.completedFuture(new Result("", ""));
        }
        if (run == null || run.isDone()) {
            // Counted from now, because other replicas may have the thread first.
            long deadlineNanos = clock.nanos() + READ_NANOS;
            run = CompletableFuture.supplyAsync(() -> scrub(deadlineNanos), thread);
        }
        return run;
    }

    private Result scrub(long deadlineNanos) {
        try {
            long damagedBefore = folder.stats().damagedRanges();
            int unread = readUntil(deadlineNanos);
            long damaged = folder.stats().damagedRanges() - damagedBefore;
            List<String> notes = new ArrayList<>();
            if (damaged > 0) {
                notes.add("damaged ranges of segments repaired: " + damaged);
            }
            if (unread > 0) {
                notes.add("segments left for the next verification: " + unread);
            }
            return new Result(awaitRepair(damaged > 0 ? REPAIR_NANOS : 0), String.join("; ", notes));
        } catch (IOException failed) {
            return new Result("its segments cannot be read: " + failed.getMessage(), "");
        }
    }

    /** Returns how many files it had no time for. */
    private int readUntil(long deadlineNanos) throws IOException {
        SegmentName resumeAfter = lastRead;
        List<SegmentName> names = folder.names().stream()
                .sorted(Comparator.<SegmentName, Boolean>comparing(name -> BY_NAME.compare(name, resumeAfter) <= 0)
                        .thenComparing(BY_NAME))
                .toList();
        int read = 0;
        for (SegmentName name : names) {
            folder.verify(name, throttle::pass);
            lastRead = name;
            read++;
            if (clock.nanos() - deadlineNanos > 0) {
                break;
            }
        }
        return names.size() - read;
    }

    /** Returns what is still missing; empty if nothing is. */
    private String awaitRepair(long timeoutNanos) throws IOException {
        long startedNanos = clock.nanos();
        while (true) {
            List<MissingSegment> missing = folder.missing().orElseThrow(() -> new IOException("it has no state"));
            RepairStatus status = repair.statusOf(missing);
            if (missing.isEmpty()) {
                return "";
            }
            if (!status.unavailable().isEmpty()) {
                return "it lacks " + missing.size() + " segments, of which no reachable node has "
                        + status.unavailable().size() + ": " + SegmentCopies.REMEDY;
            }
            if (clock.nanos() - startedNanos >= timeoutNanos) {
                return "it lacks " + missing.size() + " segments, and is fetching them";
            }
            Throttle.pause(POLL_NANOS, clock);
        }
    }
}
