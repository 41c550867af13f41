// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.common.StoreContext;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentOwner;
import io.meridian.store.segment.repair.ReplicaRepair;
import io.meridian.store.segment.repair.SegmentScrub;
import io.meridian.store.sleep.DiskStall;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.state.AppliedState;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A replica's segment files with their repair and scrub, connected to its state and its log. */
final class ReplicaSegments implements SegmentOwner {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final StoreContext context;
    private final String group;
    private final AppliedState state;
    private final Freshness freshness;
    private final ReplicaSleep sleep;
    private final Log log;
    private final DiskSpace disk;
    private final DiskStall stall;
    private final SegmentQuorum quorum;
    private final SegmentFolder folder;
    private final ReplicaRepair repair;
    private final SegmentScrub scrub;

    /**
     * The replica's Raft side. It writes to the segments, so it is built later, and must not be called before then.
     *
     * @param deliveredIndex unlike the applied index, it passes an entry only once its records are written or skipped
     * @param stepDown returns whether the replica has led
     */
    record Log(
            Supplier<RaftMember> raft,
            BooleanSupplier isLeading,
            LongSupplier deliveredIndex,
            BooleanSupplier stepDown,
            Consumer<String> stopApplier) {}

    ReplicaSegments(
            StoreContext context,
            String group,
            ReplicaFolder files,
            AppliedState state,
            Freshness freshness,
            ReplicaSleep sleep,
            Log log) {
        this.context = context;
        this.group = group;
        this.state = state;
        this.freshness = freshness;
        this.sleep = sleep;
        this.log = log;
        this.disk = context.disk();
        this.stall = new DiskStall(group, disk, context.clock());
        stall.resignWith(log.stepDown);
        this.quorum = new SegmentQuorum(context, () -> log.raft.get().configuration(), files::epoch, log.isLeading);
        this.folder = context.segments().newFolder(files.segments(), this);
        var owner = new ReplicaRepair.Owner(
                group, files::epoch, log.deliveredIndex, this::isCaughtUp, this::refusedBytes, quorum);
        this.repair = context.repair().newRepair(owner, folder);
        this.scrub = context.repair().newScrub(folder, repair);
    }

    /** Call it before Raft starts. */
    void open() throws StoreException {
        try {
            context.segments().open(group, folder);
        } catch (IOException failed) {
            throw new StoreException(
                    "the segment files of group " + group + " cannot be used: " + FileErrors.text(failed), failed);
        }
        context.repair().open(group, repair);
    }

    /** Call it after Raft has stopped. */
    void close() {
        context.repair().close(group, repair);
        context.segments().close(group, folder);
    }

    SegmentFolder folder() {
        return folder;
    }

    ReplicaRepair repair() {
        return repair;
    }

    SegmentScrub scrub() {
        return scrub;
    }

    private long refusedBytes() {
        RaftMember raft = log.raft.get();
        return raft.isStarted() ? raft.guard().bytesRefusedAsLearner() : 0;
    }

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
        RaftMember raft = log.raft.get();
        return raft.isStarted() && raft.hasOnDisk(index);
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
        context.clock().park(RETRY_NANOS);
        return !sleep.isStopped() && !Thread.currentThread().isInterrupted();
    }

    @Override
    public void retriesEnded(boolean isWritten) {
        stall.end(isWritten);
    }

    @Override
    public void stop(String reason) {
        log.stopApplier.accept(reason);
    }
}
