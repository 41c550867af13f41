// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.entry.AppliedWaiters;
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
import io.meridian.store.expiry.SleeperExpiry;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.leader.Followers;
import io.meridian.store.leader.GroupFeatureLevel;
import io.meridian.store.leader.LeaderTransfer;
import io.meridian.store.leader.Leadership;
import io.meridian.store.membership.LocalReplica;
import io.meridian.store.membership.Members;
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
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.raft.SnapshotOffers;
import io.meridian.store.raft.SnapshotRecovery;
import io.meridian.store.raft.SnapshotSchedule;
import io.meridian.store.read.FreshnessAnswers;
import io.meridian.store.read.NewestState;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.read.ReadQuorum;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.repair.ReplicaRepair;
import io.meridian.store.segment.repair.SegmentScrub;
import io.meridian.store.sleep.DiskStall;
import io.meridian.store.sleep.ExpiryWaits;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFileClient;
import io.meridian.store.sleep.SleepGate;
import io.meridian.store.sleep.SleepScheduler;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.EffectListeners;
import io.meridian.store.time.GroupClock;
import io.meridian.store.time.NodeClock;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Constructs and wires the components of one {@link Replica}. */
final class ReplicaParts {
    /** An entry lingers for at most twice the latency of recent entries; see ADR 0047. */
    private static final int LINGER_PERCENT_MAX = 200;

    final ReplicaCounters counters = new ReplicaCounters();
    final Freshness freshness;
    final GroupClock clock;
    final AppliedState state;
    final EffectListeners effectListeners = new EffectListeners();
    final ReplicaSleep sleep;
    final SegmentFolder segments;
    final ReplicaRepair repair;
    final SegmentScrub scrub;
    final SleepGate gate;
    final SleeperExpiry sleeperExpiry;
    final Applier applier;
    final RaftMember raft;
    final ApplyProgress progress;
    final Evictions evictions;
    final KeyUsageTicker keyUsage;
    final Batcher batcher;
    final ReadIndexes readIndexes;
    final NewestState newest;
    final Leadership leadership;
    final FreshnessAnswers freshnessAnswers;
    final SnapshotSchedule snapshots;
    final SnapshotOffers offers;
    final Followers followers;
    final ReplicaTicker ticker;
    final LeaderTransfer transfer;
    final GroupFeatureLevel level;
    final Members members;
    final OfflineReads offline;
    private final StoreContext context;
    private final StoreTuning tuning;

    ReplicaParts(
            LocalReplica replica,
            StoreContext context,
            Membership membership,
            ReplicaFolder folder,
            PeerDisks peerDisks,
            PeerMemory peerMemory,
            SleepScheduler scheduler,
            LongSupplier wallMicros) {
        this.context = context;
        String group = membership.group();
        this.tuning = context.tuning();

        NodeClock nodeClock = context.clock();
        this.clock = new GroupClock(nodeClock);

        AppliedWaiters waiters = new AppliedWaiters();
        this.state =
                new AppliedState(group, context.commands(), clock, context.walkMemory(), nodeClock, context.random());
        this.sleep =
                new ReplicaSleep(group, folder, state, scheduler, new SleepFileClient(context, this::desiredMembers));
        this.freshness = new Freshness(effectListeners::startDelivering, nodeClock);
        DiskStall segmentStall = new DiskStall(group, context.disk(), nodeClock);
        SegmentQuorum segmentQuorum = new SegmentQuorum(context, this::configuration, folder::epoch, this::isLeading);
        ReplicaSegments owner = new ReplicaSegments(
                state, freshness, sleep, segmentStall, context.disk(), segmentQuorum, this::isOnDisk, this::stop);
        this.segments = context.segments().newFolder(folder.segments(), owner);
        this.repair = context.repair()
                .newRepair(
                        new ReplicaRepair.Owner(
                                group,
                                folder::epoch,
                                this::deliveredIndex,
                                owner::isCaughtUp,
                                this::refusedBytes,
                                segmentQuorum),
                        segments);
        this.scrub = context.repair().newScrub(segments, repair);
        SnapshotFiles files = new SnapshotFiles(
                group,
                context.background(),
                context.disk(),
                counters,
                bytes -> context.memory().fits(bytes + scheduler.reclaimableBytes()),
                sleep,
                segments,
                nodeClock);
        state.watch(effectListeners.names());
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
        ReadQuorum quorum = new ReadQuorum(
                progress, counters, raft, context.transport(), batcher, freshness, tuning.readDeadlineMillis());
        this.readIndexes = new ReadIndexes(quorum, counters, tuning.readDeadlineMillis(), nodeClock);
        this.newest = new NewestState(state, clock, batcher, progress, counters, tuning.readDeadlineMillis());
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
        this.members = new Members(context, replica, raft, folder, freshness, applier, batcher, repair);
        this.gate = new SleepGate(
                context,
                sleep,
                new ExpiryWaits(context, state, clock, sleep),
                batcher,
                members::refusal,
                folder::epoch);
        this.sleeperExpiry = new SleeperExpiry(state, clock, batcher, sleep, gate);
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
        this.offers = new SnapshotOffers(
                context, folder, sleep.folder(), snapshots, () -> raft.isStarted() ? state.appliedIndex() : 0);
        applier.recoverWith(new SnapshotRecovery(context, folder, raft, state, sleep, snapshots, this::resign));
        sleep.resignWith(this::stepDown);
        segmentStall.resignWith(this::stepDown);
    }

    /** Call it before Raft starts. */
    void openFiles() throws StoreException {
        String group = desiredMembers().group();
        try {
            context.segments().open(group, segments);
        } catch (IOException failed) {
            throw new StoreException(
                    "the segment files of group " + group + " cannot be used: " + FileErrors.text(failed), failed);
        }
        context.repair().open(group, repair);
        sleep.open();
    }

    /** Call it after Raft has stopped. */
    void closeSegments() {
        raft.guard().close();
        // The node no longer needs space to replay this log.
        var _ = applier.sinceSnapshot().reset(0);
        context.repair().close(desiredMembers().group(), repair);
        context.segments().close(desiredMembers().group(), segments);
    }

    private RaftConfiguration configuration() {
        return raft.configuration();
    }

    private boolean isLeading() {
        return batcher.isLeading();
    }

    private long refusedBytes() {
        return raft.isStarted() ? raft.guard().bytesRefusedAsLearner() : 0;
    }

    /** Unlike the applied index, it passes an entry only once its records are written or skipped. */
    private long deliveredIndex() {
        return progress.deliveredIndex();
    }

    private boolean isOnDisk(long index) {
        return raft.isStarted() && raft.hasOnDisk(index);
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

    /** See {@link Replica#status}. */
    ReplicaStatus statusOf(Replica replica) {
        long staleness = replica.stalenessMillis();
        // Read before the commit index, so that the commit index cannot be the lower one.
        long applied = replica.appliedIndex();
        return new ReplicaStatus(
                replica.group(),
                replica.isLeader() ? Role.LEADER : raft.configuration().shouldVote() ? Role.FOLLOWER : Role.LEARNER,
                replica.leader(),
                replica.isServing(),
                applied,
                Math.max(raft.committedIndex(), applied),
                staleness == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(staleness),
                clock.wallAheadMillis(),
                replica.featureLevel(),
                Optional.ofNullable(state.failure()),
                replica.degradation(),
                replica.isReadable() ? offline.stalenessMillis() : OptionalLong.empty());
    }

    private Membership desiredMembers() {
        return raft.configuration().desired();
    }

    /** Does the periodic work of a replica whose Raft node is running. It needs no disk access. */
    void tick(int storeSeconds) {
        leadership.checkClocks();
        followers.tick(context.clock().nanos());
        ticker.tick();
        keyUsage.tick(storeSeconds);
        evictions.shrink(batcher);
        transfer.tick();
        level.tick();
        sleep.tick();
        sleeperExpiry.tick();
        repair.tick();
        raft.guard().releaseApplied();
        if (snapshots.needsEntry()) {
            freshnessAnswers.unstall();
        }
    }

    private Batcher newBatcher() {
        LeaderLog log = new LeaderLog(
                raft,
                state,
                new EntryBuilder(
                        context.memory(),
                        evictions,
                        clock,
                        state,
                        context.commands(),
                        tuning.entriesInFlightMax(),
                        context.random()),
                evictions,
                freshness,
                counters,
                new CommitPush(context.alarms(), counters, this::pushCommit),
                context.alarms());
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
}
