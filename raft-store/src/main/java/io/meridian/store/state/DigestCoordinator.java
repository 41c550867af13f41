// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.Digest;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.keyspace.KeysSnapshot.WalkCancelledException;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes a replica's digest after the first entry at or past a future group time. All replicas that are asked in time
 * do so at the same index, and no special log entry is needed (ADR 0050).
 *
 * <p>Also arbitrates between digests and snapshots, because only one of them can walk the state at a time. Thread-safe.
 */
public final class DigestCoordinator {
    /** How long after the request a replica may take to reach the entry. */
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    private static final long PAUSE_NANOS = 5_000_000;

    /** The delay between attempts to start a digest while an entry is being applied or a snapshot written. */
    private static final long RETRY_NANOS = 1_000_000;

    private final AppliedState state;
    private final NodeClock nodeClock;
    private final AtomicReference<@Nullable Request> request = new AtomicReference<>();
    private final AtomicInteger computing = new AtomicInteger();
    private final AtomicInteger backupSnapshots = new AtomicInteger();
    private volatile BooleanSupplier isSnapshotFirst = () -> false;
    private volatile boolean isClosed;

    private record Request(long groupTimeMillis, long askedNanos, CompletableFuture<ReplicaDigest> digest) {}

    public DigestCoordinator(AppliedState state, NodeClock nodeClock) {
        this.state = state;
        this.nodeClock = nodeClock;
    }

    /**
     * Requests the digest. The future may fail with {@link NoDigestException}.
     *
     * @param groupTimeMillis in group time
     */
    public CompletableFuture<ReplicaDigest> at(long groupTimeMillis) {
        Request mine = new Request(groupTimeMillis, nodeClock.nanos(), new CompletableFuture<>());
        if (!request.compareAndSet(null, mine)) {
            return CompletableFuture.failedFuture(new NoDigestException("another verification is in progress"));
        }
        if (isClosed) {
            close();
        } else if (state.lastMillis() >= groupTimeMillis) {
            fail(mine, "it was asked too late");
        }
        return mine.digest();
    }

    /** Makes {@link #now} wait while the condition holds, so that repeated digests cannot starve snapshots. */
    public void yieldWhile(BooleanSupplier isSnapshotWanted) {
        isSnapshotFirst = isSnapshotWanted;
    }

    /**
     * Makes {@link #now} wait for a backup's snapshot. The caller must run the result once that snapshot has finished.
     */
    public Runnable yieldToSnapshot() {
        backupSnapshots.incrementAndGet();
        return backupSnapshots::decrementAndGet;
    }

    /**
     * Computes the digest of the current replicated state on the calling thread, while entries continue to be applied.
     */
    public ReplicaDigest now(LongSupplier index, Duration timeout) {
        return now(GroupState::beginSnapshot, index, timeout);
    }

    /**
     * Computes the digest of whatever a cursor iterates over.
     *
     * @param index supplies the applied index; called between two entries, on the state that the digest covers
     * @param timeout how long to wait for a snapshot or another walk
     * @throws NoDigestException on timeout, or if the replica stopped in the middle of an entry
     */
    public ReplicaDigest now(Function<GroupState, SnapshotCursor> begin, LongSupplier index, Duration timeout) {
        long deadlineNanos = nodeClock.nanos() + timeout.toNanos();
        while ((backupSnapshots.get() > 0 || isSnapshotFirst.getAsBoolean()) && state.failure() == null) {
            if (nodeClock.nanos() - deadlineNanos > 0) {
                throw new NoDigestException("the replica is busy with a snapshot or an export");
            }
            nodeClock.park(PAUSE_NANOS);
        }
        computing.incrementAndGet();
        try {
            AtomicLong at = new AtomicLong();
            SnapshotCursor cursor = awaitCursor(
                    group -> {
                        at.set(index.getAsLong());
                        return begin.apply(group);
                    },
                    deadlineNanos);
            return digest(cursor, at.get());
        } finally {
            computing.decrementAndGet();
        }
    }

    private SnapshotCursor awaitCursor(Function<GroupState, SnapshotCursor> begin, long deadlineNanos) {
        while (true) {
            Optional<SnapshotCursor> cursor = state.beginWalk(begin, SnapshotCursor::keys, false);
            if (cursor.isPresent()) {
                return cursor.get();
            }
            if (state.isPaused()) {
                throw new NoDigestException("the replica is paused for lack of memory");
            }
            if (state.failure() != null && (state.isLoading() || state.read(GroupState::isInsideEntry))) {
                throw new NoDigestException("the replica has stopped: " + state.failure());
            }
            if (nodeClock.nanos() - deadlineNanos > 0) {
                throw new NoDigestException("the replica is busy with a snapshot, an export or another digest");
            }
            nodeClock.park(RETRY_NANOS);
        }
    }

    /** Computes the digest of a walk that started at this index, and closes the cursor. */
    private ReplicaDigest digest(SnapshotCursor cursor, long index) {
        try {
            Digest.Sum sum = new Digest.Sum(state.walks()::progressed);
            boolean hasMore = true;
            while (hasMore) {
                hasMore = state.walks().take(() -> cursor.take(SnapshotCursor.SLICE_BYTES.get()));
                cursor.digest(sum);
            }
            return new ReplicaDigest(index, sum.digest());
        } catch (WalkCancelledException cancelled) {
            throw new NoDigestException(String.valueOf(cancelled.getMessage()));
        } finally {
            state.close(cursor);
        }
    }

    /** Whether a digest is waiting for its entry or being computed. No snapshot may start then. */
    public boolean isRequested() {
        return request.get() != null || computing.get() > 0;
    }

    /** Whether the requested time has passed without an entry; the leader then proposes one. */
    public boolean isDue(long nowMillis) {
        Request open = request.get();
        return open != null && nowMillis >= open.groupTimeMillis();
    }

    /** Call on the applier thread after each entry. Costs one field read while no digest is requested. */
    public void applied(long index) {
        Request open = request.get();
        if (open == null || state.lastMillis() < open.groupTimeMillis()) {
            return;
        }
        // Counted before the request is cleared; otherwise a snapshot could start in between, and fail.
        computing.incrementAndGet();
        if (!request.compareAndSet(open, null) || !begin(open, index)) {
            computing.decrementAndGet();
        }
    }

    private boolean begin(Request open, long index) {
        SnapshotCursor cursor = null;
        try {
            SnapshotCursor started = state.beginSnapshot()
                    .orElseThrow(() ->
                            new NoDigestException("it is saving a snapshot, exporting, or computing another digest"));
            cursor = started;
            Thread.ofPlatform().daemon().name("meridian-store-digest").start(() -> compute(open, started, index));
            return true;
        } catch (RuntimeException | Error failed) { // The applier must continue whatever was thrown.
            open.digest().completeExceptionally(failed);
        }
        if (cursor != null) {
            state.close(cursor);
        }
        return false;
    }

    private void compute(Request open, SnapshotCursor cursor, long index) {
        try {
            open.digest().complete(digest(cursor, index));
        } catch (RuntimeException | Error failed) {
            open.digest().completeExceptionally(failed);
        } finally {
            computing.decrementAndGet();
        }
    }

    /** Fails the request if its entry does not arrive. Call it on every tick. */
    public void tick() {
        Request open = request.get();
        if (open == null) {
            return;
        }
        String failure = state.failure();
        if (failure != null) {
            fail(open, "it has stopped: " + failure);
        } else if (nodeClock.nanos() - open.askedNanos() > TIMEOUT_NANOS) {
            fail(open, "it is far behind, or its group has no leader");
        }
    }

    /** Fails the request and all later ones, because a closed replica gets neither entries nor ticks. */
    public void close() {
        isClosed = true;
        Request open = request.get();
        if (open != null) {
            fail(open, "its replica has been closed");
        }
    }

    private void fail(Request open, String reason) {
        if (request.compareAndSet(open, null)) {
            open.digest().completeExceptionally(new NoDigestException(reason));
        }
    }
}
