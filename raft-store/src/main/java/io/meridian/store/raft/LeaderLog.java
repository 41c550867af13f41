// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.eviction.Evictions;
import io.meridian.store.lock.OnDemandThread;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.CommitPush;
import io.meridian.store.propose.Proposal;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.state.AppliedState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The group's log as the leader's {@link Batcher} sees it: Raft replicates the entries and the applier runs them. */
public final class LeaderLog implements Batcher.Log {
    private static final Status CLOSING = new Status(RaftError.ENODESHUTDOWN, "the node is closing");

    private final RaftMember raft;
    private final AppliedState state;
    private final EntryBuilder entries;
    private final Evictions evictions;
    private final Freshness freshness;
    private final ReplicaCounters counters;
    private final CommitPush commitPush;
    private final ScheduledExecutorService alarms;
    private final Executor proposer = OnDemandThread.named("meridian-store-propose");

    public LeaderLog(
            RaftMember raft,
            AppliedState state,
            EntryBuilder entries,
            Evictions evictions,
            Freshness freshness,
            ReplicaCounters counters,
            CommitPush commitPush,
            ScheduledExecutorService alarms) {
        this.raft = raft;
        this.state = state;
        this.entries = entries;
        this.evictions = evictions;
        this.freshness = freshness;
        this.counters = counters;
        this.commitPush = commitPush;
        this.alarms = alarms;
    }

    /** JRaft rejects entries while 1,024 appends or 256 MiB of its log are not yet on this node's disk. */
    @Override
    public boolean isDiskBehind() {
        return state.appliedIndex() - raft.storage().durableIndex() > 1;
    }

    @Override
    public boolean mustEvictFor(PendingBatch first) {
        return evictions.mustEvictBefore(first);
    }

    @Override
    public boolean mayPipelineOverWan() {
        return raft.configuration().hasRemoteVoters() && state.groupLevel() >= FeatureLevels.LEVEL_4;
    }

    @Override
    public void propose(Proposal proposal, long term) {
        propose(proposal, entries.build(proposal), term);
    }

    @Override
    public boolean tryPropose(Proposal proposal, long term) {
        Optional<Bytes> entry = entries.tryBuild(proposal);
        entry.ifPresent(bytes -> propose(proposal, bytes, term));
        return entry.isPresent();
    }

    @Override
    public void inBackground(Runnable work) {
        proposer.execute(work);
    }

    private void propose(Proposal proposal, Bytes entry, long term) {
        if (raft.isClosed()) {
            proposal.run(CLOSING);
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(entry.array(), entry.offset(), entry.length());
        try {
            raft.get().apply(new Task(bytes, proposal, term));
        } catch (IllegalStateException shutDown) {
            proposal.run(CLOSING);
        }
    }

    @Override
    public void runReads(List<PendingBatch> batches) {
        if (!batches.isEmpty()) {
            // One script budget for all batches: when they run after an entry, they block its applier together.
            ScriptBudget scripts = new ScriptBudget();
            batches.forEach(waiting -> runReads(waiting, scripts));
        }
    }

    private void runReads(PendingBatch waiting, ScriptBudget scripts) {
        if (state.answerNow(waiting, raft.appliedIndex(), scripts)) {
            waiting.complete(counters);
        } else {
            Callbacks.run(() -> waiting.completion.failed(
                    CommandBatch.Outcome.NOT_APPLIED, "it has stopped, or is in the middle of an entry"));
        }
    }

    @Override
    public void applied(Proposal proposal, boolean isLast) {
        // A majority accepted the entry in this term after it was proposed, so no other leader can have committed
        // before then.
        freshness.confirmedAt(proposal.proposedNanos);
        commitPush.applied(isLast);
        raft.spareVoters().applied(!isLast && !proposal.isAwaitedElsewhere());
    }

    @Override
    public void schedule(long nanos, Runnable action) {
        try {
            var _ = alarms.schedule(action, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The store has stopped its timers and is closing its replicas.
        }
    }
}
