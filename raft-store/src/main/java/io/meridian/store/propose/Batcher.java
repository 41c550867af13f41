// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import io.meridian.engine.Threshold;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.engine.entry.Section;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.time.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs a leader's command batches into log entries. The next entry takes everything queued, and is proposed when no
 * entry is in flight, or when few are and the queue is large, or at least as large as the last of them.
 *
 * <p>Under load an entry fills while others are in flight, and lingers briefly where that pays off ({@link Linger}); a
 * lone batch is proposed immediately. {@link AdmissionQueue} decides which batches are admitted; they are proposed in
 * arrival order. A group whose voters span regions keeps more entries in flight ({@link WanPipeline}).
 *
 * <p>Thread-safe. The lock is never held while an entry is built or a callback runs.
 */
public final class Batcher {
    private static final Logger LOG = LoggerFactory.getLogger(Batcher.class);
    private static final long NOT_LEADING = -1;
    /**
     * With this many commands, an entry's fixed cost is small, and replicating it while more are read gains more than
     * waiting for them: about a tenth, for 50 clients with pipelines of 16.
     */
    static final Threshold ENOUGH_COMMANDS = new Threshold("commands for a second entry", 256, 2);

    /** The parts of its replica that the batcher needs. */
    public interface Log {
        /** Whether this node's disk is lagging, in which case Raft may reject one entry yet accept the next. */
        boolean isDiskBehind();

        /**
         * Whether keys must be evicted before this batch can be proposed. Called under the lock, so it must not block.
         */
        boolean mustEvictFor(PendingBatch first);

        /** Whether a commit waits for another region, and the group allows many entries in flight. Must not block. */
        default boolean mayPipelineOverWan() {
            return false;
        }

        /** Builds the entry and submits it to Raft; its closure may run before this returns. One call at a time. */
        void propose(Proposal proposal, long term);

        /** Like {@link #propose}, but returns false and does nothing if it would block on the group's lock. */
        boolean tryPropose(Proposal proposal, long term);

        /** Runs a task that may block on the group's lock on another thread. At most one such task exists at a time. */
        void inBackground(Runnable work);

        /** Runs read-only batches and completes them. */
        void runReads(List<PendingBatch> batches);

        /**
         * Reports that the entry was committed and applied.
         *
         * @param isLast whether no other entry is in flight or expected shortly
         */
        void applied(Proposal proposal, boolean isLast);

        /** Runs the action on another thread after the delay, unless the replica is closed first. */
        void schedule(long nanos, Runnable action);
    }

    private final StoreTuning tuning;
    private final NodeClock nodeClock;
    private final ReplicaCounters counters;
    private final Log log;
    private final ReentrantLock lock = new ReentrantLock();

    // All guarded by the lock.
    private final AdmissionQueue admission;
    private final Linger linger;
    private final WanPipeline wan = new WanPipeline();
    private final ArrayDeque<Proposal> inFlight = new ArrayDeque<>();
    // Sections that the next entry carries before its batches, and actions to run after that entry.
    private final Set<Section> sections = new LinkedHashSet<>();
    private List<Consumer<Boolean>> afterSections = new ArrayList<>();
    // The entry that starts the group or its epoch, pending or in flight. Nothing else is proposed until it is applied.
    private @Nullable Section opening;
    // A first entry that failed. It is proposed again before anything else.
    private @Nullable Section failedOpening;
    private @Nullable Proposal openingInFlight;
    // An eviction entry failed, so nothing is proposed until the next tick.
    private boolean hasEvictionFailed;
    private boolean proposing;
    private boolean paused;
    // Whether a timer is set to end the linger.
    private boolean isLingerTimerSet;
    // Whether clients of another node are waiting for a commit index that was neither pushed nor sent with a later
    // entry.
    private boolean isAwaitedElsewhere;

    // Written under the lock.
    private volatile long term = NOT_LEADING;
    private volatile boolean isStartingEpoch;

    public Batcher(
            StoreTuning tuning,
            ReplicaCounters counters,
            Log log,
            AdmissionQueue admission,
            Linger linger,
            NodeClock nodeClock) {
        this.tuning = tuning;
        this.counters = counters;
        this.log = log;
        this.admission = admission;
        this.linger = linger;
        this.nodeClock = nodeClock;
    }

    long nanos() {
        return nodeClock.nanos();
    }

    public boolean isLeading() {
        return term != NOT_LEADING;
    }

    /** The term in which this replica leads; negative if it does not lead. */
    public long term() {
        return term;
    }

    /** The bytes of admitted, unfinished batches, including an estimate of their overhead. */
    public long waitingBytes() {
        return admission.waitingBytes();
    }

    /** Whether every proposal has completed. */
    public boolean isInFlightEmpty() {
        lock.lock();
        try {
            return inFlight.isEmpty() && !proposing;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the state does not yet reflect the failover after which this replica leads. */
    public boolean isStartingEpoch() {
        return isStartingEpoch;
    }

    /** Starts leading in a term. {@code first} starts the group or its epoch; null if the log already has that. */
    public void lead(long newTerm, @Nullable Section first) {
        lock.lock();
        try {
            isStartingEpoch = first instanceof Section.Epoch;
            term = newTerm;
            paused = false;
            opening = first;
            failedOpening = null;
            hasEvictionFailed = false;
        } finally {
            lock.unlock();
        }
        proposeMore();
    }

    /** Stops leading. Queued batches fail as not applied; in-flight ones are left to Raft. */
    public void stopLeading(String reason) {
        List<PendingBatch> dropped;
        List<Consumer<Boolean>> actions;
        lock.lock();
        try {
            term = NOT_LEADING;
            isStartingEpoch = false;
            opening = null;
            failedOpening = null;
            sections.clear();
            dropped = admission.dropAll();
            actions = afterSections;
            afterSections = new ArrayList<>();
            // In-flight batches will most likely fail. If this node leads again before they do, later ones must not
            // overtake them.
            inFlight.forEach(admission::recordFailed);
        } finally {
            lock.unlock();
        }
        dropped.forEach(waiting -> refuse(waiting.completion, reason));
        actions.forEach(action -> Callbacks.run(() -> action.accept(false)));
    }

    /**
     * Rejects batches with writes from now on, for the given lack of disk space; null admits them again.
     *
     * @param allowsRemovals whether small batches that only remove data are still admitted
     */
    public void rejectWrites(@Nullable String reason, boolean allowsRemovals) {
        List<PendingBatch> dropped;
        lock.lock();
        try {
            // Queued scripts may write gigabytes of records. Their senders retry, and so pass admission again.
            dropped = reason != null && !admission.takesNoWrites() ? admission.dropAll() : List.of();
            admission.takeNoWrites(reason, allowsRemovals);
        } finally {
            lock.unlock();
        }
        dropped.forEach(waiting -> refuse(waiting.completion, String.valueOf(reason)));
    }

    /** Pauses or resumes proposing. Batches are still admitted while paused. */
    public void pause(boolean isPaused) {
        lock.lock();
        try {
            paused = isPaused;
        } finally {
            lock.unlock();
        }
        proposeMore();
    }

    void submit(CommandBatch batch, CommandBatch.Completion completion) {
        submit(batch, completion, null);
    }

    /** Submits a batch. A non-null {@code refusalReason} rejects it even on the leader; its origin then retries. */
    public void submit(CommandBatch batch, CommandBatch.Completion completion, @Nullable String refusalReason) {
        submit(new PendingBatch(batch, completion, nodeClock.nanos()), refusalReason);
    }

    /** The same for a batch that may have waited elsewhere. */
    public void submit(PendingBatch waiting, @Nullable String refusalReason) {
        CommandBatch.Completion completion = waiting.completion;
        AdmissionQueue.Refusal refused;
        lock.lock();
        try {
            refused = admission.admit(waiting, isLeading() ? refusalReason : "not the leader");
        } finally {
            lock.unlock();
        }
        if (refused != null) {
            refuse(completion, refused.outcome(), refused.reason());
            return;
        }
        proposeMore();
    }

    /**
     * Adds a section to the next entry; equal sections requested until then are merged.
     *
     * @param onDone called once, with whether the entry was applied. If this node does not lead, it is called
     *     before this method returns, so it must not add the section again unconditionally: that would recurse forever
     */
    public void add(Section section, @Nullable Consumer<Boolean> onDone) {
        boolean leads;
        lock.lock();
        try {
            leads = isLeading();
            if (leads) {
                sections.add(section);
                if (onDone != null) {
                    afterSections.add(onDone);
                }
            }
        } finally {
            lock.unlock();
        }
        if (leads) {
            proposeMore();
        } else if (onDone != null) {
            onDone.accept(false);
        }
    }

    /**
     * Proposes entries while there is something to propose and the in-flight limit allows. One thread at a time builds
     * them. The caller may be an event loop, so work that may block or take long moves to another thread.
     */
    void proposeMore() {
        for (Work work = nextWork(false); work != null; work = nextWork(true)) {
            if (!work.readsNow.isEmpty() || !perform(work, false)) {
                Work first = work;
                log.inBackground(() -> performAll(first));
                return;
            }
        }
    }

    private void performAll(Work first) {
        for (Work work = first; work != null; work = nextWork(true)) {
            var _ = perform(work, true);
        }
    }

    /** Work that one thread does outside the lock. No other thread gets work until it is done. */
    private static final class Work {
        final long term;
        final List<PendingBatch> readsNow = new ArrayList<>(0);

        @Nullable
        Proposal proposal;

        long alarmNanos;

        Work(long term) {
            this.term = term;
        }

        boolean isEmpty() {
            return proposal == null && readsNow.isEmpty() && alarmNanos == 0;
        }
    }

    private @Nullable Work nextWork(boolean hasDoneOne) {
        lock.lock();
        try {
            if (hasDoneOne) {
                assert proposing : "two threads have built entries at once";
                proposing = false;
            }
            if (proposing || !canPropose()) {
                return null;
            }
            Work work = new Work(term);
            long nanos = lingerNanos();
            if (nanos == 0) {
                work.proposal = take(work);
            } else if (!isLingerTimerSet) {
                isLingerTimerSet = true;
                work.alarmNanos = nanos;
            }
            proposing = !work.isEmpty();
            return proposing ? work : null;
        } finally {
            lock.unlock();
        }
    }

    /** Does the work; returns false if it would have to block and may not. */
    private boolean perform(Work work, boolean mayWait) {
        Proposal proposal = work.proposal;
        try {
            if (work.alarmNanos > 0) {
                log.schedule(work.alarmNanos, this::onLingerTimer);
            }
            log.runReads(work.readsNow);
            if (proposal != null) {
                if (mayWait) {
                    log.propose(proposal, work.term);
                } else if (!log.tryPropose(proposal, work.term)) {
                    return false;
                }
            }
        } catch (RuntimeException | Error broken) {
            LOG.error("an entry could not be proposed", broken);
            if (proposal != null && proposal.claim()) {
                failed(proposal, Outcome.UNKNOWN, "could not be proposed: " + broken);
            }
        }
        return true;
    }

    private boolean canPropose() {
        return term != NOT_LEADING
                && !paused
                && openingInFlight == null
                && failedOpening == null
                && !hasEvictionFailed
                && (inFlight.isEmpty() || isWorthAnotherEntry() || mayPipelineOverWan());
    }

    /** How long the queued batches should linger for more, in nanoseconds; 0 to propose now. */
    private long lingerNanos() {
        if (!inFlight.isEmpty()) {
            return isWorthAnotherEntry()
                    ? 0
                    : wan.waitNanos(admission.queuedCommands(), nodeClock.nanos() - inFlight.getLast().proposedNanos);
        }
        PendingBatch first = admission.first();
        boolean isLinger = opening == null
                && first != null
                && !first.isReadOnly()
                && admission.queuedCommands() < ENOUGH_COMMANDS.get()
                && 2 * admission.queuedBytes() <= CommandBatch.BYTES_MAX.get();
        return isLinger ? linger.waitNanos(admission.queuedCommands(), nodeClock.nanos()) : 0;
    }

    private void onLingerTimer() {
        lock.lock();
        try {
            isLingerTimerSet = false;
        } finally {
            lock.unlock();
        }
        proposeMore();
    }

    /**
     * Whether the queue is worth an fsync in addition to those in flight: it holds at least as much as the last entry,
     * or {@link #ENOUGH_COMMANDS}.
     *
     * <p>A smaller queue waits for that entry to complete; otherwise every large entry would be followed by a tiny one.
     * Nothing is proposed behind an entry that Raft may still reject, because it would be applied first, out of order;
     * nor behind an eviction entry, because the memory is free only once that is applied.
     */
    private boolean isWorthAnotherEntry() {
        Proposal last = inFlight.getLast();
        return inFlight.size() < tuning.entriesInFlightMax()
                && admission.queuedCommands() >= Math.min(last.commands, ENOUGH_COMMANDS.get())
                && last.evictsFor == null
                && !last.mayBeRefused;
    }

    private boolean mayPipelineOverWan() {
        Proposal last = inFlight.getLast();
        return log.mayPipelineOverWan()
                && inFlight.size() < WanPipeline.ENTRIES_MAX
                // The entries in flight may all name the same keys for eviction.
                && inFlight.stream().mapToDouble(entry -> entry.cacheShare).sum() < 1
                && (admission.first() != null || !sections.isEmpty())
                && last.evictsFor == null
                && !last.mayBeRefused;
    }

    /** Takes the next entry's content and marks it in flight; null if nothing needs an entry. */
    private @Nullable Proposal take(Work work) {
        if (opening != null) {
            openingInFlight = putInFlight(new Proposal(this, List.of(opening)));
            opening = null;
            return openingInFlight;
        }
        Proposal proposal = new Proposal(this, sections.isEmpty() ? List.of() : List.copyOf(sections));
        PendingBatch first = admission.first();
        if (first != null && log.mustEvictFor(first)) {
            proposal.evictsFor = first;
            return withSections(proposal);
        }
        for (PendingBatch waiting = admission.nextFor(proposal);
                waiting != null;
                waiting = admission.nextFor(proposal)) {
            if (waiting.isReadOnly() && proposal.batches.isEmpty() && proposal.sections.isEmpty()) {
                if (inFlight.isEmpty()) {
                    admission.release(waiting);
                    work.readsNow.add(waiting);
                } else {
                    inFlight.getLast().readsBehind.add(waiting);
                }
            } else {
                proposal.add(waiting);
            }
        }
        return proposal.sections.isEmpty() && proposal.batches.isEmpty() ? null : withSections(proposal);
    }

    /** Marks a proposal in flight and attaches the actions that wait for its sections. */
    private Proposal withSections(Proposal proposal) {
        if (!proposal.sections.isEmpty()) {
            sections.clear();
            proposal.callbacks.addAll(afterSections);
            afterSections.clear();
        }
        return putInFlight(proposal);
    }

    private Proposal putInFlight(Proposal proposal) {
        assert lock.isHeldByCurrentThread() && isLeading() : "only a leader proposes, under the lock";
        assert openingInFlight == null && failedOpening == null : "an entry overtakes the opening one";
        assert inFlight.isEmpty() || !inFlight.getLast().mayBeRefused : "an entry follows one that may be refused";
        assert inFlight.size() < Math.max(tuning.entriesInFlightMax(), WanPipeline.ENTRIES_MAX) : "too many entries";
        assert proposal.batches.size() <= 1 || proposal.bytes <= CommandBatch.BYTES_MAX.get() : "an overfull entry";
        proposal.proposedNanos = nodeClock.nanos();
        proposal.mayBeRefused = log.isDiskBehind();
        proposal.isDiskFull = admission.takesNoWrites();
        proposal.isBehindMany = inFlight.size() >= tuning.entriesInFlightMax();
        inFlight.add(proposal);
        counters.proposals.increment();
        counters.batchCommands().add(proposal.commands);
        isAwaitedElsewhere = false;
        return proposal;
    }

    /** Completes an entry that the applier has claimed and applied, and then proposes the next. */
    void applied(Proposal proposal) {
        long now = nodeClock.nanos();
        long nanos = now - proposal.proposedNanos;
        boolean isLast;
        lock.lock();
        try {
            if (proposal == openingInFlight) {
                isStartingEpoch = false;
            }
            remove(proposal);
            linger.completed(proposal.commands, admission.queuedCommands(), nanos, now);
            wan.completed(nanos);
            isAwaitedElsewhere |= proposal.isAwaitedElsewhere;
            // An entry that is in flight to another region would bring the commit index too late.
            isLast = (inFlight.isEmpty() || (isAwaitedElsewhere && log.mayPipelineOverWan())) && !isNextEntryImminent();
            isAwaitedElsewhere &= !isLast;
        } finally {
            lock.unlock();
        }
        counters.commitMicros().add(nanos / 1000);
        for (PendingBatch waiting : proposal.batches) {
            waiting.complete(counters);
        }
        // The proposal is no longer in flight, so no more reads can join it.
        log.runReads(proposal.readsBehind);
        log.applied(proposal, isLast);
        proposal.callbacks.forEach(action -> Callbacks.run(() -> action.accept(true)));
        proposeMore();
    }

    /** Whether the next entry will soon carry the commit index. */
    private boolean isNextEntryImminent() {
        PendingBatch first = admission.first();
        if (!isAwaitedElsewhere) {
            return first != null || linger.isSteady();
        }
        // Clients of other nodes send nothing until they have the index, so lingering for them would be pointless.
        return first != null && !first.isReadOnly() && canPropose() && lingerNanos() == 0;
    }

    /** Fails everything that waits for an entry, which the caller must have claimed. */
    void failed(Proposal proposal, Outcome outcome, String reason) {
        List<PendingBatch> overtaking;
        lock.lock();
        try {
            if (proposal == openingInFlight && term != NOT_LEADING) {
                // Retried on the next tick: an entry that fails immediately, as on a closing node, would otherwise loop
                // forever.
                failedOpening = proposal.sections.getFirst();
            }
            // Likewise for an eviction entry: the batch that needs it is still at the head of the queue.
            hasEvictionFailed |= proposal.evictsFor != null;
            remove(proposal);
            admission.recordFailed(proposal);
            overtaking = admission.dropOvertaking();
        } finally {
            lock.unlock();
        }
        for (PendingBatch waiting : proposal.batches) {
            if (outcome == Outcome.UNKNOWN && !waiting.isReadOnly()) {
                counters.unknowns.increment();
                Callbacks.run(() -> waiting.completion.failed(Outcome.UNKNOWN, reason));
            } else {
                refuse(waiting.completion, reason);
            }
        }
        proposal.readsBehind.forEach(waiting -> refuse(waiting.completion, reason));
        overtaking.forEach(waiting -> refuse(waiting.completion, AdmissionQueue.OVERTAKING));
        proposal.callbacks.forEach(action -> Callbacks.run(() -> action.accept(false)));
        proposeMore();
    }

    /**
     * Times out entries that Raft has not completed by their deadline, so that a lost closure strands no client. Also
     * retries a failed first entry or eviction entry, which block all others. Call it on every tick.
     */
    public void timeOutOverdue() {
        long now = nodeClock.nanos();
        List<Proposal> overdue = new ArrayList<>(0);
        boolean shouldRetry;
        lock.lock();
        try {
            shouldRetry = failedOpening != null || hasEvictionFailed;
            hasEvictionFailed = false;
            if (failedOpening != null) {
                // A repetition has no effect, in case the first one is applied after all.
                opening = failedOpening;
                failedOpening = null;
            }
            for (Proposal proposal : inFlight) {
                if (now - proposal.proposedNanos > tuning.entryDeadlineMillis() * 1_000_000 && proposal.claim()) {
                    overdue.add(proposal);
                }
            }
        } finally {
            lock.unlock();
        }
        overdue.forEach(proposal -> failed(proposal, Outcome.UNKNOWN, "no answer within the deadline"));
        if (shouldRetry) {
            proposeMore();
        }
    }

    private void remove(Proposal proposal) {
        if (proposal == openingInFlight) {
            openingInFlight = null;
        }
        boolean found;
        if (inFlight.peekFirst() == proposal) {
            inFlight.removeFirst();
            found = true;
        } else {
            found = inFlight.remove(proposal);
        }
        if (found) {
            admission.release(proposal);
        }
        assert !inFlight.isEmpty() || admission.first() != null || waitingBytes() == 0 : "admitted bytes have leaked";
    }

    private void refuse(CommandBatch.Completion completion, String reason) {
        refuse(completion, Outcome.NOT_APPLIED, reason);
    }

    private void refuse(CommandBatch.Completion completion, Outcome outcome, String reason) {
        counters.refusals.increment();
        Callbacks.run(() -> completion.failed(outcome, reason));
    }
}
