// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.ByteString;
import io.meridian.proto.Epoch;
import io.meridian.proto.ReplicaReport;
import io.meridian.proto.ReportedOwnerships;
import io.meridian.store.common.Membership;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.common.StoreContext;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.log.LogRecord;
import io.meridian.store.logstorage.Epochs;
import io.meridian.store.logstorage.LogEntryCodec;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.Applier;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.segment.repair.ReplicaRepair;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica's part in group membership: it joins the group and, as leader, admits and removes others. Thread-safe.
 */
public final class Members {
    private static final Logger LOG = LoggerFactory.getLogger(Members.class);
    private static final Duration EPOCH_START_TIMEOUT = Duration.ofSeconds(1);
    /** The minimum jump in terms at a new epoch, so that the abandoned voters never reach them. */
    private static final long TERM_GAP = 1L << 32;

    private final String self;
    private final StoreContext context;
    private final LocalReplica replica;
    private final RaftMember raft;
    private final Applier applier;
    private final RaftConfiguration configuration;
    private final ReplicaFolder folder;
    private final ReplicaRepair repair;
    private final Freshness freshness;
    private final ClusterIdentity identity;
    private final GroupJoin groupJoin;
    private final EpochStart epochStart;
    private final MemberChanges changes;
    private final Replacements replacements;
    private volatile Optional<String> preferredLeader = Optional.empty();
    private volatile boolean hasDiverged;
    // The epoch that this replica cannot begin, because its log has grown beyond the recorded end; 0 if none.
    private volatile long outgrownEpoch;
    // Whether this replica starts the first election of a group that a new database is waiting for.
    private volatile boolean campaignsFirst;

    public Members(
            StoreContext context,
            LocalReplica replica,
            RaftMember raft,
            ReplicaFolder folder,
            Freshness freshness,
            Applier applier,
            Batcher batcher,
            ReplicaRepair repair,
            BooleanSupplier hasDamagedValues,
            Predicate<String> isNeededByQuorum) {
        this.repair = repair;
        this.freshness = freshness;
        this.identity = context.channels().clusterIdentity();
        this.self = context.node();
        this.context = context;
        this.replica = replica;
        this.raft = raft;
        this.applier = applier;
        this.configuration = raft.configuration();
        this.folder = folder;
        // Enough for a process that restarts immediately. More would delay every region that bootstraps before the
        // others.
        LearnerCopies copies =
                new LearnerCopies(Duration.ofMillis(3L * context.tuning().electionTimeoutMillis()));
        this.groupJoin = new GroupJoin(context, configuration, freshness, folder, copies, applier::stop);
        this.epochStart = new EpochStart(
                self,
                new JoinClient(
                        context.transport().self(),
                        context.channels(),
                        context.polls(),
                        configuration,
                        folder,
                        context.clock()));
        // One timeout for the in-flight entries, and one more until JRaft gives up.
        Duration timeout = Duration.ofMillis(2L * context.tuning().electionTimeoutMillis());
        SegmentGuard segments =
                new SegmentGuard(configuration, context.repair(), repair, replica::appliedIndex, context.clock());
        this.changes = new MemberChanges(
                raft,
                folder,
                replica::isLeader,
                hasDamagedValues,
                isNeededByQuorum,
                replica::featureLevel,
                node -> replica.transferLeadership(Optional.of(node), timeout),
                () -> batcher.add(ActiveExpiry.EXPIRE, null),
                segments,
                context.transport().regions(),
                context.clock());
        this.replacements = new Replacements(
                changes, raft, replica::isLeader, segments, context.transport().regions());
    }

    /**
     * Sets the desired members, which the group reaches in the background. Does not block.
     *
     * @param preferred the voter to which this replica, while it leads, transfers leadership once that voter keeps
     *     up
     */
    public void setDesired(Membership members, Optional<String> preferred) {
        preferredLeader = preferred.filter(node -> !node.equals(self));
        campaignsFirst = members.lineage().getInitialLevel() > 0
                && !members.lineage().getHasBegun()
                && preferred.orElse(members.voters().getFirst()).equals(self);
        boolean wasToVote = configuration.shouldVote();
        configuration.setDesired(members);
        if (configuration.shouldVote() != wasToVote) {
            groupJoin.askAgain();
        }
    }

    /**
     * Whether the replica holds entries that the group's current epoch may lack, and that epoch has begun. It no longer
     * participates; when reopened, it is set aside and copied from scratch.
     */
    public boolean hasDiverged() {
        return hasDiverged && epochStart.isFinal(configuration.desired().epoch());
    }

    /** See {@link Applier#needsReopen}. */
    public boolean needsReopen() {
        return applier.needsReopen();
    }

    /** Like {@link #hasDiverged}, for a replica that has just started. Blocks for a few seconds at most. */
    public boolean hasDivergedAtStart() {
        if (hasDiverged) {
            epochStart.await(configuration.desired(), EPOCH_START_TIMEOUT);
        }
        return hasDiverged();
    }

    /** The replica's epoch if it is that epoch's source or leader, and otherwise 0. */
    public long begunEpoch() {
        Epoch wanted = configuration.desired().epoch();
        boolean isSource = wanted.getSource().equals(self);
        return folder.epoch() == wanted.getNumber() && (isSource || replica.isLeader()) ? wanted.getNumber() : 0;
    }

    /** Whether the replica is a desired voter according to a topology older than this version. */
    public boolean votedBefore(long version) {
        return configuration.shouldVote() && configuration.desired().version() < version;
    }

    /** Whether the replica has lost its disk and is waiting for {@code Store.replace} to readmit it. */
    public boolean isLockedOut() {
        return groupJoin.isLockedOut();
    }

    /** The replica's Raft term; 0 before it starts. Does not block. */
    public long term() {
        return raft.storage().term();
    }

    /** Keeps the log as the next report shows it; see {@link RaftMember#freezeLog}. */
    public void freezeLog(Duration duration) {
        raft.freezeLog(duration);
    }

    /** Reports the replica's state. Including the last index of each term may read from the disk. */
    public ReplicaReport report(boolean withTerms) {
        // Read first, so that the leader's pending change refers to this topology version or a later one.
        long version = configuration.desired().version();
        ReplicaStatus status = replica.status();
        ReplicaReport.Builder report = ReplicaReport.newBuilder();
        if (withTerms) {
            ReportedOwnerships.Builder ownerships = report.getOwnershipsBuilder();
            replica.ownerships()
                    .forEach((database, ownership) -> ownerships.putByDatabase(
                            database, ByteString.copyFrom(ownership.encoded().toArray())));
        }
        if (withTerms && raft.isStarted() && !lacksGenesis()) {
            LogId last = raft.lastEntry();
            report.addAllTerms(Epochs.termEnds(last, raft::termAt))
                    .addAllUncommitted(Epochs.uncommittedBatches(
                            status.committedIndex(),
                            last.getIndex(),
                            index -> raft.entryAt(index).map(LogEntryCodec::recordOf)));
        }
        return report.setVersion(version)
                .setCommittedIndex(Math.max(status.committedIndex(), replica.leaderIndex()))
                .setGroup(replica.group())
                .setEpoch(folder.epoch())
                .setOutgrownEpoch(outgrownEpoch)
                .setIsLeader(status.isLeader())
                .setIsServing(status.isServing())
                .setIsStopped(status.problem().isPresent() || hasDiverged || !raft.isStarted())
                .setHasFailed(replica.hasFailed())
                .setVoters(configuration.voters().size())
                .setVotes(configuration.voters().contains(raft.self()))
                .setAwaits(status.isLeader() ? changes.pendingReason() : "")
                // Controllers recognize a working leader by a staleness of 0.
                .setStalenessMillis(
                        status.isLeader() && isJustConfirmed()
                                ? 0
                                : status.stalenessMillis().orElse(Long.MAX_VALUE))
                .setLeaderSilenceMillis(replica.leaderSilenceMillis())
                .setFeatureLevel(
                        replica.isReadable()
                                ? replica.featureLevel()
                                : Math.max(replica.featureLevel(), context.levelAtStart()))
                .setMemoryBytes(replica.memoryBytes())
                .setSpillableBytes(replica.spillableBytes())
                .setSleepingBytes(replica.sleepingBytes())
                .setIsShortOfSpace(context.disk().isFull())
                .setMissingSegments(repair.status().missingSegments())
                .build();
    }

    /**
     * Whether the log ends before the entry that draws the group's incarnation. A failover from here would draw
     * another, and the old voters would be refused for good, with their writes.
     */
    private boolean lacksGenesis() {
        // Read first, because that entry may be applied at any time.
        long applied = replica.appliedIndex();
        return replica.incarnation() == 0
                && LongStream.rangeClosed(applied + 1, raft.lastEntry().getIndex())
                        .allMatch(index -> raft.entryAt(index)
                                .map(LogEntryCodec::recordOf)
                                .filter(LogRecord::isRaftInternal)
                                .isPresent());
    }

    /** The folder in which this node keeps the lost writes of all its groups. */
    public Path lostWritesParent() {
        return LostFolder.parentIn(context.options().directory().normalize());
    }

    /** The voter that should lead instead of this node; empty if there is none. */
    public Optional<String> preferredLeader() {
        return preferredLeader;
    }

    /** The other nodes that have, or should have, replicas. */
    public List<String> otherNodes() {
        return configuration.desired().nodes().stream()
                .filter(node -> !node.equals(self))
                .toList();
    }

    /** The nodes of the group's other current voters. */
    public List<String> otherVoters() {
        return configuration.otherVoters().stream().map(PeerId::getIp).toList();
    }

    /**
     * Why writes are refused here; null if they are not. They are refused in an epoch that a failover has ended, and
     * while a new epoch has only its first voter, since one more lost disk would lose them. So are those of an origin
     * that has not learned of the failover, because it may have sent them to the old leader too.
     *
     * @param knownEpoch the newest epoch known to the write's origin
     */
    public @Nullable String refusal(long knownEpoch) {
        if (isDisputed()) {
            return ClusterIdentity.DISPUTED;
        }
        Membership wanted = configuration.desired();
        Epoch epoch = wanted.epoch();
        if (knownEpoch > epoch.getNumber() || (epoch.getNumber() != 0 && folder.epoch() != epoch.getNumber())) {
            return "its replica predates a failover";
        }
        if (knownEpoch < folder.epoch()) {
            return "the sending node has not learned of a failover yet";
        }
        boolean isOnlyCopy = epoch.getNumber() != 0
                && epoch.getSource().equals(self)
                && configuration.voters().size() <= 1
                && !wanted.voters().equals(List.of(self));
        return isOnlyCopy ? "it is waiting for a second voter after a failover" : null;
    }

    /** See {@link ClusterIdentity#isDisputed}. */
    public boolean isDisputed() {
        return identity.isDisputed();
    }

    /** Whether a majority has confirmed this replica as its leader within the election timeout. */
    private boolean isJustConfirmed() {
        return freshness.confirmationAgeNanos() < context.tuning().electionTimeoutMillis() * 900_000L;
    }

    /** Whether this replica has just led a group that has no other voter. */
    public boolean isSoleVoter() {
        return configuration.voters().size() == 1 && isJustConfirmed();
    }

    /** Whether this node's own writes are accepted here; see {@link #refusal}. */
    public boolean mayWrite() {
        return refusal(folder.epoch()) == null;
    }

    /** Whether the replica has any entries of its group, applied or only logged. */
    public boolean hasEntries() {
        return replica.appliedIndex() > 0 || raft.mayHaveEntries();
    }

    public GroupJoin groupJoin() {
        return groupJoin;
    }

    public MemberChanges changes() {
        return changes;
    }

    public Replacements replacements() {
        return replacements;
    }

    /** Does the periodic work that needs no disk access. */
    public void tick() {
        if (raft.isStarted() && raft.refreshConfiguration()) {
            changes.tick();
        }
        if (campaignsFirst) {
            raft.campaignIfNew();
        }
        replacements.tick();
        if (hasDiverged) {
            epochStart.poll(configuration.desired());
        } else if (replica.isLeader()) {
            groupJoin.onElected();
        } else if (!replica.hasFailed()) {
            groupJoin.tick();
        }
    }

    /** Whether the running replica must enter another epoch or take another directory id; see {@link #participate}. */
    public boolean mustRejoin() {
        return folder.epoch() != configuration.desired().epoch().getNumber() || groupJoin.needsDirectoryId();
    }

    /**
     * Starts Raft once the replica may participate, and restarts it when the replica needs a new directory id. Blocks
     * on the disk.
     */
    public void participate() throws StoreException {
        Epoch epoch = configuration.desired().epoch();
        try {
            // A replica that is ahead of its node's topology waits until the node has learned the newer one again.
            if (hasDiverged
                    || (outgrownEpoch != 0 && outgrownEpoch == epoch.getNumber())
                    || replica.hasFailed()
                    || folder.epoch() > configuration.desired().version()) {
                return;
            }
            if (folder.epoch() != epoch.getNumber()) {
                enter(epoch);
                groupJoin.askAgain();
                return;
            }
            groupJoin.persistAdmission();
            if (groupJoin.mayParticipate() && groupJoin.needsDirectoryId()) {
                LOG.info("group {}: this node takes a new directory id in order to vote", replica.group());
                var _ = raft.restart(folder::takeDirectoryId);
                groupJoin.askAgain();
            } else if (groupJoin.mayParticipate() && !raft.isStarted()) {
                raft.startIfDiskAllows();
            }
        } catch (IOException failed) {
            // The next tick retries.
            LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
        }
    }

    /**
     * Leaves the previous epoch's voters by taking a directory id that they do not know. Keeps the log if the new epoch
     * contains it.
     */
    private void enter(Epoch epoch) throws StoreException, IOException {
        if (!raft.restart(folder::takeNewDirectoryId)) {
            return;
        }
        LogId last = raft.lastEntry();
        boolean isSource = epoch.getSource().equals(self) && Epochs.reaches(epoch, last);
        if (applier.hasRecoveredBeyond(last.getIndex())) {
            // The new epoch may reuse those indexes, and the applier would skip its entries as already applied.
            applier.stop("its state is ahead of its log, and the group was failed over: restart the node");
        } else if (isSource && !Epochs.has(epoch, last.getTerm(), last.getIndex())) {
            // The freeze has ended early, or an earlier version has started the failover. Other replicas would save the
            // later entries as lost writes.
            outgrownEpoch = epoch.getNumber();
            LOG.warn(
                    "group {} waits until its failover is corrected: it has recorded entry {} as the last, but this "
                            + "node has entry {}. Repeat 'admin failover' at this node if that is not running",
                    replica.group(),
                    epoch.getTerms(0).getIndex(),
                    last.getIndex());
        } else if (isSource) {
            LOG.warn(
                    "group {} continues from this node's entry {}, without its voters",
                    replica.group(),
                    last.getIndex());
            // Random, so that two epochs that continue from the same log have no term in common either.
            long term = raft.storage().term() + context.random().nextLong(TERM_GAP, 256 * TERM_GAP);
            var _ = raft.restart(() -> folder.enterEpoch(epoch, term));
        } else if (last.getIndex() == 0 || Epochs.has(epoch, last.getTerm(), last.getIndex())) {
            folder.enterEpoch(epoch, 0);
            if (last.getIndex() > 0) {
                LOG.info(
                        "group {} was failed over and kept all of this node's entries, up to {}: nothing is set aside",
                        replica.group(),
                        last.getIndex());
            }
        } else {
            hasDiverged = true;
        }
    }
}
