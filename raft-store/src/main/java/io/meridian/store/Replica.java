// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import com.alipay.sofa.jraft.Node;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.engine.entry.AppliedWaiters;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica.ReadCompletion;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Sleepers;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.proto.MoveTargetStatus;
import io.meridian.proto.StoredDatabase;
import io.meridian.store.common.Membership;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.common.ReplicaStatus.Role;
import io.meridian.store.common.StoreContext;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.disk.QuorumDiskSpace;
import io.meridian.store.eviction.Evictions;
import io.meridian.store.eviction.KeyUsageTicker;
import io.meridian.store.eviction.PeerMemory;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.expiry.SleeperExpiry;
import io.meridian.store.files.BootstrapState;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.leader.Followers;
import io.meridian.store.leader.GroupFeatureLevel;
import io.meridian.store.leader.LeaderTransfer;
import io.meridian.store.leader.Leadership;
import io.meridian.store.membership.LocalReplica;
import io.meridian.store.membership.Members;
import io.meridian.store.memory.DatabaseSize;
import io.meridian.store.propose.AdmissionQueue;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.CommitPush;
import io.meridian.store.propose.Linger;
import io.meridian.store.raft.Applier;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.EntryBuilder;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.LaggingReplicas;
import io.meridian.store.raft.LeaderLog;
import io.meridian.store.raft.LogRetention;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.raft.SnapshotOffers;
import io.meridian.store.raft.SnapshotRecovery;
import io.meridian.store.raft.SnapshotSchedule;
import io.meridian.store.raft.ValueRepair;
import io.meridian.store.read.FreshnessAnswers;
import io.meridian.store.read.NewestState;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.read.ReadParts;
import io.meridian.store.read.ReplicaVisibility;
import io.meridian.store.sleep.ExpiryWaits;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFileClient;
import io.meridian.store.sleep.SleepGate;
import io.meridian.store.sleep.SleepScheduler;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.store.state.DigestCoordinator;
import io.meridian.store.state.EffectListeners;
import io.meridian.store.state.MoveSourceReplica;
import io.meridian.store.state.Removals;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
 * <p>This class builds the replica's components, starts, ticks and closes them in order, and passes requests on: writes
 * to {@link SleepGate} and {@link Batcher}, reads to {@link ReplicaReads}.
 *
 * <p>Thread-safe. Only {@link #read} blocks, while an entry is being applied, and the methods that say so.
 */
public final class Replica implements LocalReplica, io.meridian.engine.entry.Replica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** An entry lingers for at most twice the latency of recent entries; see ADR 0047. */
    private static final int LINGER_PERCENT_MAX = 200;

    private final StoreContext context;
    private final String group;
    private final StoreTuning tuning;
    private final ReplicaFolder folder;
    private final ReplicaCounters counters = new ReplicaCounters();

    // The state and its files.
    private final GroupClock clock;
    private final AppliedState state;
    private final EffectListeners effectListeners = new EffectListeners();
    private final ReplicaSleep sleep;
    private final ReplicaSegments segments;
    private final SnapshotSchedule snapshots;
    private final SnapshotOffers offers;

    // The log and the group.
    private final Applier applier;
    private final RaftMember raft;
    private final ApplyProgress progress;
    private final Members members;
    private final Leadership leadership;
    private final LeaderTransfer transfer;
    private final Followers followers;
    private final GroupFeatureLevel level;

    // Writes.
    private final SleepGate gate;
    private final Batcher batcher;
    private final Evictions evictions;

    // Reads.
    private final Freshness freshness;
    private final FreshnessAnswers freshnessAnswers;
    private final OfflineReads offline;
    private final ReplicaReads reads;
    private final ReplicaVisibility visibility;

    // Periodic work.
    private final ReplicaTicker ticker;
    private final KeyUsageTicker keyUsage;
    private final SleeperExpiry sleeperExpiry;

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
        NodeClock nodeClock = context.clock();

        // The state and its files.
        this.clock = new GroupClock(nodeClock);
        AppliedWaiters waiters = new AppliedWaiters();
        this.state =
                new AppliedState(group, context.commands(), clock, context.walkMemory(), nodeClock, context.random());
        this.sleep = new ReplicaSleep(group, folder, state, scheduler, new SleepFileClient(context, this::membership));
        this.freshness = new Freshness(effectListeners::startDelivering, nodeClock);
        var log = new ReplicaSegments.Log(
                this::raftMember, this::isLeader, this::deliveredIndex, this::stepDown, this::stop);
        this.segments = new ReplicaSegments(context, group, folder, state, freshness, sleep, log);
        SnapshotFiles files = new SnapshotFiles(
                group,
                context.background(),
                context.disk(),
                counters,
                bytes -> context.memory().fits(bytes + scheduler.reclaimableBytes()),
                sleep,
                segments.folder(),
                nodeClock);
        state.watch(effectListeners.names());

        // The log, and the writes and reads that go through it.
        this.applier =
                new Applier(group, context.commands(), state, counters, files, waiters, effectListeners, nodeClock);
        this.raft = new RaftMember(context, membership, folder, applier, state, freshness, counters);
        this.progress = new ApplyProgress(state, raft, waiters, nodeClock);
        this.evictions = new Evictions(
                context.memory(),
                () -> peerMemory.excessOf(group),
                state,
                tuning.entriesInFlightMax(),
                context.random());
        this.keyUsage = new KeyUsageTicker(context.memory(), state, context.random());
        this.batcher = newBatcher();
        var readParts = new ReadParts(context, folder, state, raft, batcher, progress, freshness, counters);
        this.visibility = new ReplicaVisibility(readParts, this::leader, this::isServing);
        ReadIndexes readIndexes = visibility.leaderIndexes();
        this.leadership =
                new Leadership(context, clock, state, raft, batcher, readIndexes, freshness, progress, folder::epoch);
        applier.listen(leadership);
        this.freshnessAnswers = new FreshnessAnswers(
                raft.configuration(),
                tuning,
                clock,
                batcher,
                readIndexes,
                freshness,
                progress,
                raft.guard(),
                nodeClock);
        this.members = new Members(
                context,
                this,
                raft,
                folder,
                freshness,
                applier,
                batcher,
                segments.repair(),
                sleep.cold().writes()::blocksNewReplicas,
                visibility::isNeededByQuorum);
        this.gate =
                new SleepGate(context, sleep, new ExpiryWaits(context, state, clock, sleep), batcher, members::refusal);
        this.sleeperExpiry = new SleeperExpiry(state, clock, batcher, sleep, gate, context.disk());

        // The periodic work, and recovery.
        this.snapshots = new SnapshotSchedule(
                group,
                tuning.snapshots(),
                folder,
                context.disk(),
                applier,
                state,
                files,
                new LaggingReplicas(
                        members::otherNodes,
                        context.transport()::isConnected,
                        members.replacements()::acknowledgedIndex,
                        nodeClock),
                new LogRetention(context, folder, raft),
                raft,
                nodeClock);
        this.followers = new Followers(
                batcher::isLeading,
                raft,
                raft.configuration(),
                raft::acknowledgedIndex,
                context.transport()::isConnected,
                tuning.electionTimeoutMillis());
        QuorumDiskSpace space =
                new QuorumDiskSpace(context.disk(), peerDisks, members::otherVoters, followers::keepsUp);
        this.ticker = new ReplicaTicker(
                group,
                tuning,
                folder,
                context.disk(),
                space,
                batcher,
                state,
                clock,
                readIndexes,
                freshness,
                raft,
                snapshots,
                effectListeners,
                nodeClock);
        this.level = new GroupFeatureLevel(
                context.commands().levels(), raft.configuration(), context.transport(), state, batcher);
        this.transfer = LeaderTransfer.of(context, peerDisks, members, followers, batcher, raft, leadership);
        this.offline = new OfflineReads(context, folder, raft, state, progress, freshness, clock, wallMicros);
        NewestState newest = new NewestState(state, clock, batcher, progress, counters, tuning.readDeadlineMillis());
        this.reads = new ReplicaReads(
                context, group, state, freshness, clock, members, offline, readIndexes, newest, counters);
        this.offers = new SnapshotOffers(
                context, folder, sleep, snapshots, () -> raft.isStarted() ? state.appliedIndex() : 0);
        ValueRepair valueRepair = new ValueRepair(context, raft, folder, state, batcher, snapshots, sleep);
        sleep.cold().repairFrom(valueRepair);
        sleep.cold().writes().recordIn(valueRepair);
        applier.recoverWith(new SnapshotRecovery(context, folder, raft, state, sleep, snapshots, this::resign));
        sleep.resignWith(this::stepDown);
    }

    private Batcher newBatcher() {
        int inFlightMax = tuning.entriesInFlightMax();
        var entries = new EntryBuilder(
                context.memory(), evictions, clock, state, context.commands(), inFlightMax, context.random());
        var commitPush = new CommitPush(context.alarms(), counters, this::pushCommit);
        var log = new LeaderLog(raft, state, entries, evictions, freshness, counters, commitPush, context.alarms());
        return new Batcher(
                tuning,
                counters,
                log,
                new AdmissionQueue(tuning.waitingBytesMax(), state::groupLevel),
                new Linger(LINGER_PERCENT_MAX),
                context.clock());
    }

    private int pushCommit() {
        long term = batcher.term();
        return term < 0 ? 0 : context.transport().pushCommit(raft.raftName(), term, state.appliedIndex());
    }

    private void stop(String reason) {
        applier.stop(reason);
    }

    /** Applier thread only, which would learn of the step-down only after its current entry. */
    private boolean stepDown() {
        String reason = "it cannot apply its log";
        boolean hasLed = raft.stepDown(reason);
        if (hasLed) {
            leadership.onSteppedDown(reason);
        }
        return hasLed;
    }

    private void resign() {
        transfer.resign(() -> leadership.onSteppedDown("it cannot apply an entry"));
    }

    /**
     * Loads the snapshot, opens the log and joins the group; blocks until the snapshot is loaded. A voter that the
     * others must first remember joins on a later tick.
     */
    void start() throws StoreException {
        segments.open();
        sleep.open();
        visibility.open();
        try {
            members.groupJoin().tick();
            members.participate();
        } catch (StoreException | RuntimeException failed) {
            sleep.close();
            closeFiles();
            throw failed;
        }
        if (!raft.isStarted() && !state.isPaused()) {
            String empty = "starts with an empty directory, and joins once it has reached ";
            LOG.info(
                    "group {}: this node {}",
                    group(),
                    raft.shortage().orElseGet(() -> empty + bootstrapState().others()));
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

    /** On a leader: whether another node's voter keeps up. */
    public boolean keepsUp(String node) {
        return followers.keepsUp(node);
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
        return freshnessAnswers.leaderIndex();
    }

    @Override
    public boolean hasFailed() {
        return state.failure() != null;
    }

    @Override
    public Map<Integer, KeyOwnership> ownerships() {
        return state.ownerships();
    }

    /** This replica as the target of a move. */
    public MoveTargetStatus moveTarget() {
        return MoveTargetStatus.newBuilder()
                .setFeatureLevel(featureLevel())
                .addAllAwaitedNodes(nodesBelowLevel(
                        Math.min(featureLevel() + 1, context.commands().levels().highest())))
                .setFreeBytes(evictions.freeBytes())
                .setAgreedClockMicros(agreedClockMicros())
                .setAheadMillis(state.aheadMillis())
                .build();
    }

    /** The sizes of the databases that have keys here. Blocks while an entry is applied. */
    public List<StoredDatabase> storedDatabases() {
        return state.read(DatabaseSize::ofAll);
    }

    /** This replica as the source of a move. */
    public MoveSourceReplica moveSource() {
        return new MoveSourceReplica(state, evictions::freeBytes, gate);
    }

    @Override
    public int featureLevel() {
        return level.current();
    }

    @Override
    public List<String> nodesBelowLevel(int wanted) {
        return level.awaited(wanted);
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
        return reads.isServing();
    }

    @Override
    public boolean isReadable() {
        return reads.isReadable();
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
        return io.meridian.engine.entry.Replica.super.stoppedError().or(reads::failure);
    }

    /** The status of the replica and its group. Briefly takes a JRaft lock, so do not call it per request. */
    @Override
    public ReplicaStatus status() {
        long staleness = stalenessMillis();
        // Read before the commit index, so that the commit index cannot be the lower one.
        long applied = appliedIndex();
        return new ReplicaStatus(
                group(),
                isLeader() ? Role.LEADER : raft.configuration().shouldVote() ? Role.FOLLOWER : Role.LEARNER,
                leader(),
                isServing(),
                applied,
                Math.max(raft.committedIndex(), applied),
                staleness == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(staleness),
                clock.wallAheadMillis(),
                featureLevel(),
                Optional.ofNullable(state.failure()),
                degradation(),
                isReadable() ? offline.stalenessMillis() : OptionalLong.empty());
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
        return segments.folder().hasAllOf(database);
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
        return reads.read(database, number, query);
    }

    @Override
    public @Nullable Reply tryRead(int database, int number, Query query) {
        return reads.tryRead(database, number, query);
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
        effectListeners.onEffects(listener, missed);
        state.interest(interest);
    }

    @Override
    public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
        return effectListeners.add(new Effects.Name(database, number, key), action);
    }

    @Override
    public void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion) {
        reads.readLinearizable(database, number, query, reader, completion);
    }

    @Override
    public ReplicaVisibility visibility() {
        return visibility;
    }

    @Override
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        gate.submit(batch, completion);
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
    public long spillableBytes() {
        return state.memory().spillableBytes();
    }

    @Override
    public long sleepingBytes() {
        return state.memory().sleepingBytes();
    }

    public Removals removals() {
        return state.removals();
    }

    @Override
    public Sleepers sleepers() {
        return gate;
    }

    /** Puts this replica's databases to sleep, and wakes them. */
    public ReplicaSleep sleep() {
        return sleep;
    }

    /** Has a snapshot taken without delay if databases have gone to sleep, so that they are asleep after a restart. */
    public void saveSleepersSoon() {
        snapshots.saveSleepersSoon();
    }

    ReplicaSegments segments() {
        return segments;
    }

    SnapshotSchedule snapshots() {
        return snapshots;
    }

    SnapshotOffers offers() {
        return offers;
    }

    SleeperExpiry sleeperExpiry() {
        return sleeperExpiry;
    }

    Batcher batcher() {
        return batcher;
    }

    private RaftMember raftMember() {
        return raft;
    }

    AppliedState state() {
        return state;
    }

    @Override
    public void onLeaderChange(Runnable listener) {
        leadership.onChange(listener);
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
        return new ReplicaSource(this, state, snapshots, raft, folder, context);
    }

    /** Starts a walk over a database; empty while an entry is being applied or another walk is open. */
    public Optional<DatabaseWalk> walk(int database) {
        return snapshots.walk(database);
    }

    /**
     * Like {@link #walk}, but blocks until a walk can start; empty on timeout. New digests wait meanwhile.
     *
     * @param check runs before each attempt, and may throw to end the wait
     */
    public Optional<DatabaseWalk> awaitWalk(int database, Duration timeout, Runnable check)
            throws InterruptedException {
        return snapshots.awaitWalk(database, timeout, check);
    }

    /** Starts a snapshot of the applied state. The callback runs on any thread, with true once all of it is on disk. */
    public void snapshot(Consumer<Boolean> whenDone) {
        if (raft.isStarted()) {
            snapshots.saveUpTo(appliedIndex(), whenDone);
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
        return transfer.transferTo(to, timeout);
    }

    void transferLeadershipBeforeShutdown() {
        transfer.transferBeforeShutdown(this::leadsOthers);
    }

    /** Whether this replica leads and is not the sole voter. */
    boolean leadsOthers() {
        return isLeader() && raft.configuration().voters().size() > 1;
    }

    /** Transfers leadership and leaves the group. Blocks until the log is closed, a few seconds at most. */
    void close() {
        transferLeadershipBeforeShutdown();
        reads.close();
        sleep.close();
        ticker.close();
        raft.stop();
        leadership.stop("the node is closing");
        progress.close();
        digestCoordinator().close();
        closeFiles();
    }

    /** Call it after Raft has stopped. */
    private void closeFiles() {
        visibility.close();
        raft.guard().close();
        // The node no longer needs space to replay this log.
        var _ = applier.sinceSnapshot().reset(0);
        segments.close();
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
        if (!raft.isStarted()) {
            return;
        }
        leadership.checkClocks();
        followers.tick(context.clock().nanos());
        ticker.tick();
        keyUsage.tick(storeSeconds);
        evictions.shrink(batcher);
        transfer.tick();
        level.tick();
        visibility.tick();
        sleep.tick();
        sleeperExpiry.tick();
        segments.repair().tick();
        raft.guard().releaseApplied();
        if (snapshots.needsEntry() || sleep.cold().isRecoveryDue()) {
            freshnessAnswers.unstall();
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
            sleep.diskTick();
        }
        try {
            members.participate();
        } catch (StoreException unusable) {
            applier.stop(String.valueOf(unusable.getMessage()));
        }
    }

    /**
     * See {@code LogSinceSnapshot.peakBytes}. A stopped replica cannot lower its peak, and others cannot compensate for
     * it.
     */
    long peakBytes() {
        return state.failure() != null ? memoryBytes() : applier.sinceSnapshot().peakBytes();
    }

    /** The age of the replica's disk write in progress; 0 if there is none. */
    long writingNanos() {
        return Math.max(
                raft.storage().writingNanos(), segments.folder().writer().writingNanos());
    }

    /** Handles this group's staleness probes and their answers. */
    FreshnessAnswers freshnessAnswers() {
        return freshnessAnswers;
    }

    /** Records that a node applies entries promptly. A cold one may take over only from a leader that is cold too. */
    void onFollowerReady(String node, boolean isCold) {
        visibility.onHealthy(node);
        if (!isCold || !context.isWarm().getAsBoolean()) {
            followers.onReady(node, context.clock().nanos());
        }
    }

    DigestCoordinator digestCoordinator() {
        return applier.digestCoordinator();
    }

    public Leadership leadership() {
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
