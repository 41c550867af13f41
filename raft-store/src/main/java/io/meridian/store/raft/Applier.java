// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.AppliedWaiters;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.memory.MemoryPauses;
import io.meridian.store.propose.Proposal;
import io.meridian.store.segment.SegmentAppender;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFolder;
import io.meridian.store.sleep.WakeException;
import io.meridian.store.snapshot.LogSinceSnapshot;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.DigestCoordinator;
import io.meridian.store.state.EffectListeners;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine: applies a group's log entries in order to its {@link AppliedState}, on JRaft's applier
 * thread.
 *
 * <p>Any exception while applying an entry stops the replica permanently, unless {@link SnapshotRecovery} provides a
 * state that includes the entry.
 */
public final class Applier extends StateMachineAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** Notified of leader changes on JRaft's thread, and of the replica's failure on any thread. */
    public interface Listener {
        void onElected(long term);

        void onSteppedDown(String reason);

        /** Reports the leader's node; empty if there is none. */
        void onFollowing(String leader);

        void failed(String reason);
    }

    private static final String COLD_VALUE_REMEDY =
            ". Check the disk, and restart this node once a peer is up. If no replica has the value, put its file"
                    + " back or restore a backup; a group's only replica can also set raft.skip-unreadable-values";

    // Measures an entry's CPU time, which excludes waiting for readers or for a processor.
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final String group;
    private final CommandTable commands;
    private final AppliedState state;
    private final ReplicaCounters counters;
    private final SnapshotFiles snapshots;
    private final ReplicaSleep sleep;
    private final SegmentAppender segments;
    private final Runnable afterEntry;
    private final AppliedWaiters waiters;
    private final EffectListeners effectListeners;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable String explanation;
    private final LogSinceSnapshot sinceSnapshot;
    private final DigestCoordinator digestCoordinator;
    private volatile long bytesInSnapshot;
    // The applied index when Raft was last restarted with the state kept, and how far Raft has replayed since.
    private volatile long resumedIndex;
    private volatile long replayedIndex;
    private volatile MemoryPauses.@Nullable Account memory;
    private volatile @Nullable SnapshotRecovery recovery;
    private volatile boolean lacksFile;
    // The index of the last snapshot that the recovery has provided. The log may not have reached it yet.
    private volatile long recoveredIndex;
    // Entries up to this index are being reapplied after a pause; listeners were notified the first time.
    private volatile long reloadedIndex;

    /**
     * @param waiters notified of each applied entry
     * @param effectListeners notified of each entry's effects
     */
    public Applier(
            String group,
            CommandTable commands,
            AppliedState state,
            ReplicaCounters counters,
            SnapshotFiles snapshots,
            AppliedWaiters waiters,
            EffectListeners effectListeners,
            NodeClock nodeClock) {
        this.group = group;
        this.commands = commands;
        this.state = state;
        this.counters = counters;
        state.inspect(held -> held.effects().countChangesIn(counters.unsavedChanges()));
        this.snapshots = snapshots;
        this.sinceSnapshot = new LogSinceSnapshot(snapshots.disk());
        this.sleep = snapshots.sleep();
        this.segments = snapshots.segments().writer();
        this.afterEntry = sleep::afterEntry;
        this.waiters = waiters;
        this.effectListeners = effectListeners;
        this.digestCoordinator = new DigestCoordinator(state, nodeClock);
    }

    /** Adds a listener. Call it before Raft starts, or the listener may miss events. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    public DigestCoordinator digestCoordinator() {
        return digestCoordinator;
    }

    public LogSinceSnapshot sinceSnapshot() {
        return sinceSnapshot;
    }

    /** Whether the group's entries have had records of topics since the replica started. */
    boolean writesSegments() {
        return segments.isUsed();
    }

    /** The bytes of log between the most recently started snapshot and the one before it. */
    long bytesInSnapshot() {
        return bytesInSnapshot;
    }

    /** Prepares for a restart of Raft, which will redeliver entries that the state already has. */
    void resume() {
        replayedIndex = 0;
        resumedIndex = state.appliedIndex();
        listeners.forEach(listener -> listener.onFollowing(""));
    }

    /** Checks the node's memory as the state grows. Call it before Raft starts. */
    void accountTo(MemoryPauses.Account account) {
        memory = account;
    }

    /** Lets the replica outlast the loss of a sleeping database's file. Call it before Raft starts. */
    public void recoverWith(SnapshotRecovery source) {
        recovery = source;
        sleep.fallBackOn(() -> source.fetch().isPresent() || source.isLeftBehind());
    }

    /** Whether the replica has stopped for lack of a file, and can follow a failover only when it is opened again. */
    public boolean needsReopen() {
        SnapshotRecovery source = recovery;
        return lacksFile && source != null && source.isLeftBehind();
    }

    /** Whether the state comes from a peer's snapshot that has entries beyond this index. */
    public boolean hasRecoveredBeyond(long index) {
        return Math.min(recoveredIndex, state.appliedIndex()) > index;
    }

    /** Drops the state of a paused replica whose Raft node has stopped. The next start reloads it from disk. */
    void unload() {
        resume();
        resumedIndex = 0;
        reloadedIndex = state.unload();
        var _ = sinceSnapshot.reset(0);
        effectListeners.missed();
    }

    /** Whether the state is ahead of Raft's applied index, so that a snapshot would get the wrong index. */
    boolean isReplaying() {
        return replayedIndex < resumedIndex;
    }

    @Override
    public void onApply(Iterator entries) {
        while (entries.hasNext()) {
            if (entries.getIndex() <= resumedIndex) {
                replayedIndex = entries.getIndex();
                skip(entries, entries.done() instanceof Proposal ours && ours.claim() ? ours : null);
                continue;
            }
            if (isReplaying()) {
                // The state's index belonged to one of Raft's internal entries, as can happen after a snapshot.
                replayedIndex = resumedIndex;
            }
            // A proposal that has already timed out is applied like another leader's entry.
            Proposal proposal = entries.done() instanceof Proposal ours && ours.claim() ? ours : null;
            if (state.failure() != null || state.isPaused()) {
                skip(entries, proposal);
                continue;
            }
            Effects.Taken effects;
            waiters.beginApply(entries.getIndex());
            try {
                effects = apply(entries.getIndex(), entries.getData(), proposal);
            } catch (Throwable broken) { // Whatever was thrown, the entry must not count as applied.
                // A pause ends any wait for the disk. It drops the state, so the entry is applied again.
                if (!state.isPaused() && !recoverFrom(broken, entries.getIndex())) {
                    lacksFile = broken instanceof WakeException || broken instanceof ColdValueException;
                    String what = broken instanceof NewerVersionException || lacksFile
                            ? broken.getMessage()
                            : broken.toString();
                    fail(
                            "entry " + entries.getIndex() + " could not be applied: " + what
                                    + (broken instanceof ColdValueException ? COLD_VALUE_REMEDY : ""),
                            broken);
                }
                skip(entries, proposal);
                continue;
            }
            // Notifies listeners before writers get their replies: a listener may still cache a changed key's old
            // value.
            if (entries.getIndex() > reloadedIndex) {
                effectListeners.dispatch(effects);
            }
            waiters.effectsDelivered(entries.getIndex());
            if (proposal != null) {
                proposal.applied();
            }
            digestCoordinator.applied(entries.getIndex());
            Callbacks.run(afterEntry);
            MemoryPauses.Account account = memory;
            if (account != null) {
                account.check();
            }
            if (sleep.cold().isRecoveryDue()) {
                sleep.cold().recoveryEnded(recover(entries.getIndex()));
            }
            entries.next();
        }
    }

    /** Returns whether the failure of an entry was the loss of a file, and a peer's state has replaced this one. */
    private boolean recoverFrom(Throwable failure, long index) {
        SnapshotRecovery source = recovery;
        boolean isRecoverable = failure instanceof WakeException
                || (failure instanceof ColdValueException && source != null && source.await());
        return isRecoverable && recover(index);
    }

    /** Replaces the state with a peer's that includes an entry. Returns false if there is none. */
    private boolean recover(long index) {
        SnapshotRecovery source = recovery;
        SnapshotRecovery.Received received =
                source == null ? null : source.fetch().orElse(null);
        if (source == null || received == null) {
            return false;
        }
        try {
            state.release();
            replayedIndex = index;
            resumedIndex = received.index();
            recoveredIndex = received.index();
            if (install(received.directory(), received.index())) {
                waiters.effectsDelivered(state.appliedIndex());
            }
            return true;
        } finally {
            source.finish(received);
        }
    }

    /**
     * Skips an entry that the state already has, or any entry on a stopped or paused replica until Raft is shut down.
     *
     * <p>The failure is not reported to JRaft: that call can block on a queue that only this thread drains.
     */
    private void skip(Iterator entries, @Nullable Proposal proposal) {
        if (proposal != null) {
            proposal.fail(Objects.requireNonNullElse(state.failure(), "the replica has loaded a snapshot"));
        }
        entries.next();
    }

    private Effects.Taken apply(long index, ByteBuffer data, @Nullable Proposal proposal) throws IOException {
        Bytes entry = Bytes.of(data.array(), data.arrayOffset() + data.position(), data.remaining());
        long startedNanos = THREADS.getCurrentThreadCpuTime();
        Effects.Taken effects;
        long recordBytes;
        segments.beginEntry();
        try {
            effects = state.apply(index, entry, proposal == null ? List.of() : proposal.batches);
            List<SegmentAppend> appends = state.takeAppends();
            recordBytes = SegmentAppender.bytesOf(appends);
            segments.write(appends);
        } finally {
            state.releaseEntryMemory();
            segments.endEntry();
        }
        counters.entries.increment();
        counters.entryBytes.add(entry.length());
        sinceSnapshot.add(
                // Change feeds and scripts write records that are not in the entry, and a replay writes them again.
                Math.max(recordBytes, entry.length()),
                recordBytes,
                THREADS.getCurrentThreadCpuTime() - startedNanos,
                state.memory().pinnedBytes());
        return effects;
    }

    /** Records why Raft is about to stop the replica, since its own error says only what failed. Any thread. */
    void explain(String reason) {
        explanation = reason;
    }

    /** Stops the replica permanently. Any thread. */
    public void stop(String reason) {
        fail(reason, null);
    }

    /**
     * Stops the replica because its log or its vote has failed, unless it is paused. A pause fails a write that is
     * waiting for disk space; the files are opened again afterwards, as after a crash. Any thread.
     */
    void storageFailed(String reason, @Nullable Throwable cause) {
        if (state.isPaused()) {
            LOG.warn("group {}: its paused replica will open its files again: {}", group, reason);
        } else {
            fail(reason, cause);
        }
    }

    private void fail(String reason, @Nullable Throwable cause) {
        if (state.stop(reason)) {
            LOG.error("the replica of group {} has stopped: {}", group, reason, cause);
            listeners.forEach(listener -> listener.failed(reason));
            effectListeners.missed();
        }
    }

    @Override
    public void onError(RaftException error) {
        String known = explanation;
        String reason = known == null ? "Raft stopped it: " + error.getStatus().getErrorMsg() : known;
        if (known == null
                && (error.getType() == ErrorType.ERROR_TYPE_LOG || error.getType() == ErrorType.ERROR_TYPE_META)) {
            storageFailed(reason, error);
        } else {
            fail(reason, error);
        }
    }

    @Override
    public void onLeaderStart(long term) {
        listeners.forEach(listener -> listener.onElected(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        listeners.forEach(listener -> listener.onSteppedDown(String.valueOf(status.getErrorMsg())));
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        String leader = RaftSettings.nodeOf(context.getLeaderId());
        listeners.forEach(listener -> listener.onFollowing(leader));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        listeners.forEach(listener -> listener.onFollowing(""));
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        // JRaft omits the learners here.
        LOG.info("group {} has the voters {}", group, configuration.getPeers());
    }

    @Override
    public void onShutdown() {
        LOG.debug("the applier of group {} is shutting down", group);
    }

    /** Starts a snapshot of the current state, which is written in the background while entries are applied. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        String failure = isReplaying() ? "Raft is replaying the log" : state.failure();
        if (failure != null) {
            done.run(new Status(RaftError.ECANCELED, "%s", failure));
            return;
        }
        LogSinceSnapshot.Counted before = sinceSnapshot.reset(state.memory().pinnedBytes());
        SleepFolder.Hold files = sleep.folder().hold();
        long sleptBytes = sleep.unsavedBytes().get();
        AtomicBoolean isSettled = new AtomicBoolean();
        bytesInSnapshot = before.bytes();
        Closure saved = status -> {
            // It runs again while JRaft's pool is full.
            if (isSettled.compareAndSet(false, true)) {
                files.close();
                if (status.isOk()) {
                    sleep.unsavedBytes().addAndGet(-sleptBytes);
                } else {
                    // The log since the last snapshot remains, and counts towards the next one.
                    sinceSnapshot.restore(before);
                }
            }
            done.run(status);
        };
        SnapshotCursor cursor;
        try {
            cursor = state.beginSnapshot().orElse(null);
        } catch (Throwable failed) { // JRaft must be notified of any failure, or it never starts another snapshot.
            LOG.warn("group {} cannot start a snapshot", group, failed);
            saved.run(new Status(RaftError.ECANCELED, "%s", failed.toString()));
            return;
        }
        if (cursor == null) {
            saved.run(new Status(RaftError.EBUSY, "%s", "a digest or an export is in progress"));
            return;
        }
        snapshots.save(state, cursor, writer, saved);
    }

    /** The group incarnation of a snapshot file; 0 if only a newer version can read it. */
    long incarnationOf(Path snapshot) throws IOException {
        try {
            return SnapshotFiles.incarnation(snapshot, commands);
        } catch (NewerVersionException unknown) {
            return 0; // Loading it reports the required version and stops the replica.
        }
    }

    /** Loads a snapshot. Reads see the old state until the new one is complete, if memory allows both. */
    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        SnapshotMeta meta = reader.load();
        if (meta == null) {
            fail("the snapshot in " + reader.getPath() + " has no readable metadata", null);
            return false;
        }
        replayedIndex = meta.getLastIncludedIndex();
        if (state.isPaused() || (resumedIndex > 0 && replayedIndex <= resumedIndex)) {
            return true;
        }
        long memoryBytes = state.memoryBytes();
        if (memoryBytes > 0 && !snapshots.hasMemoryAlongside(memoryBytes)) {
            LOG.info(
                    "group {}: dropping this replica's state before loading the snapshot: not enough "
                            + "memory for both",
                    group);
            state.release();
        }
        return install(Path.of(reader.getPath()), meta.getLastIncludedIndex());
    }

    /** Makes a snapshot the state; returns false, with the replica stopped, if it is unusable. */
    private boolean install(Path snapshot, long index) {
        try (var _ = sleep.folder().hold();
                var _ = sleep.cold().hold()) {
            // Databases that go to sleep during the loading count again.
            sleep.unsavedBytes().set(0);
            GroupState loaded = load(snapshot);
            // The skipped entries do not count as delivered until the listeners know that they have missed them.
            waiters.beginApply(state.appliedIndex() + 1);
            state.replace(loaded, index);
        } catch (MemoryPauses.PausedException _) {
            return true; // Raft is about to be stopped, and loads the snapshot when it restarts.
        } catch (IOException | CorruptBytesException unusable) {
            fail("the snapshot in " + snapshot + " is unusable: " + unusable.getMessage(), unusable);
            return false;
        } catch (RuntimeException | Error failed) { // Otherwise the replica would report LOADING forever.
            fail("the snapshot in " + snapshot + " could not be loaded: " + failed, failed);
            return false;
        }
        sleep.folder().sweepSoon();
        snapshots.segments().stateReplaced();
        var _ = sinceSnapshot.reset(state.memory().pinnedBytes());
        effectListeners.missed();
        waiters.effectsDelivered(index);
        return true;
    }

    private GroupState load(Path snapshot) throws IOException {
        MemoryPauses.Account account = memory;
        if (account == null) {
            return snapshots.load(snapshot, commands, _ -> {});
        }
        try {
            return snapshots.load(snapshot, commands, account::loading);
        } finally {
            account.loadingEnded();
        }
    }
}
