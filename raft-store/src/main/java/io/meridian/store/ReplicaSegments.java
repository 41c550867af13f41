// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.files.DiskSpace;
import io.meridian.store.raft.Freshness;
import io.meridian.store.segment.SegmentOwner;
import io.meridian.store.sleep.DiskStall;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.state.AppliedState;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Connects a replica's folder of segments to its state and its log. */
record ReplicaSegments(
        AppliedState state,
        Freshness freshness,
        ReplicaSleep sleep,
        DiskStall stall,
        DiskSpace disk,
        SegmentQuorum quorum,
        LongPredicate logHas,
        Consumer<String> stopApplier)
        implements SegmentOwner {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    @Override
    public long version() {
        return state.readCounters(group -> group.topics().segmentsVersion());
    }

    @Override
    public long arrivalVersion(int database) {
        return state.readCounters(group -> group.topics().arrivalVersion(database));
    }

    @Override
    public Optional<Listing> list() {
        return state.read(group -> hasState()
                ? Optional.of(new Listing(state.visibleIndex(), group.topics().segments()))
                : Optional.<Listing>empty());
    }

    @Override
    public boolean isCompacting(int database) {
        return state.read(group -> group.topics().isCompacting(database));
    }

    @Override
    public boolean isCaughtUp() {
        return freshness.isKnown() && hasState();
    }

    private boolean hasState() {
        return !state.isLoading() && state.failure() == null;
    }

    @Override
    public boolean isOnDisk(long index) {
        return logHas.test(index);
    }

    @Override
    public boolean isShortOfSpace() {
        return disk.isShort();
    }

    @Override
    public boolean hasSpaceFor(long bytes) throws IOException {
        return disk.hasSpaceAsLastResort(bytes);
    }

    @Override
    public boolean hasSpareSpaceFor(long bytes) throws IOException {
        return disk.hasSpareSpaceFor(bytes);
    }

    @Override
    public boolean isVoter() {
        return quorum.includesSelf();
    }

    @Override
    public boolean doOthersHaveEntry() {
        return quorum.othersHave(state.visibleIndex());
    }

    @Override
    public boolean awaitRetry(IOException failure) {
        stall.record(String.valueOf(failure.getMessage()));
        LockSupport.parkNanos(RETRY_NANOS);
        return !sleep.isStopped() && !Thread.currentThread().isInterrupted();
    }

    @Override
    public void retriesEnded(boolean isWritten) {
        stall.end(isWritten);
    }

    @Override
    public void stop(String reason) {
        stopApplier.accept(reason);
    }
}
