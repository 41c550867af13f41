// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.proto.IndexResponse;
import io.meridian.proto.LeaderIndexRequest;
import io.meridian.proto.ProgressRequest;
import io.meridian.store.read.ReadIndexes.Indexes;
import io.meridian.store.read.ReadIndexes.Read;
import io.meridian.store.transport.IndexCalls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One replica's read indexes: chooses between the leader's and its region's, and answers other replicas. */
public final class ReplicaVisibility implements Visibility, IndexCalls.Handler {
    private static final IndexResponse OTHER_HISTORY = IndexCalls.refusal("it is in another epoch or incarnation");

    /**
     * Limit (waiting): Requests for a read index in flight to another region | {REMOTE_ROUNDS_MAX} per group | Further
     * reads share one
     */
    private static final int REMOTE_ROUNDS_MAX = 64;

    private final Semaphore remoteRounds = new Semaphore(REMOTE_ROUNDS_MAX);
    private final ReadParts parts;
    private final LeaderRounds leaderRounds;
    private final ReadIndexes leaderIndexes;
    private final RegionRounds regionRounds;
    private final ReadIndexes regionIndexes;
    private final RegionQuorumKeeper keeper;

    public ReplicaVisibility(ReadParts parts, Supplier<Optional<String>> leader, BooleanSupplier isServing) {
        long deadlineMillis = parts.context().tuning().readDeadlineMillis();
        this.parts = parts;
        this.leaderRounds = new LeaderRounds(parts, leader);
        this.leaderIndexes =
                new ReadIndexes(leaderRounds, deadlineMillis, parts.context().clock());
        this.regionRounds = new RegionRounds(parts, isServing);
        this.regionIndexes =
                new ReadIndexes(regionRounds, deadlineMillis, parts.context().clock());
        this.keeper = new RegionQuorumKeeper(parts, regionRounds);
    }

    /** The rounds for the leader's read index. */
    public ReadIndexes leaderIndexes() {
        return leaderIndexes;
    }

    /** Starts to answer other nodes. */
    public void open() {
        parts.context().transport().indexCalls().register(parts.raft().raftName(), this);
        regionRounds.withdraw();
    }

    /** Call it only once the replica no longer serves: other nodes then count it as having no replica. */
    public void close() {
        parts.context().transport().indexCalls().unregister(parts.raft().raftName(), this);
    }

    /** Call it on every tick of the store. */
    public void tick() {
        leaderIndexes.timeOutOverdue();
        regionIndexes.timeOutOverdue();
        keeper.tick();
    }

    /** Records that another node's replica serves reads, and applies entries promptly. */
    public void onHealthy(String node) {
        keeper.onHealthy(node);
    }

    /** Whether a node must stay in the group until its region's quorum has been replaced. */
    public boolean isNeededByQuorum(String node) {
        return keeper.needsForClosing(node);
    }

    /** The members of a region's quorum; empty if it has none, or while that is closing. */
    public List<String> members(String region) {
        RegionQuorum quorum = parts.state().regionQuorums().get(region);
        return quorum == null || quorum.isClosing() ? List.of() : quorum.members();
    }

    /** The {@link #members} for this node's region. */
    public List<String> ownMembers() {
        RegionQuorum quorum = regionRounds.openQuorum();
        return quorum == null ? List.of() : quorum.members();
    }

    @Override
    public boolean findsReadIndexes() {
        return parts.batcher().isLeading() || parts.state().groupLevel() >= FeatureLevels.LEVEL_5;
    }

    private Read readFor(boolean isLinearizable, Consumer<@Nullable ReadIndex> completion) {
        long incarnation = parts.state().incarnation();
        return new Read() {
            @Override
            public void confirmed(Indexes indexes) {
                long index = isLinearizable ? indexes.committed() : indexes.acknowledged();
                completion.accept(new ReadIndex(incarnation, index, indexes.holder()));
            }

            @Override
            public void failed(String reason) {
                parts.counters().failedReadIndexes.increment();
                completion.accept(null);
            }
        };
    }

    @Override
    public void readIndex(boolean isLinearizable, Consumer<@Nullable ReadIndex> completion) {
        Read read = readFor(isLinearizable, completion);
        if (!isLinearizable && regionRounds.openQuorum() != null) {
            regionIndexes.add(read);
        } else if (!findsReadIndexes()) {
            completion.accept(null);
        } else if (leaderRounds.isLeaderRemote() && remoteRounds.tryAcquire()) {
            // Waiting for a running round would add up to a second WAN round trip.
            leaderRounds.start(readFor(isLinearizable, found -> {
                remoteRounds.release();
                completion.accept(found);
            }));
        } else {
            leaderIndexes.add(read);
        }
    }

    @Override
    public boolean hasAllRegionWrites() {
        return leaderRounds.leadsAlone() || regionRounds.isOnlyMember();
    }

    @Override
    public boolean hasQuorum(String region) {
        return parts.state().regionQuorums().containsKey(region);
    }

    @Override
    public void whenVisibleIn(String region, long index, Consumer<Boolean> completion) {
        regionRounds.whenVisibleIn(region, index, completion);
    }

    @Override
    public void answer(String node, LeaderIndexRequest request, Consumer<IndexResponse> reply) {
        if (isOf(request.getEpoch(), request.getIncarnation())) {
            leaderRounds.answer(node, request, leaderIndexes, reply);
        } else {
            reply.accept(OTHER_HISTORY);
        }
    }

    @Override
    public void answer(ProgressRequest request, Consumer<IndexResponse> reply) {
        // A replica without a state has no history yet, and does not serve.
        if (parts.state().incarnation() == 0 || isOf(request.getEpoch(), request.getIncarnation())) {
            regionRounds.answer(request, reply);
        } else {
            reply.accept(OTHER_HISTORY);
        }
    }

    private boolean isOf(long epoch, long incarnation) {
        return epoch == parts.folder().epoch() && incarnation == parts.state().incarnation();
    }
}
