// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.proto.SegmentStatus;
import io.meridian.proto.SegmentStatusRequest;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.segment.MissingSegment;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentName;
import io.meridian.store.time.Throttle;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches one replica's missing segments in the background, newest first. On a learner with a full disk, it
 * {@linkplain SegmentShedding sheds} some instead. Thread-safe.
 *
 * <p>It stores no progress of its own: the folder knows which ranges are valid, also after a restart.
 */
public final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    /** After this long a round starts no further segment, so that the node's other replicas get their turn. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The pause before a segment is tried again doubles this often. */
    private static final int DOUBLINGS_MAX = 4;

    /** A single failure may only mean that the peers lag, or have just deleted the segment. */
    private static final int FAILURES_UNTIL_UNAVAILABLE = 3;

    /** Kept free above the limit at which learners stop accepting entries. */
    private static final long SPARE_BYTES = 64 << 20;

    private static final String NO_SPACE = "the disk has no space for them";

    private static final Comparator<MissingSegment> NEWEST_FIRST = Comparator.<MissingSegment>comparingLong(
                    missing -> missing.segment().createdMillis())
            .thenComparingLong(missing -> missing.segment().baseOffset())
            .reversed();

    private final Owner owner;
    private final SegmentFolder folder;
    private final NodeRepair node;
    private final Shared shared;
    private final SegmentShedding shedding;
    private final Map<SegmentName, Failures> failures = new ConcurrentHashMap<>();
    private final Object roundLock = new Object();
    private volatile @Nullable Future<?> round;
    private volatile long nextRoundNanos;
    private volatile String problem = "";
    private volatile boolean isClosed;

    /**
     * The replica that is repaired. None of its functions blocks.
     *
     * @param isCaughtUp false while it replays its log, when its state may name segments that are long deleted
     * @param refusedBytes the size of the entries or the snapshot that it is refusing for lack of space, or 0
     */
    public record Owner(
            String group,
            LongSupplier epoch,
            LongSupplier appliedIndex,
            BooleanSupplier isCaughtUp,
            LongSupplier refusedBytes,
            Voters voters) {}

    /** The voters of a replica's group: the current and the desired ones. Thread-safe. */
    public interface Voters {
        /** Whether the replica votes, or is about to. */
        boolean includesSelf();

        /** Their nodes, without the replica's own. */
        Set<String> others();

        boolean isMajority(Set<String> nodes);
    }

    /** What the repairs of a node's replicas share. */
    record Shared(SegmentPeers peers, Throttle throttle, DiskSpace disk, ExecutorService threads, NodeClock clock) {}

    private record Failures(int count, long retryNanos) {}

    ReplicaRepair(Owner owner, SegmentFolder folder, NodeRepair node, Shared shared) {
        this.owner = owner;
        this.folder = folder;
        this.node = node;
        this.shared = shared;
        this.shedding = new SegmentShedding(owner, folder, node, shared);
        this.nextRoundNanos = shared.clock.nanos();
    }

    /** Starts a round if one is due. Single-threaded; never blocks. */
    public void tick() {
        Future<?> last = round;
        if (isClosed || (last != null && !last.isDone())) {
            return;
        }
        boolean isComplete = folder.lastMissing().isEmpty();
        if (isComplete) {
            failures.clear();
            problem = "";
        }
        if (shared.clock.nanos() - nextRoundNanos < 0) {
            return;
        }
        // Even if it has not caught up: after a restart it cannot, for as long as it refuses entries.
        if (!shared.disk.isAmple() && !folder.isKnownEmpty() && shedding.isDue()) {
            round = shared.threads.submit(this::shed);
        } else if (!isComplete && owner.isCaughtUp.getAsBoolean()) {
            round = shared.threads.submit(this::runRound);
        }
    }

    private void shed() {
        synchronized (roundLock) {
            try {
                if (!isClosed) {
                    shedding.run();
                }
            } catch (IOException | RuntimeException failed) {
                LOG.debug("group {}: no segment can be shed now: {}", owner.group, failed.toString());
            }
            problem = folder.lastMissing().isEmpty() ? "" : NO_SPACE;
            nextRoundNanos = shared.clock.nanos() + PAUSE_NANOS;
        }
    }

    long refusedBytes() {
        return owner.refusedBytes.getAsLong();
    }

    /** The size of the files that it may shed. */
    long sheddableBytes() {
        return owner.voters.includesSelf() ? 0 : folder.stats().bytes();
    }

    private void runRound() {
        synchronized (roundLock) {
            boolean hasMore = false;
            try {
                hasMore = !isClosed && repairForAWhile();
            } catch (IOException | RuntimeException failed) {
                reportProblem(failed.toString());
            }
            nextRoundNanos = shared.clock.nanos() + (hasMore ? 0 : PAUSE_NANOS);
        }
    }

    /** Returns whether it ran out of time. */
    private boolean repairForAWhile() throws IOException {
        long startedNanos = shared.clock.nanos();
        List<MissingSegment> all =
                folder.missing().orElse(List.of()).stream().sorted(NEWEST_FIRST).toList();
        failures.keySet().retainAll(all.stream().map(MissingSegment::name).collect(Collectors.toSet()));
        // Segments that keep failing come last, because a silent node makes each attempt slow.
        List<MissingSegment> due = all.stream()
                .filter(this::isDue)
                .sorted(Comparator.comparingInt(this::failureCount))
                .toList();
        for (MissingSegment missing : due) {
            if (!hasSpaceFor(missing.bytes())) {
                reportProblem(NO_SPACE);
                return false;
            }
            repair(missing);
            problem = "";
            if (isClosed || shared.clock.nanos() - startedNanos > ROUND_NANOS) {
                return true;
            }
        }
        if (!due.isEmpty() && folder.missing().filter(List::isEmpty).isPresent()) {
            LOG.info("group {}: this node has fetched all segments that it lacked", owner.group);
        }
        return false;
    }

    private boolean hasSpaceFor(long bytes) throws IOException {
        return shared.disk.hasSpaceToReceive(bytes + SPARE_BYTES + node.refusedBytes(), false);
    }

    private boolean isDue(MissingSegment missing) {
        Failures earlier = failures.get(missing.name());
        return earlier == null || shared.clock.nanos() - earlier.retryNanos >= 0;
    }

    private int failureCount(MissingSegment missing) {
        Failures earlier = failures.get(missing.name());
        return earlier == null ? 0 : earlier.count;
    }

    private void repair(MissingSegment missing) throws IOException {
        Location location = new Location(owner.group, missing.database(), missing.segment());
        try {
            new SegmentDownload(location, shared.peers, this::beforeChunk).into(folder);
            failures.remove(missing.name());
        } catch (UnavailableSegmentException unavailable) {
            int count = failureCount(missing) + 1;
            long pauseNanos = PAUSE_NANOS << Math.min(count - 1, DOUBLINGS_MAX);
            failures.put(missing.name(), new Failures(count, shared.clock.nanos() + pauseNanos));
            if (count == FAILURES_UNTIL_UNAVAILABLE) {
                LOG.error("group {}: {}: {}", owner.group, missing.name().fileName(), unavailable.getMessage());
            }
        }
    }

    /** Appends and other repairs may have taken the space since the segment was started. */
    private void beforeChunk(int bytes) throws IOException {
        shared.throttle.pass(bytes);
        if (!hasSpaceFor(bytes)) {
            throw new IOException(NO_SPACE);
        }
    }

    private void reportProblem(String reason) {
        if (problem.isEmpty() && !isClosed) {
            LOG.warn(
                    "group {}: this node cannot store its missing segments, and keeps trying: {}", owner.group, reason);
        }
        problem = reason;
    }

    /** Never blocks. */
    public RepairStatus status() {
        return statusOf(folder.lastMissing());
    }

    RepairStatus statusOf(List<MissingSegment> missing) {
        if (missing.isEmpty()) {
            return RepairStatus.COMPLETE;
        }
        return new RepairStatus(
                missing.size(),
                missing.stream().mapToLong(MissingSegment::bytes).sum(),
                missing.stream()
                        .filter(one -> failureCount(one) >= FAILURES_UNTIL_UNAVAILABLE)
                        .toList(),
                problem);
    }

    /** Whether the state certainly names no segment, so that nobody needs to be asked. Never blocks. */
    public boolean hasNoSegments() {
        return folder.isKnownEmpty();
    }

    /** Unlike {@link #status}, this is exact, and may block. */
    SegmentStatus answer(SegmentStatusRequest request) throws IOException {
        // Read first: the list of missing segments may be newer than the index, but not older.
        long index = owner.appliedIndex.getAsLong();
        if (request.getNeedsWriter() && !folder.writer().keepsUp()) {
            return SegmentStatus.getDefaultInstance();
        }
        List<MissingSegment> missing = folder.missing().orElse(null);
        if (missing == null || owner.epoch.getAsLong() != request.getEpoch()) {
            return SegmentStatus.getDefaultInstance();
        }
        RepairStatus status = statusOf(missing.stream()
                .filter(one -> !request.hasDatabase() || one.database() == request.getDatabase())
                .toList());
        return SegmentStatus.newBuilder()
                .setIsKnown(true)
                .setAppliedIndex(index)
                .setMissingSegments(status.missingSegments())
                .setMissingBytes(status.missingBytes())
                .setUnavailableSegments(status.unavailable().size())
                .setProblem(status.problem())
                .setLacksSpace(status.missingBytes() > 0 && !hasSpaceFor(status.missingBytes()))
                .build();
    }

    /** Ends the round in progress and waits for it, so that nothing is written to the folder afterwards. */
    void close() {
        isClosed = true;
        Future<?> last = round;
        if (last != null) {
            last.cancel(true);
        }
        synchronized (roundLock) {
            failures.clear();
        }
    }
}
