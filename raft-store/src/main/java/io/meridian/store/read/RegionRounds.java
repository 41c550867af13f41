// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.part.RegionQuorum;
import io.meridian.proto.IndexResponse;
import io.meridian.proto.ProgressRequest;
import io.meridian.store.read.ReadIndexes.Indexes;
import io.meridian.store.read.ReadIndexes.Read;
import io.meridian.store.transport.IndexCalls;
import io.meridian.store.transport.PeerTransport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Both sides of the rounds within a {@link RegionQuorum}: a read asks a majority for their applied indexes, and a write
 * waits until enough members have applied it. No round leaves the region of the quorum. Thread-safe.
 *
 * <p>A replica may apply an entry before it is on its disk, and may lose its disk. It therefore answers reads only once
 * it has everything that was committed when it started. So a member without a replica counts as having every write.
 * A member that cannot apply a write in time withdraws in the same way, until it has caught up again.
 */
final class RegionRounds implements ReadIndexes.Quorum {
    // Far longer than a round trip within a region. After it, all members are asked.
    private static final long FIRST_TRY_MILLIS = 50;

    private final ReadParts parts;
    private final String self;
    private final PeerTransport transport;
    private final long timeoutMillis;
    private final BooleanSupplier isServing;
    // The position of the first member that a read asks; advanced when one fails.
    private final AtomicInteger first = new AtomicInteger();
    // Reads need what was committed by this time. Null until other nodes can see that this node has a replica.
    private volatile @Nullable Long startedNanos;

    RegionRounds(ReadParts parts, BooleanSupplier isServing) {
        this.parts = parts;
        this.self = parts.context().node();
        this.transport = parts.context().transport();
        this.timeoutMillis = parts.context().tuning().electionTimeoutMillis();
        this.isServing = isServing;
    }

    /** Stops answering reads until the replica has what is committed by now. Call it first once requests arrive. */
    synchronized void withdraw() {
        startedNanos = parts.context().clock().nanos();
    }

    private boolean hasCaughtUp() {
        Long since = startedNanos;
        return since != null && isServing.getAsBoolean() && parts.freshness().isFreshAt(since);
    }

    private String ownRegion() {
        return transport.regions().regionOf(self).orElse("");
    }

    /** The quorum of this node's region; null if there is none, or it is closing. */
    @Nullable
    RegionQuorum openQuorum() {
        Map<String, RegionQuorum> all = parts.state().regionQuorums();
        RegionQuorum quorum = all.isEmpty() ? null : all.get(ownRegion());
        return quorum == null || quorum.isClosing() ? null : quorum;
    }

    /** Whether this replica alone is its region's quorum. */
    boolean isOnlyMember() {
        RegionQuorum quorum = openQuorum();
        return quorum != null
                && quorum.members().size() == 1
                && quorum.members().contains(self)
                && hasCaughtUp();
    }

    private ProgressRequest.Builder request() {
        return ProgressRequest.newBuilder()
                .setGroup(parts.raft().raftName())
                .setEpoch(parts.folder().epoch())
                .setIncarnation(parts.state().incarnation());
    }

    @Override
    public void start(Read read) {
        RegionQuorum quorum = openQuorum();
        if (quorum == null) {
            read.failed("the region's quorum is changing");
            return;
        }
        ProgressRequest request = request()
                .setRegion(ownRegion())
                .setQuorumVersion(quorum.version())
                .build();
        List<String> members = new ArrayList<>(quorum.members());
        boolean isMember = members.remove(self);
        Collections.rotate(members, -first.get());
        if (isMember && hasCaughtUp()) {
            members.addFirst(self);
        }
        int needed = quorum.readCount();
        Consumer<@Nullable Indexes> finish = indexes -> {
            if (indexes == null) {
                read.failed("too few replicas of the region have answered");
            } else {
                read.confirmed(indexes);
            }
        };
        ask(members.subList(0, Math.min(needed, members.size())), needed, request, FIRST_TRY_MILLIS, indexes -> {
            if (indexes == null) {
                first.incrementAndGet();
                ask(members, needed, request, timeoutMillis, finish);
            } else {
                finish.accept(indexes);
            }
        });
    }

    /** See {@link io.meridian.engine.entry.Visibility#whenVisibleIn}. */
    void whenVisibleIn(String region, long index, Consumer<Boolean> completion) {
        var _ = parts.progress().whenApplied(index, timeoutMillis, isApplied -> {
            RegionQuorum quorum = parts.state().regionQuorums().get(region);
            // A quorum that was opened after the entry covers it, and its predecessor was closed before that.
            if (!isApplied || quorum == null || (quorum.version() > index && !quorum.isClosing())) {
                completion.accept(isApplied);
                return;
            }
            List<String> members = presentMembers(quorum);
            int needed = Math.min(quorum.writeCount(), members.size());
            if (needed == 0 || (needed == 1 && members.contains(self))) {
                completion.accept(true);
                return;
            }
            ProgressRequest request = request().setAwaitedIndex(index).build();
            ask(members, needed, request, 2 * timeoutMillis, indexes -> completion.accept(indexes != null));
        });
    }

    /**
     * The members that have not been removed from the cluster. If they are too few, a write needs all of them, so only
     * a read that asks nothing but removed nodes can miss it.
     */
    List<String> presentMembers(RegionQuorum quorum) {
        return quorum.members().stream()
                // This node's topology may be older than its log.
                .filter(node -> transport.regions().nodes().contains(node)
                        || parts.raft().hasMemberOn(node))
                .toList();
    }

    /** Reports the highest index of the first members that answer, or null as soon as too few can. */
    private void ask(
            List<String> members,
            int needed,
            ProgressRequest request,
            long millis,
            Consumer<@Nullable Indexes> completion) {
        if (members.size() < needed) {
            completion.accept(null);
            return;
        }
        Tally tally = new Tally(needed, members.size() - needed, completion);
        boolean isWrite = request.getAwaitedIndex() > 0;
        for (String node : members) {
            Consumer<IndexResponse> count = answer ->
                    tally.count(node, answer.getRefusal().isEmpty() || (isWrite && answer.getIsWithdrawn()), answer);
            if (node.equals(self)) {
                answer(request, count);
            } else {
                transport.indexCalls().ask(node, request, millis, count);
            }
        }
    }

    /** Answers a member of the same epoch and incarnation. */
    void answer(ProgressRequest request, Consumer<IndexResponse> reply) {
        if (request.getAwaitedIndex() > 0) {
            answerWrite(request.getAwaitedIndex(), reply);
            return;
        }
        if (!hasCaughtUp()) {
            reply.accept(IndexCalls.refusal("it has not caught up"));
            return;
        }
        IndexResponse applied = applied();
        RegionQuorum quorum = parts.state().regionQuorums().get(request.getRegion());
        // The index is 0 from the moment at which a replica drops its state to free memory.
        boolean isSame = quorum != null
                && quorum.version() == request.getQuorumVersion()
                && applied.getAppliedIndex() >= quorum.version();
        reply.accept(isSame ? applied : IndexCalls.refusal("it knows another quorum"));
    }

    private void answerWrite(long index, Consumer<IndexResponse> reply) {
        if (!isServing.getAsBoolean()) {
            reply.accept(withdrawn());
            return;
        }
        var _ = parts.progress().whenApplied(index, timeoutMillis, isApplied -> {
            if (isApplied) {
                reply.accept(applied());
            } else if (parts.freshness().silenceNanos() < timeoutMillis * 1_000_000) {
                reply.accept(withdrawn());
            } else {
                // It could not catch up again, and a region that is cut off should keep serving reads.
                reply.accept(IndexCalls.refusal("it is behind"));
            }
        });
    }

    private IndexResponse withdrawn() {
        withdraw();
        return IndexCalls.WITHDRAWN;
    }

    private IndexResponse applied() {
        return IndexResponse.newBuilder()
                .setAppliedIndex(parts.state().appliedIndex())
                .build();
    }

    /** Counts the answers of one round. */
    private static final class Tally {
        private final Consumer<@Nullable Indexes> completion;
        // Each member answers once, so only one of these two counts can run out, and the round completes once.
        private int missing;
        private int failuresLeft;
        private Indexes highest = new Indexes(0, 0, "");

        Tally(int needed, int failuresAllowed, Consumer<@Nullable Indexes> completion) {
            this.missing = needed;
            this.failuresLeft = failuresAllowed;
            this.completion = completion;
        }

        void count(String node, boolean isSuccess, IndexResponse answer) {
            Indexes result;
            synchronized (this) {
                long index = answer.getAppliedIndex();
                if (isSuccess && index > highest.acknowledged()) {
                    highest = new Indexes(index, index, node);
                }
                if (isSuccess ? --missing != 0 : failuresLeft-- != 0) {
                    return;
                }
                result = isSuccess ? highest : null;
            }
            completion.accept(result);
        }
    }
}
