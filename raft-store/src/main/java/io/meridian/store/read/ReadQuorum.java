// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.transport.PeerTransport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms reads through Raft. A leader asks as few voters as it needs, falling back to all; other replicas ask their
 * leader.
 */
public final class ReadQuorum implements ReadIndexes.Raft {
    // Far longer than a round trip within a region. After it, JRaft asks all voters.
    private static final long TERM_MILLIS_MAX = 50;

    private final ApplyProgress progress;
    private final ReplicaCounters counters;
    private final RaftMember raft;
    private final PeerTransport transport;
    private final Batcher batcher;
    private final Freshness freshness;
    private final long deadlineMillis;
    private volatile @Nullable CachedQuorum cached;

    /** The term quorum for the voters of a term in which this replica led. */
    private record CachedQuorum(long term, List<PeerId> voters, TermQuorum<PeerId> terms) {}

    /** @param deadlineMillis see {@code StoreTuning.readDeadlineMillis} */
    public ReadQuorum(
            ApplyProgress progress,
            ReplicaCounters counters,
            RaftMember raft,
            PeerTransport transport,
            Batcher batcher,
            Freshness freshness,
            long deadlineMillis) {
        this.progress = progress;
        this.counters = counters;
        this.raft = raft;
        this.transport = transport;
        this.batcher = batcher;
        this.freshness = freshness;
        this.deadlineMillis = deadlineMillis;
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
    public void readIndex(byte[] context, ReadIndexClosure closure) {
        long term = batcher.term();
        if (transport.self().clusterIdentity().isDisputed()) {
            closure.run(new Status(-1, ClusterIdentity.DISPUTED), ReadIndexClosure.INVALID_LOG_INDEX, context);
            return;
        }
        if (!batcher.isLeading() && !raft.isStarted()) {
            closure.run(
                    new Status(-1, "the replica has not joined its group yet"),
                    ReadIndexClosure.INVALID_LOG_INDEX,
                    context);
            return;
        }
        if (!batcher.isLeading() && raft.get().isLeader(false)) {
            closure.run(
                    new Status(-1, "the new leader is still establishing the group time"),
                    ReadIndexClosure.INVALID_LOG_INDEX,
                    context);
            return;
        }
        if (batcher.isStartingEpoch()) {
            // A consumer would find its offset out of range, and reset it, instead of detecting the truncation.
            closure.run(
                    new Status(-1, "the new leader has yet to record the failover"),
                    ReadIndexClosure.INVALID_LOG_INDEX,
                    context);
            return;
        }
        TermQuorum<PeerId> now = term < 0 ? null : termsOf(term);
        if (now == null || now.isAlone() || raft.configuration().hasRemoteVoters()) {
            // JRaft asks this replica's leader, or as the leader all voters, so that the nearest regions decide.
            raft.get().readIndex(context, closure);
            return;
        }
        // The index is read before any voter is asked. It covers everything that a client can have seen: what this
        // leader has acknowledged or sent to other replicas as committed, and what earlier leaders committed.
        long committed = Math.max(progress.appliedIndex(), transport.highestSentCommit(raft.raftName()));
        now.confirm(term, confirmed -> {
            if (confirmed) {
                var _ = progress.whenApplied(
                        committed,
                        deadlineMillis,
                        isApplied -> closure.run(isApplied ? Status.OK() : notApplied(), committed, context));
            } else {
                askAll(context, closure);
            }
        });
    }

    private static Status notApplied() {
        return new Status(-1, "committed entries were not applied within the deadline");
    }

    private void askAll(byte[] context, ReadIndexClosure closure) {
        counters.fullReadIndexes.increment();
        try {
            raft.get().readIndex(context, closure);
        } catch (IllegalStateException shutDown) {
            closure.run(new Status(-1, "the replica is closed"), ReadIndexClosure.INVALID_LOG_INDEX, context);
        }
    }

    @Override
    public void confirmed(long sinceNanos) {
        if (batcher.isLeading()) {
            freshness.confirmedAt(sinceNanos);
        } else {
            freshness.freshAt(sinceNanos);
        }
    }
}
