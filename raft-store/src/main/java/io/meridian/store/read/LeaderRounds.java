// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.engine.FeatureLevels;
import io.meridian.proto.IndexResponse;
import io.meridian.proto.LeaderIndexRequest;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.read.ReadIndexes.Indexes;
import io.meridian.store.read.ReadIndexes.Read;
import io.meridian.store.transport.IndexCalls;
import io.meridian.store.transport.PeerTransport;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader's read index (Raft dissertation §6.4). A leader asks as few voters as it needs, falling back to all.
 * Other replicas ask their leader, and with three voters that is the only round trip: the asking voter's term completes
 * the leader's majority. Thread-safe.
 */
final class LeaderRounds implements ReadIndexes.Quorum {
    // Far longer than a round trip within a region. After it, JRaft asks all voters.
    private static final long TERM_MILLIS_MAX = 50;
    private static final byte[] NO_CONTEXT = new byte[0];

    private final ReadParts parts;
    private final RaftMember raft;
    private final Batcher batcher;
    private final PeerTransport transport;
    private final Supplier<Optional<String>> leader;
    private volatile @Nullable CachedQuorum cached;

    /** The term quorum for the voters of a term in which this replica led. */
    private record CachedQuorum(long term, List<PeerId> voters, TermQuorum<PeerId> terms) {}

    LeaderRounds(ReadParts parts, Supplier<Optional<String>> leader) {
        this.parts = parts;
        this.raft = parts.raft();
        this.batcher = parts.batcher();
        this.transport = parts.context().transport();
        this.leader = leader;
    }

    /** The term quorum for the current voters; null if they are changing, or if Raft cannot provide them now. */
    private @Nullable TermQuorum<PeerId> termsOf(long term) {
        CachedQuorum last = cached;
        if (last != null && last.term() == term && raft.hasOnlyVoters(last.voters())) {
            return last.terms();
        }
        // The configuration that this replica saw as a follower may be several changes old.
        if (!raft.refreshConfiguration()) {
            return null;
        }
        List<PeerId> voters = raft.configuration().voters();
        if (!raft.hasOnlyVoters(voters)) {
            return null;
        }
        TermQuorum<PeerId> terms = new TermQuorum<>(
                voters.stream().filter(voter -> !voter.equals(raft.self())).toList(),
                raft.storage()::term,
                (voter, answer) -> raft.askTerm(voter, TERM_MILLIS_MAX, answer));
        cached = new CachedQuorum(term, voters, terms);
        return terms;
    }

    @Override
    public void start(Read completion) {
        parts.counters().readIndexes.increment();
        Read read = new Refreshing(completion);
        long term = batcher.term();
        String refusal = refusal();
        if (refusal != null) {
            read.failed(refusal);
        } else if (term >= 0) {
            confirm(term, read);
        } else if (!raft.isStarted()) {
            read.failed("the replica has not joined its group yet");
        } else if (parts.state().groupLevel() >= FeatureLevels.LEVEL_5) {
            askLeader(read);
        } else if (raft.get().isLeader(false)) {
            read.failed("the new leader is still establishing the group time");
        } else {
            askRaft(read);
        }
    }

    private @Nullable String refusal() {
        if (transport.self().clusterIdentity().isDisputed()) {
            return ClusterIdentity.DISPUTED;
        }
        // A consumer would find its offset out of range, and reset it, instead of detecting the truncation.
        return batcher.isStartingEpoch() ? "the new leader has yet to record the failover" : null;
    }

    private void confirm(long term, Read read) {
        TermQuorum<PeerId> terms = termsOf(term);
        if (terms == null || terms.isAlone() || raft.configuration().hasRemoteVoters()) {
            // JRaft asks all voters, so that the nearest regions decide.
            askRaft(read);
            return;
        }
        Indexes indexes = ownIndexes();
        terms.confirm(term, isConfirmed -> {
            if (isConfirmed) {
                read.confirmed(indexes);
            } else {
                parts.counters().fullReadIndexes.increment();
                askRaft(read);
            }
        });
    }

    /**
     * A leader has applied what it and earlier leaders have acknowledged. Reads may also have seen part of the entry
     * that it is applying, and on other replicas what it has sent them as committed.
     */
    private Indexes ownIndexes() {
        long acknowledged = parts.state().appliedIndex();
        long committed = Math.max(parts.progress().visibleIndex(), transport.highestSentCommit(raft.raftName()));
        return new Indexes(acknowledged, committed, "");
    }

    /** JRaft completes the read only once its index is applied here. */
    private void askRaft(Read read) {
        // No JRaft timer, since each would stay on the timer wheel for two seconds. The store's tick times out rounds.
        ReadIndexClosure closure = new ReadIndexClosure(-1) {
            @Override
            public void run(Status status, long index, byte[] context) {
                // The index may be that of one of JRaft's own entries, which reaches no applier.
                long applied = Math.min(index, parts.state().appliedIndex());
                if (!status.isOk()) {
                    read.failed(status.getErrorMsg());
                } else if (parts.state().failure() != null || parts.state().isLoading()) {
                    read.failed("the replica does not apply its log");
                } else {
                    // The session may have seen that entry's index on another replica.
                    parts.progress().raftHasApplied(index);
                    read.confirmed(new Indexes(applied, applied, ""));
                }
            }
        };
        try {
            raft.get().readIndex(NO_CONTEXT, closure);
        } catch (IllegalStateException shutDown) {
            read.failed("the replica is closed");
        }
    }

    private void askLeader(Read read) {
        String node = leader.get().orElse("");
        if (node.isEmpty() || node.equals(parts.context().node())) {
            read.failed("no leader is known");
            return;
        }
        LeaderIndexRequest request = LeaderIndexRequest.newBuilder()
                .setGroup(raft.raftName())
                .setEpoch(parts.folder().epoch())
                .setIncarnation(parts.state().incarnation())
                .setDirectoryId(parts.folder().directoryId())
                .setTerm(raft.storage().term())
                .build();
        transport.indexCalls().ask(node, request, parts.context().tuning().electionTimeoutMillis(), answer -> {
            if (answer.getRefusal().isEmpty()) {
                read.confirmed(new Indexes(answer.getAppliedIndex(), answer.getCommittedIndex(), ""));
            } else {
                read.failed(answer.getRefusal());
            }
        });
    }

    /** Whether the leader is known to be in another region. */
    boolean isLeaderRemote() {
        return leader.get().filter(transport.regions()::isRemote).isPresent();
    }

    /** Whether this replica leads and is the only voter, so that no other can have been elected. */
    boolean leadsAlone() {
        long term = batcher.term();
        TermQuorum<PeerId> terms = term < 0 ? null : termsOf(term);
        return terms != null && terms.isAlone() && refusal() == null;
    }

    /**
     * Answers another replica as its leader.
     *
     * @param rounds confirms the leadership if the asking replica does not
     */
    void answer(String node, LeaderIndexRequest request, ReadIndexes rounds, Consumer<IndexResponse> reply) {
        long term = batcher.term();
        if (term < 0) {
            reply.accept(IndexCalls.refusal("not the leader"));
            return;
        }
        Read read = new Read() {
            @Override
            public void confirmed(Indexes indexes) {
                // Its reads wait for these entries, so it must not wait for the next append to learn of their commit.
                // An index that a later leader has supplied says nothing about the entries of this term.
                if (batcher.term() == term) {
                    raft.spareVoters().reads(node);
                    transport.pushCommitTo(node, raft.raftName(), term, indexes.committed());
                }
                reply.accept(IndexResponse.newBuilder()
                        .setAppliedIndex(indexes.acknowledged())
                        .setCommittedIndex(indexes.committed())
                        .build());
            }

            @Override
            public void failed(String reason) {
                reply.accept(IndexCalls.refusal(reason));
            }
        };
        TermQuorum<PeerId> terms = termsOf(term);
        Indexes indexes = ownIndexes();
        // The asking voter was in this term after its reads began, and this one still is.
        boolean isConfirmed = terms != null
                && terms.isMajorityWith(PeerTransport.peerId(node, request.getDirectoryId()))
                && request.getTerm() == term
                && raft.storage().term() == term;
        if (isConfirmed && refusal() == null) {
            read.confirmed(indexes);
        } else {
            rounds.add(read);
        }
    }

    /** Passes a round's result on, and records what it shows about this replica's staleness. */
    private final class Refreshing implements Read {
        private final Read read;
        private final long startedNanos = parts.context().clock().nanos();

        Refreshing(Read read) {
            this.read = read;
        }

        @Override
        public void confirmed(Indexes indexes) {
            long deadlineMillis = parts.context().tuning().readDeadlineMillis();
            var _ = parts.progress().whenApplied(indexes.committed(), deadlineMillis, isApplied -> {
                if (isApplied && batcher.isLeading()) {
                    parts.freshness().confirmedAt(startedNanos);
                } else if (isApplied) {
                    parts.freshness().freshAt(startedNanos);
                }
            });
            read.confirmed(indexes);
        }

        @Override
        public void failed(String reason) {
            read.failed(reason);
        }
    }
}
