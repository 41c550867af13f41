// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.meridian.store.common.Membership;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreContext;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.files.VoteFile;
import io.meridian.store.logstorage.StorageCallbacks;
import io.meridian.store.logstorage.WakingLog;
import io.meridian.store.memory.MemoryPauses;
import io.meridian.store.state.AppliedState;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.store.transport.PeerTransport;
import io.meridian.store.transport.SpareVoters;
import io.meridian.store.transport.TransportNodeOptions;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the JRaft node of one replica, from startup to shutdown.
 *
 * <p>No Raft message reaches the replica before it is started, so it casts no vote and acknowledges nothing.
 * Thread-safe.
 */
public final class RaftMember implements Supplier<Node> {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    /**
     * Large enough that two starts almost never skip the same number of terms, and no more microseconds than a start
     * takes: one second.
     */
    private static final long SKIPPED_TERMS_MAX = 1 << 20;

    /** Enough for a vote, and for the zeros that the log preallocates with its first entry. */
    private static final long START_BYTES_MIN = 2 << 20;

    /** How long a restart waits for the applier on a full disk. */
    private static final long STOP_MILLIS = 1_000;

    /** The pause before a write that met a full disk is repeated. */
    private static final long RETRY_NANOS = 100_000_000;

    private final String group;
    private final StoreTuning tuning;
    private final String raftName;
    private final PeerTransport transport;
    private final ReplicaFolder folder;
    private final DiskSpace disk;
    private final Applier applier;
    private final AppliedState state;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final ReplicaCounters counters;
    private final RaftStorage storage;
    private final EntryGuard guard;
    private final LostTail lostTail;

    private final RaftConfiguration configuration;
    private final ReentrantLock lifecycle = new ReentrantLock();
    // These three are replaced whenever the replica takes a new directory id.
    private volatile NonBlockingNode node;
    private volatile TransportNodeOptions options;
    private volatile String name = "";
    private volatile boolean isStarted;
    private volatile boolean isClosed;
    // Whether the log had entries when Raft was last stopped for a restart.
    private volatile boolean hadEntries;
    private volatile @Nullable Freeze freeze;
    // When a write of the log or the vote last met a full disk; 0 if never.
    private volatile long diskFullNanos;

    private record Freeze(long epoch, long untilNanos) {}

    public RaftMember(
            StoreContext context,
            Membership membership,
            ReplicaFolder folder,
            Applier applier,
            AppliedState state,
            Freshness freshness,
            ReplicaCounters counters) {
        this.group = membership.group();
        this.tuning = context.tuning();
        this.raftName = membership.raftName();
        this.counters = counters;
        this.transport = context.transport();
        this.folder = folder;
        this.disk = context.disk();
        this.applier = applier;
        this.state = state;
        this.clock = context.clock();
        this.random = context.random();
        this.configuration = new RaftConfiguration(
                membership, context.node(), context.transport().regions()::isRemote);
        this.storage = new RaftStorage(new StorageOwner(), folder, context.disk(), configuration::shouldVote, clock);
        this.guard = new EntryGuard(
                this,
                folder,
                context.disk(),
                applier,
                state,
                freshness,
                context.tuning().electionTimeoutMillis());
        this.lostTail = new LostTail(folder.lostTail());
        this.options = newOptions();
        this.node = newNode();
        applier.accountTo(context.pauses().add(new PausableReplica(group, this, state, freshness)));
    }

    /** A change to the replica's files, made while Raft is stopped. */
    public interface FolderChange {
        void make() throws IOException;
    }

    private TransportNodeOptions newOptions() {
        TransportNodeOptions created =
                RaftSettings.nodeOptions(transport, configuration.desired(), folder, applier, storage, tuning);
        created.replicas(configuration::replicaOn);
        if (folder.directoryId() != 0) {
            // The leader that admits this replica sends it the configuration.
            created.setInitialConf(new Configuration());
        }
        return created;
    }

    /** This replica's Raft id. */
    public PeerId self() {
        return PeerTransport.peerId(transport.self().node(), folder.directoryId());
    }

    /** Whether a message with this receiver is addressed to this replica. */
    boolean isAddressedAs(String receiver) {
        return receiver.equals(name);
    }

    private NonBlockingNode newNode() {
        return new NonBlockingNode(
                raftName,
                self(),
                random,
                tuning.electionTimeoutMillis(),
                this::isFrozen,
                configuration::hasRemoteVoters,
                lostTail);
    }

    /**
     * Keeps the log as it is for a time, or until the replica enters another epoch: it accepts no entries or snapshots,
     * and wins no election. Replaces an earlier freeze.
     */
    public void freezeLog(Duration duration) {
        freeze = new Freeze(folder.epoch(), clock.nanos() + duration.toNanos());
        try {
            node.awaitAppends();
        } catch (IllegalStateException waits) {
            LOG.warn("group {}: its log may still get the entries in progress: {}", group, waits.getMessage());
        }
    }

    private boolean isFrozen() {
        Freeze last = freeze;
        return last != null && last.epoch() == folder.epoch() && clock.nanos() - last.untilNanos() < 0;
    }

    @Override
    public Node get() {
        return node;
    }

    /** See {@link NonBlockingNode#compactLog}. */
    void compactLog(long index) {
        if (isStarted) {
            node.compactLog(index);
        }
    }

    /** See {@link WakingLog#withhold}. */
    void withhold(long index) {
        node.withhold(index);
    }

    /** See {@link NonBlockingNode#applyCommitted}; does nothing while Raft starts or stops. */
    public void applyCommitted(long index) {
        if (lifecycle.tryLock()) {
            try {
                if (isStarted && !isClosed) {
                    node.applyCommitted(index);
                }
            } finally {
                lifecycle.unlock();
            }
        }
    }

    /** The group's name in Raft. */
    public String raftName() {
        return raftName;
    }

    public boolean isStarted() {
        return isStarted;
    }

    /** The guard that screens the leader's entries. */
    public EntryGuard guard() {
        return guard;
    }

    /** The lack of memory, disk space or log entries that keeps the replica from following its group, if any. */
    public Optional<String> shortage() {
        if (state.isPaused()) {
            return Optional.of(MemoryPauses.PAUSED);
        }
        if (!isStarted && lacksSpaceToStart()) {
            return Optional.of("has no disk space to record its vote, and starts its replica once it has");
        }
        return lacksSpace() ? Optional.of(EntryGuard.LACKS_SPACE) : lostTail.degradation(group);
    }

    /**
     * Notes a replica that asks to join: unless it is a voter, the voter on its node, if any, is gone. One of two
     * voters may return before its replacement has voted, and no leader can be elected until it has its place again.
     */
    public void heardJoinRequest(PeerId replica) {
        ConfigurationEntry members = node.members();
        if (node.hasOverridden(replica)) {
            CoarseTimer.workers().execute(() -> node.restoreOtherVoter(replica, knownCommittedIndex()));
        } else if (members != null && !members.contains(replica)) {
            lostTail.heardOfLoss(replica.getIp());
        }
    }

    /** Persists the {@link LostTail}, or that the log has those entries again. Cheap if nothing has changed. */
    public void persistLostTail() throws IOException {
        if (!lostTail.isEmpty()) {
            long index = Math.max(storage.syncedIndex(this::termAt), folder.newestSnapshot());
            lostTail.synced(new LogId(index, termAt(index)));
        }
        folder.recordLostTail(lostTail.encoded());
    }

    /** A sole voter elects itself as it starts, and would stop for good if it could not write its vote and entry. */
    private boolean lacksSpaceToStart() {
        return disk.freeBytes() < START_BYTES_MIN
                && configuration
                        .desired()
                        .voters()
                        .equals(List.of(transport.self().node()));
    }

    /** Whether a write of the log or the vote is waiting for disk space, or was a moment ago. */
    private boolean isWaitingForSpace() {
        long last = diskFullNanos;
        return last != 0 && clock.nanos() - last < 10 * RETRY_NANOS;
    }

    /** Like {@link #start}, but does nothing while the disk lacks the space for that. */
    public void startIfDiskAllows() throws StoreException, IOException {
        disk.refresh();
        if (!lacksSpaceToStart()) {
            start();
        }
    }

    /** See {@link EntryGuard#lacksSpace}. */
    public boolean lacksSpace() {
        return guard.lacksSpace();
    }

    /** See {@link NonBlockingNode#lastEntry}. */
    public LogId lastEntry() {
        return node.lastEntry();
    }

    /** See {@link NonBlockingNode#termAt}. */
    public long termAt(long index) {
        return node.termAt(index);
    }

    /** See {@link NonBlockingNode#entryAt}. */
    public Optional<LogEntry> entryAt(long index) {
        return node.entryAt(index);
    }

    /** Whether a committed index is synced in the log or covered by a snapshot. */
    public boolean hasOnDisk(long index) {
        return index <= storage.syncedIndex(this::termAt) || index <= folder.newestSnapshot();
    }

    /** Whether the replica is running and its log may reach an index. */
    boolean mayReach(long index) {
        return isStarted && node.mayReach(index);
    }

    /** Whether the log may have entries; also valid while Raft restarts. */
    public boolean mayHaveEntries() {
        return mayReach(1) || hadEntries;
    }

    /** Whether shutdown has begun. JRaft then accepts nothing, and in its final phase does not even report that. */
    public boolean isClosed() {
        return isClosed;
    }

    public RaftStorage storage() {
        return storage;
    }

    public RaftConfiguration configuration() {
        return configuration;
    }

    /** Refreshes the Raft configuration from the log; returns false if Raft cannot provide it now. */
    public synchronized boolean refreshConfiguration() {
        try {
            Configuration now = node.getCurrentConf();
            if (now == null) {
                return false;
            }
            configuration.update(now);
            if (now.contains(self())) {
                node.startElectionTimer();
                node.adjustElectionTimeout(group);
            }
            return true;
        } catch (IllegalStateException waits) {
            LOG.debug("group {}: the voters will be checked on a later tick: {}", group, waits.getMessage());
            return false;
        }
    }

    /** Whether the log's last configuration has no other voter and no learner. Takes no lock. */
    boolean isOnlyMember() {
        ConfigurationEntry members = isStarted() ? node.members() : null;
        return members != null
                && members.isStable()
                && members.getConf().listPeers().equals(List.of(self()))
                && members.getConf().getLearners().isEmpty();
    }

    /** Whether the log's last configuration has exactly these voters, and is not a joint one. Takes no lock. */
    public boolean hasOnlyVoters(List<PeerId> voters) {
        ConfigurationEntry members = node.members();
        return members != null
                && members.isStable()
                && members.getConf().getPeers().equals(voters);
    }

    /** Whether the log's last configuration has a replica on a node. Takes no lock. */
    public boolean hasMemberOn(String name) {
        ConfigurationEntry members = isStarted() ? node.members() : null;
        return members != null
                && Stream.concat(members.listPeers().stream(), members.listLearners().stream())
                        .anyMatch(member -> member.getIp().equals(name));
    }

    /** Whether no change of members is in progress in the log, not even one that an earlier leader began. */
    public boolean hasCommittedVoters() {
        ConfigurationEntry members = node.members();
        return members != null && members.isStable() && members.getId().getIndex() <= committedIndex();
    }

    /** See {@link NonBlockingNode#changeVoters}. */
    public void changeVoters(List<PeerId> newcomers, List<PeerId> leaving, Closure done) {
        node.changeVoters(newcomers, leaving, done);
    }

    /** Whether this is one of two voters, and so has every committed entry. False during a failover. */
    public boolean isOneOfTwoVoters() {
        Membership wanted = configuration.desired();
        return isStarted
                && wanted.voters().size() == 2
                && configuration.shouldVote()
                && wanted.epoch().getSource().isEmpty()
                && wanted.epoch().getNumber() == folder.epoch()
                && node.isOneOfTwoVoters(knownCommittedIndex());
    }

    /** See {@link NonBlockingNode#replaceOtherVoter}. Does not block. */
    public void replaceOtherVoter(PeerId newcomer) {
        CoarseTimer.workers().execute(() -> node.replaceOtherVoter(newcomer, knownCommittedIndex()));
    }

    /** Unlike {@link #committedIndex}, this survives a restart. */
    private long knownCommittedIndex() {
        return Math.max(committedIndex(), Math.max(guard.reachedIndex(), folder.newestSnapshot()));
    }

    /** Starts a new group's first election early; does nothing once the log has entries. */
    public void campaignIfNew() {
        try {
            if (isStarted && !mayHaveEntries()) {
                node.campaignNow();
            }
        } catch (IllegalStateException waits) {
            LOG.debug("group {}: the election is left to a later tick: {}", group, waits.getMessage());
        }
    }

    /** See {@link NonBlockingNode#stepDownNow}. */
    public boolean stepDown(String reason) {
        return node.stepDownNow(reason);
    }

    /** See {@link TransportNodeOptions#block}. */
    public void shun(@Nullable PeerId replica) {
        options.block(replica);
    }

    /** Paces the entries for voters that the quorum does not need. */
    public SpareVoters spareVoters() {
        return options.spareVoters();
    }

    /** Asks another replica for its term; see {@link PeerTransport#askTerm}. */
    public void askTerm(PeerId replica, long timeoutMillis, LongConsumer answer) {
        transport.askTerm(replica, raftName, timeoutMillis, answer);
    }

    /** The highest index that another replica has acknowledged to this leader; 0 if unknown. */
    public long acknowledgedIndex(PeerId replica) {
        return options.acknowledgedIndex(replica);
    }

    /** Whether another replica has acknowledged this leader's whole log. */
    public boolean hasAllEntries(PeerId replica) {
        long held = acknowledgedIndex(replica);
        return held > 0 && held == orZero(() -> node.getLastLogIndex());
    }

    /** The highest index known here to be committed; 0 if currently unknown. Takes a JRaft lock. */
    public long committedIndex() {
        return orZero(() -> node.getLastCommittedIndex());
    }

    /** JRaft's applied index, including entries without commands; 0 if currently unknown. */
    public long appliedIndex() {
        return orZero(() -> node.getLastAppliedLogIndex());
    }

    private long orZero(LongSupplier index) {
        if (!isStarted) {
            return 0;
        }
        try {
            return index.getAsLong();
        } catch (IllegalStateException noAnswer) {
            return 0;
        }
    }

    /** Loads the snapshot, opens the log and joins the Raft group. Does nothing if already started. */
    public void start() throws StoreException {
        lifecycle.lock();
        try {
            if (!isClosed && !isStarted && state.failure() == null && !state.isPaused()) {
                init();
                options.started();
                isStarted = true;
                startEpoch();
            }
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Stops Raft, changes the replica's files and starts Raft again. The applied state is kept and stays readable,
     * unless the applier is waiting for disk space.
     *
     * @return false, with nothing changed, if the replica is closed, paused or stopped
     * @throws IOException if the change fails; Raft is then stopped, and may be started again. Also, with nothing
     *     changed, while a write of the log or the vote is waiting for disk space
     */
    public boolean restart(FolderChange change) throws StoreException, IOException {
        lifecycle.lock();
        try {
            if (isClosed || state.failure() != null || state.isPaused()) {
                return false;
            }
            if (isWaitingForSpace()) {
                // Stopping Raft would fail that write, and so stop the replica for good.
                throw new IOException("its disk is full");
            }
            if (isStarted) {
                stopWithoutAwaitingSpace();
            }
            change.make();
            start();
            return isStarted;
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Raft's shutdown waits for the applier, and the node's other groups wait for this thread. An applier that lacks
     * disk space is therefore paused: its state is dropped, and the next start applies its entry again.
     */
    private void stopWithoutAwaitingSpace() {
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(
                this::stopForRestart,
                task -> Thread.ofPlatform()
                        .daemon()
                        .name("meridian-store-restart")
                        .start(task));
        boolean hasPaused = false;
        while (!hasPaused && !endsSoon(stopped)) {
            hasPaused = disk.isFull() && !state.isPaused();
        }
        if (hasPaused) {
            LOG.warn("group {} must restart its replica, which is waiting for disk space: it will be reloaded", group);
            state.setPaused(true);
            state.walks().cancel("the replica restarts");
            stopped.join();
            applier.unload();
            state.setPaused(false);
        } else {
            applier.resume();
        }
    }

    private static boolean endsSoon(CompletableFuture<Void> stopped) {
        return stopped.thenApply(_ -> true)
                .completeOnTimeout(false, STOP_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Stops Raft and drops the state of a paused replica. {@link #start} reloads it after the pause. */
    void unload() {
        lifecycle.lock();
        try {
            if (!isClosed) {
                if (isStarted) {
                    stopForRestart();
                }
                applier.unload();
            }
        } finally {
            lifecycle.unlock();
        }
    }

    private void stopForRestart() {
        hadEntries = lastEntry().getIndex() > 0;
        isStarted = false;
        shutDown();
    }

    /**
     * Makes this replica the sole voter if it is the source of an epoch that it has not led yet. This is safe only at
     * startup, when no other replica relies on it.
     */
    private void startEpoch() throws StoreException {
        if (folder.epoch() == configuration.desired().epoch().getNumber()
                && lastEntry().getTerm() < folder.epochStartTerm()) {
            Status status = node.resetPeers(new Configuration(List.of(self())));
            if (!status.isOk()) {
                throw new StoreException("group " + group + " cannot continue from this node: " + status.getErrorMsg());
            }
            var _ = refreshConfiguration();
        }
    }

    private void init() throws StoreException {
        options = newOptions();
        node = newNode();
        name = self().toString();
        RestoredReplica.adopt(folder, options.getInitialConf().contains(self()), storage, options);
        transport.answerTerm(raftName, folder.directoryId(), storage::term);
        transport.guardEntries(raftName, guard::refusal);
        storage.beforeLogOpens(() -> node.install(new WakingLog(this::replicate, storage.retained())));
        @Nullable RuntimeException unexpected = null;
        boolean started = false;
        try {
            if (node.init(options)) {
                node.requireOwnLogManager();
                started = true;
            }
        } catch (RuntimeException thrown) { // JRaft throws on files that differ from what it wrote.
            unexpected = thrown;
        }
        if (!started) {
            stopHalfStarted();
            String reason = state.failure() != null ? state.failure() : storage.problem();
            throw new StoreException(
                    "the replica of group " + group + " in " + folder.directory() + " does not start: "
                            + (reason != null
                                    ? reason
                                    : "its log or its snapshot is unusable; see the preceding log lines"),
                    unexpected);
        }
    }

    /**
     * Resumes a replicator on the thread that sends to its node if that thread may block, otherwise on JRaft's pool.
     */
    private void replicate(String toNode, Runnable replicator) {
        transport
                .threadOfEntriesTo(toNode)
                .ifPresentOrElse(thread -> options.spareVoters().resume(toNode, replicator, thread), () -> {
                    var _ = ThreadPoolsFactory.runInThread(raftName, replicator);
                });
    }

    /** Stops JRaft's node with a bounded wait, because JRaft's shutdown assumes that all of its parts have started. */
    private void stopHalfStarted() {
        isClosed = true;
        node.shutdown();
        // JRaft calls back after a shutdown only if it got as far as starting its state machine.
        Thread stopping =
                Thread.ofPlatform().daemon().name("meridian-store-stop").start(this::joinNode);
        try {
            if (!stopping.join(Duration.ofSeconds(2))) {
                LOG.warn("group {}: its partly started replica is left behind until the process exits", group);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        transport.forgetGroup(raftName);
    }

    /**
     * Begins the shutdown. Waits for a start in progress, or JRaft would ignore the shutdown and continue as a
     * follower.
     */
    public void beginShutdown() {
        lifecycle.lock();
        try {
            node.shutdown();
        } finally {
            lifecycle.unlock();
        }
    }

    /** Shuts the replica down permanently; blocks until the log is closed. */
    public void stop() {
        // Set first, because a write that is waiting for disk space may hold the lock.
        isClosed = true;
        beginShutdown();
        shutDown();
    }

    private void shutDown() {
        node.shutdown();
        joinNode();
        transport.forgetGroup(raftName);
    }

    private void joinNode() {
        try {
            node.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Checks the replica's files against what the replica has acknowledged and applied. */
    private final class StorageOwner implements StorageCallbacks {
        @Override
        public boolean isComplete(long lastIndex) {
            boolean isComplete = folder.isComplete(lastIndex);
            if (!isComplete) {
                openFailed("its log ends at " + lastIndex + ", but it had acknowledged entries up to "
                        + folder.persistedCommitIndex() + ": a file was damaged or truncated");
            }
            return isComplete;
        }

        @Override
        public void brokenUpTo(long index) throws IOException {
            try {
                // A replica persists a term before it appends entries of that term.
                lostTail.extendTo(new LogId(index, VoteFile.termIn(folder.meta())));
            } catch (StoreException unreadable) {
                throw new IOException(unreadable.getMessage(), unreadable);
            }
            try {
                folder.recordLostTail(lostTail.encoded());
            } catch (IOException failed) {
                // A full disk must not keep a replica from starting. It takes no entries either, and a tick retries.
                LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
            }
        }

        /**
         * Initial voters start in a term equal to the wall clock's minute. If all of them lose their disks, other
         * replicas still have the old log, and Raft would take a new log with the same terms for its continuation.
         *
         * <p>A sole voter uses the microsecond, on every start: it may have been given an older copy of its directory,
         * and no other voter knows which terms came later. If a clock was wrong when the copy was made, or is wrong
         * now, only the random offset keeps it from reusing a term.
         */
        @Override
        public long initialTerm(long recorded) {
            String self = transport.self().node();
            boolean isFirst = configuration.desired().initialVoters().contains(self) && folder.directoryId() == 0;
            if (recorded < folder.epochStartTerm()) {
                return folder.epochStartTerm();
            }
            if (configuration.desired().voters().equals(List.of(self))
                    && folder.epoch() == configuration.desired().epoch().getNumber()) {
                return Math.max(recorded, clock.wallMicros()) + random.nextLong(SKIPPED_TERMS_MAX);
            }
            return isFirst && !folder.hasVoted() ? TimeUnit.MICROSECONDS.toMinutes(clock.wallMicros()) : recorded;
        }

        @Override
        public boolean accepts(Path snapshot) throws IOException {
            if (isFrozen()) {
                throw new IOException("the log is frozen for a failover");
            }
            return guard.isContinuedBy(applier.incarnationOf(snapshot));
        }

        @Override
        public void contradicted(long index) {
            applier.explain(guard.divergenceReason());
        }

        @Override
        public void synced(long nanos) {
            counters.syncMicros().add(nanos / 1_000);
        }

        /**
         * Another program can fill the disk faster than {@link DiskSpace} refuses writes. To Raft the wait is a slow
         * write. It ends with Raft, whose start and shutdown must not depend on free space.
         */
        @Override
        public boolean awaitRetry(IOException failed) {
            if (!isStarted || isClosed || state.failure() != null || !FileErrors.isDiskFull(failed)) {
                return false;
            }
            if (!isWaitingForSpace()) {
                LOG.warn("group {}: this node waits for disk space to write its log or its vote", group);
            }
            diskFullNanos = clock.nanos() | 1;
            clock.park(RETRY_NANOS);
            return true;
        }

        @Override
        public void openFailed(String reason) {
            storage.setProblem(reason);
        }

        @Override
        public void logFailed(String reason) {
            applier.storageFailed(reason, null);
        }
    }
}
