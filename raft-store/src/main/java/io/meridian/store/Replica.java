// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import com.alipay.sofa.jraft.Node;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Sleepers;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.store.common.Membership;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.common.StoreContext;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.eviction.PeerMemory;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.files.BootstrapState;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.leader.Leadership;
import io.meridian.store.membership.LocalReplica;
import io.meridian.store.membership.Members;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.read.FreshnessAnswers;
import io.meridian.store.read.LinearizableRead;
import io.meridian.store.read.NewestState;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepScheduler;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.store.state.DigestCoordinator;
import io.meridian.store.state.MoveSourceReplica;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.store.time.GroupClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group's copy on this node: accepts writes while it leads, serves reads, and keeps its state durable.
 *
 * <p>Thread-safe. Only {@link #read} blocks, while an entry is being applied, and the methods that say so.
 */
public final class Replica implements LocalReplica, io.meridian.engine.entry.Replica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private final StoreContext context;
    private final String group;
    private final StoreTuning tuning;
    private final ReplicaFolder folder;
    private final ReplicaParts parts;
    // Copied from the parts, because requests use them constantly.
    private final ReplicaCounters counters;
    private final Consumer<NumberedView> countLookups;
    private final Freshness freshness;
    private final GroupClock clock;
    private final AppliedState state;
    private final RaftMember raft;
    private final ApplyProgress progress;
    private final Batcher batcher;

    private final ReadIndexes readIndexes;
    private final NewestState newest;
    private final Leadership leadership;
    private final ReplicaTicker ticker;
    private final Members members;
    private final OfflineReads offline;
    private volatile boolean isClosed;

    Replica(
            StoreContext context,
            Membership membership,
            ReplicaFolder folder,
            PeerDisks peerDisks,
            PeerMemory peerMemory,
            SleepScheduler scheduler,
            LongSupplier wallMicros) {
        this.context = context;
        this.group = membership.group();
        this.tuning = context.tuning();
        this.folder = folder;
        this.parts = new ReplicaParts(this, context, membership, folder, peerDisks, peerMemory, scheduler, wallMicros);
        this.counters = parts.counters;
        this.freshness = parts.freshness;
        this.clock = parts.clock;
        this.state = parts.state;
        this.raft = parts.raft;
        this.progress = parts.progress;
        this.batcher = parts.batcher;
        this.readIndexes = parts.readIndexes;
        this.newest = parts.newest;
        this.leadership = parts.leadership;
        this.ticker = parts.ticker;
        this.members = parts.members;
        this.offline = parts.offline;
        this.countLookups = counters::countLookups;
    }

    /**
     * Loads the snapshot, opens the log and joins the group; blocks until the snapshot is loaded. A voter that the
     * others must first remember joins on a later tick.
     */
    void start() throws StoreException {
        members.groupJoin().tick();
        members.participate();
        if (!raft.isStarted() && !state.isPaused()) {
            LOG.info(
                    "group {}: this node starts with an empty directory, and joins once it has " + "reached {}",
                    group(),
                    bootstrapState().others());
        }
    }

    @Override
    public String group() {
        return group;
    }

    /** The group's desired members. */
    public Membership membership() {
        return raft.configuration().desired();
    }

    public Members members() {
        return members;
    }

    /** The cluster metadata as applied here, if this is the metadata group. */
    public MetadataDocument metadata() {
        return state.read(GroupState::metadata);
    }

    /**
     * Proposes cluster metadata as the leader. Reports, on any thread, whether the entry was applied, not whether it
     * took effect.
     */
    public void propose(MetadataDocument metadata, Consumer<Boolean> onDone) {
        if (members.mayWrite()) {
            batcher.add(new Section.Metadata(metadata.version(), metadata.bytes()), onDone);
        } else {
            onDone.accept(false);
        }
    }

    @Override
    public long leaderIndex() {
        return parts.freshnessAnswers.leaderIndex();
    }

    @Override
    public boolean hasFailed() {
        return state.failure() != null;
    }

    @Override
    public Map<Integer, KeyOwnership> ownerships() {
        return state.ownerships();
    }

    /** This replica as the source of a move. */
    public MoveSourceReplica moveSource() {
        return new MoveSourceReplica(state, parts.evictions::freeBytes, parts.gate);
    }

    @Override
    public int featureLevel() {
        return parts.level.current();
    }

    @Override
    public List<String> nodesBelowLevel(int wanted) {
        return parts.level.awaited(wanted);
    }

    @Override
    public boolean isLeader() {
        return batcher.isLeading();
    }

    @Override
    public Optional<String> leader() {
        String known = leadership.leader();
        return known.isEmpty() ? Optional.empty() : Optional.of(known);
    }

    @Override
    public boolean isServing() {
        return freshness.isKnown() && clock.isSet() && hasUsableState();
    }

    private boolean hasUsableState() {
        return state.failure() == null && !state.isLoading() && !isClosed && !members.isDisputed();
    }

    @Override
    public boolean isReadable() {
        return isServing() || (offline.isActive() && hasUsableState());
    }

    @Override
    public long estimatedStalenessMillis() {
        return offline.stalenessMillis().orElse(Long.MAX_VALUE);
    }

    @Override
    public Optional<String> degradation() {
        return members.groupJoin()
                .degradation()
                .or(raft.configuration()::degradation)
                .or(raft::shortage);
    }

    @Override
    public boolean isLive() {
        return isReadable() && !ticker.isCutOff();
    }

    @Override
    public Optional<Reply.Failure> stoppedError() {
        return io.meridian.engine.entry.Replica.super.stoppedError().or(this::failure);
    }

    private Optional<Reply.Failure> failure() {
        return state.failure() == null ? Optional.empty() : Optional.of(state.stopped());
    }

    /** The status of the replica and its group. Briefly takes a JRaft lock, so do not call it per request. */
    @Override
    public ReplicaStatus status() {
        return parts.statusOf(this);
    }

    @Override
    public long epoch() {
        return folder.epoch();
    }

    @Override
    public long incarnation() {
        return state.incarnation();
    }

    @Override
    public long appliedIndex() {
        return progress.appliedIndex();
    }

    @Override
    public long deliveredIndex() {
        return progress.deliveredIndex();
    }

    @Override
    public boolean isOnDisk(long index) {
        return index <= deliveredIndex() && raft.hasOnDisk(index);
    }

    @Override
    public boolean hasRecords(int database) {
        return parts.segments.hasAllOf(database);
    }

    @Override
    public long visibleIndex() {
        return progress.visibleIndex();
    }

    @Override
    public long visibleIndex(int database) {
        return Math.max(state.visibleIndex(database), appliedIndex());
    }

    @Override
    public long leaderSilenceMillis() {
        long nanos = freshness.silenceNanos();
        return nanos == Long.MAX_VALUE ? nanos : nanos / 1_000_000;
    }

    /** A leader has no lease, because voters that restart may elect another at once. A sole voter has no rival. */
    @Override
    public long stalenessMillis() {
        long nanos = isLeader() && members.isSoleVoter() ? 0 : freshness.stalenessNanos();
        return nanos == Long.MAX_VALUE ? nanos : (nanos + 999_999) / 1_000_000;
    }

    /** The group's agreed wall clock in microseconds since 1970, regardless of this node's own clock. */
    public long agreedClockMicros() {
        return clock.isSet() ? clock.agreedClockMicros() : context.clock().wallMicros();
    }

    @Override
    public Reply read(int database, int number, Query query) {
        return isReadable() ? state.answer(database, number, query, countLookups) : notServing();
    }

    @Override
    public @Nullable Reply tryRead(int database, int number, Query query) {
        return isReadable() ? state.tryAnswer(database, number, query, countLookups) : notServing();
    }

    private Reply notServing() {
        return failure()
                .orElseGet(() -> FailureKind.LOADING.failure(
                        "the replica of group " + group() + " on this node has not caught up yet"));
    }

    @Override
    public <T> boolean readSoon(Supplier<T> reads, Executor back, Consumer<T> then) {
        return state.lock().readSoon(reads, back, then);
    }

    @Override
    public <T> boolean readSoon(int database, Supplier<T> reads, Executor back, Consumer<T> then) {
        return state.lock().readSoon(database, reads, back, then);
    }

    @Override
    public Optional<AclUsers> users(int database) {
        return isReadable() ? Optional.of(state.users(database)) : Optional.empty();
    }

    @Override
    public Map<Integer, AclUsers> changedUsers() {
        return state.users();
    }

    @Override
    public void readCounters(int database, Query query) {
        if (isReadable()) {
            state.readCounters(database, query);
        }
    }

    @Override
    public long nanosSinceOtherWrite(int database) {
        return state.writers().nanosSinceOther(database, context.clock().nanos());
    }

    /** The timeout is checked on every tick, so it may fire up to {@link StoreTuning#tickMillis} late. */
    @Override
    public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
        return progress.whenApplied(index, timeoutMillis, action);
    }

    @Override
    public void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest) {
        parts.effectListeners.onEffects(listener, missed);
        state.interest(interest);
    }

    @Override
    public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
        return parts.effectListeners.add(new Effects.Name(database, number, key), action);
    }

    @Override
    public void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion) {
        counters.linearizableReads.increment();
        long deadline = context.clock().nanos() + tuning.readDeadlineMillis() * 1_000_000;
        var read = new LinearizableRead(newest, database, number, query, reader, completion, deadline, context.clock());
        readIndexes.add(read, query.isShort() ? reader : Runnable::run); // the threads for long reads may be busy
    }

    @Override
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        parts.gate.submit(batch, completion);
    }

    /** The bytes of admitted batches that have not completed. */
    public long waitingBytes() {
        return batcher.waitingBytes();
    }

    /** The heap bytes of the replica's resident keys and values, as of the last applied entry. */
    @Override
    public long memoryBytes() {
        return state.memoryBytes();
    }

    @Override
    public long sleepingBytes() {
        return state.memory().sleepingBytes();
    }

    /** The number of keys evicted by entries applied since the replica was opened. */
    public long evictedKeys() {
        return state.removalCounts().evictedKeys();
    }

    @Override
    public Sleepers sleepers() {
        return parts.gate;
    }

    /** Puts this replica's databases to sleep, and wakes them. */
    public ReplicaSleep sleep() {
        return parts.sleep;
    }

    /** Has a snapshot taken without delay if databases have gone to sleep, so that they are asleep after a restart. */
    public void saveSleepersSoon() {
        parts.snapshots.saveSleepersSoon();
    }

    ReplicaParts parts() {
        return parts;
    }

    AppliedState state() {
        return state;
    }

    @Override
    public void onLeaderChange(Runnable listener) {
        leadership.onChange(listener);
    }

    /** The number of expired keys removed since the replica was opened. */
    public long expiredKeys() {
        return state.removalCounts().expiredKeys();
    }

    /** The number of expired hash fields removed since the replica was opened. */
    public long expiredFields() {
        return state.removalCounts().expiredFields();
    }

    public ReplicaCounters counters() {
        return counters;
    }

    /** Like {@link #digest(Duration)}, with a timeout of one minute. */
    public ReplicaDigest digest() {
        return digest(Duration.ofMinutes(1));
    }

    /** Computes the digest on this thread. Throws {@code NoDigestException} if the replica is stopped or too busy. */
    public ReplicaDigest digest(Duration timeout) {
        // Includes Raft's internal entries; otherwise a replica restored from a snapshot would report a different
        // index.
        return digestCoordinator().now(this::appliedIndex, timeout);
    }

    /** Like {@link #digest(Duration)}, for a single database. */
    public ReplicaDigest digest(int database, Duration timeout) {
        return digestCoordinator().now(group -> group.beginDigest(database), this::appliedIndex, timeout);
    }

    /** This replica as the source of backups. */
    public ReplicaSource source() {
        return new ReplicaSource(this, state, parts.snapshots, raft, folder, context);
    }

    /** Starts a walk over a database; empty while an entry is being applied or another walk is open. */
    public Optional<DatabaseWalk> walk(int database) {
        return parts.snapshots.walk(database);
    }

    /** Starts a snapshot of the applied state. The callback runs on any thread, with true once all of it is on disk. */
    public void snapshot(Consumer<Boolean> whenDone) {
        if (raft.isStarted()) {
            parts.snapshots.saveUpTo(appliedIndex(), whenDone);
        } else {
            whenDone.accept(false);
        }
    }

    @Override
    public void yieldToWrites() {
        state.lock().letWritesPass();
    }

    /**
     * Transfers leadership to the named voter, or to the best one. Blocks until that succeeds or times out, and returns
     * which. Batches that arrive meanwhile fail as not applied.
     */
    @Override
    public boolean transferLeadership(Optional<String> to, Duration timeout) {
        return parts.transfer.transferTo(to, timeout);
    }

    void transferLeadershipBeforeShutdown() {
        parts.transfer.transferBeforeShutdown(this::leadsOthers);
    }

    /** Whether this replica leads and is not the sole voter. */
    boolean leadsOthers() {
        return isLeader() && raft.configuration().voters().size() > 1;
    }

    /** Transfers leadership and leaves the group. Blocks until the log is closed, a few seconds at most. */
    void close() {
        transferLeadershipBeforeShutdown();
        isClosed = true;
        parts.sleep.close();
        ticker.close();
        raft.stop();
        leadership.stop("the node is closing");
        progress.close();
        parts.closeSegments();
    }

    /** Does the replica's periodic work that needs no disk access. Call it on every tick of the store. */
    void tick(int storeSeconds) {
        progress.tick();
        digestCoordinator().tick();
        if (batcher.isLeading() && digestCoordinator().isDue(clock.millis())) {
            batcher.add(ActiveExpiry.EXPIRE, null); // any entry will do
        }
        members.tick();
        offline.tick(leadership);
        if (raft.isStarted()) {
            parts.tick(storeSeconds);
        }
    }

    /** Whether {@link #diskTick} should run on every tick. Tick thread only. */
    boolean hasDiskWork() {
        return ticker.hasAppliedRecently() || !raft.isStarted() || !isServing() || members.mustRejoin();
    }

    /** Does the periodic work that blocks on the disk, and starts Raft once the replica may join. Single-threaded. */
    void diskTick(long shrunkBytesMax) {
        if (raft.isStarted()) {
            ticker.diskTick(shrunkBytesMax);
            parts.sleep.diskTick();
        }
        try {
            members.participate();
        } catch (StoreException unusable) {
            parts.applier.stop(String.valueOf(unusable.getMessage()));
        }
    }

    /**
     * See {@code LogSinceSnapshot.peakBytes}. A stopped replica cannot lower its peak, and others cannot compensate for
     * it.
     */
    long peakBytes() {
        return state.failure() != null
                ? memoryBytes()
                : parts.applier.sinceSnapshot().peakBytes();
    }

    /** The age of the replica's disk write in progress; 0 if there is none. */
    long writingNanos() {
        return Math.max(raft.storage().writingNanos(), parts.segments.writer().writingNanos());
    }

    /** Handles this group's staleness probes and their answers. */
    FreshnessAnswers freshnessAnswers() {
        return parts.freshnessAnswers;
    }

    DigestCoordinator digestCoordinator() {
        return parts.applier.digestCoordinator();
    }

    Leadership leadership() {
        return leadership;
    }

    /** The group's leader, even if this replica has not been admitted yet; empty if unknown. */
    String reportedLeader() {
        return leader().orElseGet(members.groupJoin()::leader);
    }

    /** The other voters' answers to this replica's bootstrap requests. */
    BootstrapState bootstrapState() {
        return members.groupJoin().bootstrap().state();
    }

    /** JRaft's node, for tests that pin its behaviour. */
    Node raft() {
        return raft.get();
    }
}
