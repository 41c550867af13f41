// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.ItemTime;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.packed.Slabs;
import io.meridian.engine.placement.Layout;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.LeaderRequest;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RegionWait;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.stats.Counters;
import io.meridian.router.stats.SessionTraces;
import io.meridian.router.trace.Trace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that one event loop sends to one group, as an ordered stream of batches that survives leader changes.
 *
 * <p>Batches are sent as they fill, with several in flight. After a failure, nothing more is sent until every batch in
 * flight has returned. Then all unanswered batches are resent in order, with a higher attempt number. The group rejects
 * late batches of an older attempt, and answers duplicates from its deduplication table (Raft dissertation §6.3). Each
 * batch is therefore applied at most once, and each database's commands in order. A failover loses part of that table,
 * so it ends the retries of the writes whose outcome is unknown.
 *
 * <p>Confined to the event loop.
 */
public final class ProposalBuffer {
    private static final long RETRY_MILLIS = 20;
    private static final long TICK_MILLIS = 100;
    /** How long a rejection may take to arrive: a few round trips between any two regions. */
    private static final long ANSWER_NANOS = 1_000_000_000;

    /** What the reads of a transaction may copy out of slabs for each byte of it, if a key takes about 16. */
    private static final long COPIED_PER_BYTE = Slabs.RECORD_BYTES_MAX / 16;

    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    private final RegionWait regionWait;
    private final BlockedClients blockedClients;
    private final Counters counters;
    private final TimeBudgets timeBudgets;
    private final TimeAccounts accounts;
    private final GroupRoute route;
    private final long origin;
    private final ArrayDeque<InflightBatch> batches = new ArrayDeque<>();
    private final LateReads lateReads = new LateReads();
    private final EarlyReads earlyReads = new EarlyReads();
    private final AwakeDatabases awake = new AwakeDatabases();
    private final BufferBudget budget;
    private final BufferBudget readBudget;
    private final ReplyHandover handover;
    private @Nullable InflightBatch open;
    // Set when the leader rejects writes because its disk is full. Cleared when it accepts one again.
    private boolean isDiskFull;
    private boolean flushScheduled;
    private long sequence;
    private int attempt;
    // While set, nothing is sent. Once the batches in flight have returned, all are resent.
    private boolean isRecovering;
    // The node to which the batches in flight were sent.
    private String inFlightTarget = "";
    private boolean isLeaderLocal;
    private boolean retryScheduled;
    private boolean ticking;

    ProposalBuffer(
            NodeContext context,
            Loop loop,
            GroupRoute route,
            Peers peers,
            RegionWait regionWait,
            BlockedClients blockedClients,
            Counters counters,
            TimeBudgets timeBudgets) {
        this.context = context;
        this.budget = new BufferBudget(context.budget());
        this.readBudget = new BufferBudget(context.budget());
        this.loop = loop;
        this.handover = new ReplyHandover(loop, context.environment());
        this.route = route;
        this.peers = peers;
        this.regionWait = regionWait;
        this.blockedClients = blockedClients;
        this.counters = counters;
        this.timeBudgets = timeBudgets;
        this.accounts = timeBudgets.accountsOf(route::localReplica);
        this.origin = loop.origin(route.ordinal());
    }

    /** The budget for commands in batches. */
    public BufferBudget budget() {
        return budget;
    }

    /** The budget for pending reads of this group that are not in a batch. */
    public BufferBudget readBudget() {
        return readBudget;
    }

    /**
     * Adds a write, and returns the sequence of its batch, see {@link #isOpen}.
     *
     * @param wakesEarly whether local clients that are blocked on its keys are woken early, to follow right after
     *     it
     */
    public long write(
            BatchClient client, ReplySink sink, int database, int number, Spec spec, Args args, boolean wakesEarly) {
        int size = CommandCodec.sizeOf(args);
        separateDeletions(spec.addsNothing());
        InflightBatch batch = batchFor(database, size);
        batch.batch.provenance(client.provenance());
        batch.batch.write(database, number, spec, args);
        append(batch, client, sink, spec, size, size);
        if (wakesEarly && spec.has(Flag.ADDS_ELEMENTS) && blockedClients.isAny()) {
            spec.forEachKey(
                    args,
                    at -> batch.recordIfAwaited(
                            blockedClients, route.name(), new Name(database, number, args.bytesAt(at))));
        }
        return batch.batch.sequence();
    }

    /**
     * While the leader's disk is full it accepts only deletions, so keep those in separate batches from other writes.
     */
    private void separateDeletions(boolean addsNothing) {
        if (isDiskFull && open != null && open.batch.addsNothing() != addsNothing) {
            flush();
        }
    }

    /**
     * Adds a transaction, and returns the sequence of its batch.
     *
     * @param size its size in a log entry
     * @param heapBytes the estimated memory held until it is answered
     */
    public long transaction(
            BatchClient client,
            ReplySink sink,
            int database,
            Spec spec,
            Transaction transaction,
            boolean addsNothing,
            boolean hasReads,
            int size,
            long heapBytes) {
        separateDeletions(addsNothing);
        InflightBatch batch = batchFor(database, size);
        batch.batch.provenance(client.provenance());
        batch.batch.transaction(database, transaction, addsNothing);
        batch.reading.set(batch.sinks.size(), hasReads);
        append(batch, client, sink, spec, size, heapBytes + (hasReads ? COPIED_PER_BYTE * size : 0));
        return batch.batch.sequence();
    }

    /** Adds a piggybacked read, which runs on the leader after the preceding writes. The args must not be modified. */
    public void read(BatchClient client, ReplySink sink, int database, int number, Spec spec, Query query, Args args) {
        int size = CommandCodec.sizeOf(args);
        InflightBatch batch = batchFor(database, size);
        batch.batch.read(database, number, query);
        batch.reads.add(args);
        batch.reading.set(batch.sinks.size());
        // The reply holds a copy of each short string that it names. The first is covered by the limit on commands.
        long copiedBytes = (long) Math.max(0, args.count() - 2) * Slabs.RECORD_BYTES_MAX;
        append(batch, client, sink, spec, size, args.heapBytes() + copiedBytes);
    }

    /** Makes the open batch's replies wait until {@link RoutedLayout#areFencesVisible}. */
    public void awaitFences(RoutedLayout layout) {
        InflightBatch batch = Objects.requireNonNull(open);
        if (!batch.layouts.contains(layout)) {
            batch.layouts =
                    Stream.concat(batch.layouts.stream(), Stream.of(layout)).toList();
        }
    }

    /** Attaches a trace to the open batch. */
    public void trace(SessionTraces.OpenTrace trace) {
        InflightBatch batch = Objects.requireNonNull(open);
        if (batch.traces == null) {
            batch.traces = new ArrayList<>();
        }
        batch.traces.add(trace);
    }

    /** The number of writes in the open batch, which is also the position of the last one. */
    public int lastPosition() {
        return open == null ? 0 : open.batch.writes();
    }

    /**
     * Withdraws a write, so that it is neither sent nor answered.
     *
     * @param isGone whether its client has disconnected; if so, the write is not resent even if it may have been
     *     applied
     * @return true if it was certainly not applied; otherwise nothing changes, unless its client is gone
     */
    public boolean withdraw(ReplySink sink, boolean isGone) {
        if (open != null && open.withdraw(sink, isGone)) {
            return true;
        }
        for (InflightBatch batch : batches) {
            if (batch.withdraw(sink, isGone)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a read that is added now would join the batch with this sequence. */
    public boolean isOpen(long sequence, Args args) {
        return open != null && open.batch.sequence() == sequence && !open.isFullFor(CommandCodec.sizeOf(args));
    }

    private InflightBatch batchFor(int database, int size) {
        InflightBatch batch = open;
        boolean maySeparate = !isLeaderLocal && batches.size() < AwakeDatabases.BATCHES_MAX;
        if (batch != null && (batch.isFullFor(size) || (maySeparate && !batch.mayMixWith(database, awake)))) {
            flush();
            batch = null;
        }
        if (batch == null) {
            long nowNanos = context.nanos();
            awake.advanceTo(nowNanos);
            long deadlineNanos = nowNanos + context.requestTimeoutMillis() * 1_000_000;
            batch = new InflightBatch(new CommandBatch(origin, ++sequence), deadlineNanos, route.epoch());
            open = batch;
            if (!flushScheduled) {
                flushScheduled = true;
                loop.atIterationEnd(this::flushAtIterationEnd);
            }
        }
        return batch;
    }

    private void append(InflightBatch batch, BatchClient client, ReplySink sink, Spec spec, int size, long heapBytes) {
        batch.clients.add(client);
        // A message that is not delivered here before its reply would reach a later subscriber.
        batch.awaitsLocalApply |= client.awaitsLocalApply() || spec.has(Flag.COUNTS_SUBSCRIBERS);
        batch.sinks.add(sink);
        batch.commands.add(spec);
        batch.bytes += size;
        int database = batch.batch.items().getLast().database();
        batch.acquire(budget, database, heapBytes, timeBudgets.weight(database, spec));
    }

    private void flushAtIterationEnd() {
        flushScheduled = false;
        flush();
    }

    private void flush() {
        InflightBatch batch = open;
        if (batch == null) {
            return;
        }
        open = null;
        assert batches.isEmpty() || batches.getLast().batch.sequence() < batch.batch.sequence() : "out of order";
        batches.add(batch);
        earlyReads.sealed(batch.batch);
        if (!ticking) {
            ticking = true;
            loop.schedule(this::tick, TICK_MILLIS);
        }
        if (!isRecovering) {
            send(batch);
        }
    }

    private void send(InflightBatch batch) {
        assert !batch.inFlight && !batch.isAnswered : "a batch is sent although it needs no resend";
        long epoch = route.epoch();
        if (!batch.mayBeSentIn(epoch)) {
            fail();
            return;
        }
        String target = route.leader().orElse("");
        if (target.isEmpty()) {
            var _ = route.failed(target, "");
            fail();
            return;
        }
        if (!target.equals(inFlightTarget) && isAnyInFlight()) {
            // The batches in flight to another node may fail there, and nothing later may be applied until that is
            // known.
            fail();
            return;
        }
        inFlightTarget = target;
        isLeaderLocal = target.equals(context.self());
        if (!batch.withdrawn.isEmpty()) {
            batch.batch = batch.batch.without(batch.withdrawn);
        }
        batch.batch.attempt(attempt);
        batch.batch.epoch(epoch);
        batch.batch.timesAll(counters.timesAll());
        batch.batch.traced(batch.traces != null);
        batch.batch.ackedBelow(batches.getFirst().batch.sequence());
        batch.sentTo = target;
        batch.inFlight = true;
        int ticket = ++batch.ticket;
        BatchCallback callback = new BatchCallback(batch, ticket, target);
        if (isLeaderLocal) {
            batch.batch.accounts(accounts);
            route.submit(batch.batch, callback);
            // Wake clients only after submitting the batch, so that their attempts cannot overtake it and find nothing.
            batch.blockedKeys.forEach(name -> blockedClients.wakeEarly(route.name(), name));
        } else {
            peers.submit(target, route.name(), batch.batch, batch.reads, callback);
        }
    }

    /** Passes the leader's answer to the event loop. */
    private final class BatchCallback extends LeaderRequest implements Peers.ForwardCompletion {
        private final InflightBatch batch;
        private final int ticket;
        private final long sentNanos;
        private final Thread loopThread = Thread.currentThread();
        private List<ItemTime> times = List.of();
        private Optional<CommandBatch.Stages> stages = Optional.empty();
        private boolean needsQuorum;

        BatchCallback(InflightBatch batch, int ticket, String target) {
            super(target);
            this.batch = batch;
            this.ticket = ticket;
            this.sentNanos = batch.traces == null ? 0 : context.stopwatchNanos();
        }

        @Override
        public void staged(CommandBatch.Stages reported) {
            stages = Optional.of(reported);
        }

        @Override
        public String region() {
            return context.region();
        }

        @Override
        public boolean skipsLocalApply() {
            return !batch.awaitsLocalApply;
        }

        @Override
        public void needsQuorum() {
            needsQuorum = true;
        }

        private void recordTrips(long index) {
            if (batch.traces != null) {
                boolean isForwarded = !node().equals(context.self());
                Trace.Trip trip = new Trace.Trip(
                        route.name(), node(), isForwarded, sentNanos, context.stopwatchNanos(), index, stages);
                batch.traces.forEach(trace -> trace.record(trip));
            }
        }

        @Override
        public void timed(List<ItemTime> some) {
            times = some;
        }

        @Override
        public void charged(List<TimeAccounts.Debt> debts) {
            if (!node().equals(context.self())) {
                debts.forEach(debt -> timeBudgets.adopt(debt, route.localReplica()));
            }
        }

        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
            Runnable delivery = () -> {
                if (batch.ticket == ticket) {
                    batch.recordTimes(times, replies, context.commands());
                    recordTrips(index);
                    batch.needsQuorum = node().equals(context.self()) ? mayHaveQuorum() : needsQuorum;
                }
                onAnswer(batch, ticket, replies, incarnation, index, isDuplicate);
            };
            // Another node's answer arrives on a thread that must not block.
            if (node().equals(context.self()) && !Thread.currentThread().equals(loopThread)) {
                handover.pass(replies, delivery);
            } else {
                loop.run(delivery);
            }
        }

        @Override
        public void failed(CommandBatch.Outcome outcome, String reason) {
            loop.run(() -> ProposalBuffer.this.failed(batch, ticket, outcome, reason, this));
        }
    }

    /** Whether the local replica, which has just applied a batch as the leader, cannot rule out a quorum here. */
    private boolean mayHaveQuorum() {
        Replica own = route.localReplica();
        return own == null
                ? route.readsByQuorumIn(context.region(), context.topology())
                : own.visibility().hasQuorum(context.region());
    }

    /**
     * Handles the answer to a batch, which is never resent after that. A write that another node applied may first have
     * to wait for the local replica; see {@link BatchClient#awaitsLocalApply}.
     */
    private void onAnswer(
            InflightBatch batch, int ticket, Reply[] given, long incarnation, long index, boolean isDuplicate) {
        if (batch.ticket != ticket) {
            return;
        }
        assert batch.inFlight && !batch.isAnswered : "an answer to a batch that is not in flight";
        // Ignore a duplicate of this answer.
        batch.ticket++;
        batch.inFlight = false;
        batch.isAnswered = true;
        earlyReads.answered(batch.batch, incarnation, index);
        batch.addDatabasesTo(awake);
        if (batches.peekFirst() != batch) {
            // Record this even while the answer waits for the local replica, because earlier reads may be rerun
            // meanwhile.
            lateReads.mayBeApplied(batch.batch, batch.clients);
        }
        // Check now: batches that are answered while this one waits for the local replica were applied later.
        Reply[] replies = lateReads.check(batch.batch, batch.clients, given, isDuplicate);
        if (batch.sentTo.equals(context.self())
                || batch.batch.writes() == 0
                || !(batch.awaitsLocalApply || batch.needsQuorum)
                || route.isVisibleLocally(
                        batch.batch.epoch(),
                        incarnation,
                        index,
                        context.localWaitMillis(),
                        () -> loop.run(() -> awaitRegion(batch, replies, incarnation, index)))) {
            awaitRegion(batch, replies, incarnation, index);
        } else {
            // A resend may have been waiting for this batch to return.
            resendIfDrained();
        }
    }

    /** Answers a batch once every read at the level {@code region} in this region sees its writes. */
    private void awaitRegion(InflightBatch batch, Reply[] replies, long incarnation, long index) {
        if (batch.batch.writes() == 0 || (!batch.needsQuorum && batch.layouts.isEmpty())) {
            applied(batch, replies, incarnation, index);
            return;
        }
        Layout.Fence entry =
                batch.needsQuorum ? new Layout.Fence(route.name(), incarnation, index, batch.batch.epoch()) : null;
        regionWait.await(route, entry, batch.layouts, batch.deadlineNanos, isVisible -> {
            if (isVisible) {
                applied(batch, replies, incarnation, index);
            } else {
                failBatch(batch, RouterErrors.notVisible(route.name(), context.region()), RouterErrors.READ_ABORTED);
                resendIfDrained();
            }
        });
        // A resend may have been waiting for this batch to return.
        resendIfDrained();
    }

    private void applied(InflightBatch batch, Reply[] replies, long incarnation, long index) {
        assert replies.length == batch.sinks.size() : "each command has one reply";
        isDiskFull &= batch.batch.addsNothing();
        // Check this first, because remove() drops the batch from earlyReads.
        boolean isEarly = earlyReads.isEarly(batch.batch, incarnation, index);
        remove(batch);
        for (int i = batch.withdrawn.nextClearBit(0); i < replies.length; i = batch.withdrawn.nextClearBit(i + 1)) {
            BatchClient client = batch.clients.get(i);
            // A read-only batch is answered from the memory of a node that may have lost the leadership without knowing
            // it.
            boolean isBehind = batch.batch.writes() == 0 && client.hasSeenBeyond(route, incarnation, index);
            Reply reply = isEarly || isBehind ? RouterErrors.READ_ABORTED : replies[i];
            if (batch.hasRead(i, reply)) {
                client.recordPiggybackedRead(reply, route, batch.sentTo, index, batch.batch.writes() > 0);
            }
            client.acknowledged(route, batch.sentTo, incarnation, index, batch.isRead(i));
            client.answer(batch.commands.get(i), reply, batch.sinks.get(i));
        }
        resendIfDrained();
    }

    private void failed(
            InflightBatch batch, int ticket, CommandBatch.Outcome outcome, String reason, LeaderRequest request) {
        if (batch.ticket != ticket) {
            return;
        }
        batch.ticket++;
        batch.inFlight = false;
        if (outcome == CommandBatch.Outcome.TAKES_NO_WRITES && !batch.maybeApplied) {
            isDiskFull = true;
            // The other batches of this attempt fail too. Commands sent in response to this error wait for the next
            // attempt.
            fail();
            Reply.Failure failure = RouterErrors.takesNoWrites(route.name(), reason);
            failBatch(batch, failure, failure);
            resendIfDrained();
            return;
        }
        if (outcome == CommandBatch.Outcome.UNKNOWN) {
            mayBeApplied(batch);
        }
        batch.reason = reason;
        if (request.reportFailure(route)) {
            isRecovering = true;
            resendIfDrained();
        } else {
            fail();
        }
    }

    private void fail() {
        isRecovering = true;
        if (!retryScheduled) {
            retryScheduled = true;
            loop.schedule(
                    () -> {
                        retryScheduled = false;
                        resendIfDrained();
                    },
                    RETRY_MILLIS);
        }
    }

    /** Resends the batches that are in flight to a former leader, which will not answer in time. */
    void leaderChanged() {
        String leader = route.leader().orElse("");
        if (leader.isEmpty()) {
            return;
        }
        // Go backwards: the connection may open meanwhile, and no batch may be sent without those before it.
        for (InflightBatch batch : batches.reversed()) {
            if (!batch.sentTo.equals(leader)) {
                cancelUnsent(batch);
            }
        }
        for (InflightBatch batch : batches) {
            if (batch.inFlight && !batch.sentTo.equals(leader)) {
                batch.ticket++;
                batch.inFlight = false;
                mayBeApplied(batch);
                isRecovering = true;
            }
        }
        resendIfDrained();
    }

    /** Cancels the sending of a batch that has not left this node yet. */
    private void cancelUnsent(InflightBatch batch) {
        if (batch.inFlight
                && !batch.sentTo.equals(context.self())
                && peers.cancelUnsent(batch.sentTo, route.name(), batch.batch)) {
            batch.ticket++;
            batch.inFlight = false;
            batch.reason = batch.sentTo + " cannot be reached";
            isRecovering = true;
        }
    }

    private void mayBeApplied(InflightBatch batch) {
        batch.maybeApplied = true;
        lateReads.mayBeApplied(batch.batch, batch.clients);
    }

    private void resendIfDrained() {
        if (!isRecovering || isAnyInFlight()) {
            return;
        }
        long now = context.nanos();
        expireOverdue(now);
        expireFailedOver();
        isRecovering = false;
        attempt++;
        for (InflightBatch batch : List.copyOf(batches)) {
            if (isRecovering) {
                return;
            }
            if (!batch.isAnswered) {
                batch.answerDueNanos = now + ANSWER_NANOS;
                send(batch);
            }
        }
    }

    private boolean isAnyInFlight() {
        for (InflightBatch batch : batches) {
            if (batch.inFlight) {
                return true;
            }
        }
        return false;
    }

    private void tick() {
        expireOverdue(context.nanos());
        ticking = !batches.isEmpty();
        if (ticking) {
            loop.schedule(this::tick, TICK_MILLIS);
        }
        resendIfDrained();
    }

    /**
     * Fails overdue batches, in order. A batch that was certainly not applied so far and was only just resent gets time
     * for its answer, because a rejection spares its clients an UNKNOWN.
     */
    private void expireOverdue(long now) {
        for (InflightBatch batch : List.copyOf(batches)) {
            if (now - batch.deadlineNanos >= 0 && !batch.isAnswered) {
                cancelUnsent(batch);
                if (batch.inFlight && !batch.maybeApplied && now - batch.answerDueNanos < 0) {
                    return;
                }
                expire(batch);
            }
        }
    }

    /** Fails the batches that may not be sent in the group's current epoch. None may be in flight. */
    private void expireFailedOver() {
        for (InflightBatch batch : List.copyOf(batches)) {
            if (!batch.isAnswered && !batch.mayBeSentIn(route.epoch())) {
                batch.reason = "the group has failed over";
                expire(batch);
            }
        }
    }

    private void expire(InflightBatch batch) {
        batch.ticket++;
        boolean unknown = batch.maybeApplied || batch.inFlight;
        if (batch.inFlight) {
            // Later batches may be stuck on the same connection. They are resent, and this one is not.
            isRecovering = true;
        }
        Reply.Failure noLeader = RouterErrors.noLeader(route.view(), batch.reason);
        failBatch(batch, unknown ? RouterErrors.unknown(route.name()) : noLeader, noLeader);
    }

    /** Fails a batch, with one error for its writes and another for its reads. */
    private void failBatch(InflightBatch batch, Reply.Failure writeError, Reply.Failure readError) {
        remove(batch);
        int size = batch.sinks.size();
        for (int i = batch.withdrawn.nextClearBit(0); i < size; i = batch.withdrawn.nextClearBit(i + 1)) {
            boolean isRead = batch.isRead(i);
            BatchClient client = batch.clients.get(i);
            client.abandoned(isRead);
            client.answer(batch.commands.get(i), isRead ? readError : writeError, batch.sinks.get(i));
        }
    }

    private void remove(InflightBatch batch) {
        // This is almost always the first batch, because replies arrive in log order.
        if (batches.peekFirst() == batch) {
            batches.removeFirst();
        } else {
            boolean wasUnanswered = batches.remove(batch);
            assert wasUnanswered : "a batch is answered twice";
        }
        earlyReads.forget(batch.batch);
        lateReads.answered(
                batches.isEmpty() ? sequence : batches.getFirst().batch.sequence() - 1);
        batch.release(budget);
    }
}
