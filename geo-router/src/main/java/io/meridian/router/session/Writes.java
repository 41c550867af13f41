// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.index.IndexHost;
import io.meridian.engine.placement.Layout;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.consistency.LastRead;
import io.meridian.router.consistency.MinIndexes;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.propose.BatchClient;
import io.meridian.router.propose.BufferBudget;
import io.meridian.router.propose.ProposalBuffer;
import io.meridian.router.propose.ProposalBuffers;
import io.meridian.router.pubsub.PubSub;
import io.meridian.router.route.AppliedWait;
import io.meridian.router.route.FailoverSafety;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import io.meridian.router.route.Routing;
import io.meridian.router.route.UserCopies;
import io.meridian.router.stats.SessionTraces;
import io.meridian.router.tracking.TrackedKeys;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds a session's writes and piggybacked reads to its group's proposal buffer. Confined to the event loop. */
public final class Writes implements BatchClient {
    private static final Logger LOG = LoggerFactory.getLogger(Writes.class);

    private final NodeContext context;
    private final Loop loop;
    private final ProposalBuffers buffers;
    private final TimeBudgets timeBudgets;
    private final IndexHost indexes;
    private final PubSub pubSub;
    private final Connection connection;
    private final ClientState clientState;
    private final Login login;
    private final Routing routing;
    private final ReadConsistency consistency;
    private final CommandRecorder recorder;
    private final Backpressure backpressure;
    private final PipelineOrder order;
    private final TrackedKeys tracking;
    private final SessionWaits waits;
    private final InternalReader reader;
    private final ObjLongConsumer<GroupRoute> onAcknowledged;
    // The entry of the last acknowledged write. The session's minimum index may be higher, or forged.
    private long writtenIncarnation;
    private long writtenIndex;

    /** The last argument receives the group and the index of each acknowledged write. */
    public Writes(
            SessionParts parts,
            Login login,
            PipelineOrder order,
            GroupAccess groups,
            PubSub pubSub,
            ObjLongConsumer<GroupRoute> onAcknowledged) {
        this.onAcknowledged = onAcknowledged;
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.connection = parts.client().connection();
        this.clientState = parts.client().clientState();
        this.backpressure = parts.client().backpressure();
        this.routing = parts.routing();
        this.consistency = parts.consistency();
        this.recorder = parts.recorder();
        this.tracking = parts.tracking();
        this.waits = parts.waits();
        this.login = login;
        this.order = order;
        this.buffers = groups.proposalBuffers();
        this.timeBudgets = groups.longReads().budgets();
        this.indexes = groups.longReads().indexes();
        this.reader = groups.reader();
        this.pubSub = pubSub;
    }

    /** Whether the proposal buffer has space. If not, the session is resumed when it has. */
    public boolean hasCapacity(Spec command) {
        int database = login.databaseId();
        BufferBudget budget = proposalBuffer().budget();
        return budget.admits(
                backpressure, database, budget.isWindowFull(database) && timeBudgets.weight(database, command) > 0);
    }

    /** Whether an index of the database must catch up first, so that its queries do not time out. */
    public boolean mustWaitForIndex() {
        return indexes.isBehind(login.databaseId());
    }

    /** Accepts a write; returns false if there is no buffer space for it. */
    public boolean accept(Command.Write write, Args args, ReplySink sink) {
        if (!hasCapacity(write.spec())) {
            return false;
        }
        Command.Action action = routing.current().parse(write.parser(), args);
        context.checkSizes(write.spec(), args);
        ReplySink wrapped = pubSub.beforeWrite(write.spec(), login.databaseId(), args, sink);
        if (action instanceof Command.Revocation) {
            wrapped = confirming(
                    suspending(wrapped), write.spec().has(Flag.NEEDS_CONFIGURED_USERS), (_, unsafe) -> unsafe);
        }
        wrote(proposalBuffer()
                .write(this, wrapped, login.databaseId(), clientState.selected(), write.spec(), args, true));
        return true;
    }

    /**
     * Holds the reply to the revocation that is about to be sent, see {@link RevocationWait}. The pipeline
     * must be suspended.
     *
     * @param unconfirmed builds the reply if that is not confirmed in time, from the group's reply and the error
     */
    ReplySink confirming(ReplySink sink, boolean changesUsers, BiFunction<Reply, Reply.Failure, Reply> unconfirmed) {
        GroupRoute route = routing.current();
        long epoch = route.epoch();
        Layout layout = routing.layout().layout();
        int database = login.databaseId();
        return reply -> {
            if (reply instanceof Reply.Failure || reply.equals(Reply.NIL_ARRAY)) {
                sink.reply(reply);
                return;
            }
            Layout.Fence entry = new Layout.Fence(route.name(), writtenIncarnation, writtenIndex, epoch);
            long leftMillis = waits.effectiveTimeoutMillis(context.requestTimeoutMillis());
            long waitMillis = Math.min(FailoverSafety.WAIT_MAX.toMillis(), leftMillis);
            order.deferred();
            CompletableFuture<Optional<String>> copies = changesUsers
                    ? UserCopies.start(reader, database, route, writtenIndex)
                    : CompletableFuture.completedFuture(Optional.empty());
            CompletableFuture<Void> neighbours = changesUsers
                    ? reader.catchUp().inRegion(entry, database, leftMillis)
                    : CompletableFuture.completedFuture(null);
            new RevocationWait(loop, waits, FailoverSafety.of(reader, entry, layout), copies, neighbours, unsafe -> {
                        order.deferredEnded();
                        sink.reply(unsafe.map(error -> unconfirmed.apply(reply, error))
                                .orElse(reply));
                        backpressure.releaseIfAllAnswered();
                    })
                    .start(order.isClosed() ? 0 : waitMillis);
        };
    }

    /** Suspends the pipeline until this node has applied the write's changes to the users. */
    private ReplySink suspending(ReplySink sink) {
        order.suspend();
        return reply -> {
            awaitRights(() -> {});
            sink.reply(reply);
            backpressure.releaseIfAllAnswered();
        };
    }

    /**
     * Ends the suspension from {@link PipelineOrder#suspend} after a command that may have changed permissions was
     * answered. The pipeline resumes when the local replica has applied the command, or after the request timeout.
     *
     * @param then always runs, before the next command is accepted
     */
    void awaitRights(Runnable then) {
        if (order.isClosed()) {
            then.run();
            return;
        }
        int database = login.databaseId();
        long minIndex = consistency.minIndexes().forAnyReplica(routing.current());
        if (routing.current().hasApplied(minIndex)) {
            renewRights(database);
            then.run();
            return;
        }
        CompletableFuture<Void> applied = new CompletableFuture<>();
        Runnable end = () -> applied.complete(null);
        AppliedWait wait =
                new AppliedWait(loop, routing.current(), minIndex, context.requestTimeoutMillis(), end).orElse(end);
        // The follow-up action must run even if the client disconnects, because the command has taken effect.
        SessionWaits.Wait waiting = () -> {
            wait.cancel();
            then.run();
        };
        waits.add(waiting);
        var _ = applied.thenRun(() -> {
            waits.remove(waiting);
            renewRights(database);
            then.run();
            backpressure.releaseIfAllAnswered();
        });
    }

    private void renewRights(int database) {
        login.reloadUsers(database);
        order.resume();
    }

    /**
     * Sends an attempt of a blocked command, which was validated earlier. It wakes no other client early, because
     * clients that wait for each other's keys (BLMOVE) would wake each other forever.
     */
    public void send(Spec command, Args line, ReplySink sink) {
        wrote(proposalBuffer().write(this, sink, login.databaseId(), clientState.selected(), command, line, false));
    }

    /**
     * Sends a transaction.
     *
     * @param bytes its size in a log entry
     * @param heapBytes the estimated memory held until it is answered
     */
    void send(Transaction transaction, Multi queued, int bytes, long heapBytes, ReplySink sink) {
        pubSub.reports().flush();
        wrote(proposalBuffer()
                .transaction(
                        this,
                        sink,
                        login.databaseId(),
                        context.exec(),
                        transaction,
                        queued.addsNothing(),
                        queued.hasReads(),
                        bytes,
                        heapBytes));
    }

    private void wrote(long sequence) {
        order.wrote(sequence);
        if (!routing.layout().areFencesVisible()) {
            proposalBuffer().awaitFences(routing.layout());
        }
        trace();
        if (tracking.tracksWrites()) {
            tracking.wrote(sequence, proposalBuffer().lastPosition());
        }
    }

    /**
     * Piggybacks a read on the preceding write, so that it sees that write without an entry of its own. Returns false
     * if there is no buffer space.
     */
    public boolean piggyback(Command.Read read, Args args, ReplySink sink) {
        if (!hasCapacity(read.spec())) {
            return false;
        }
        Args kept = args.retained();
        Command.Query checked = CallerCheck.around(
                routing.current().parse(read.parser(), kept), login.caller(), context.commands(), kept);
        Command.Query query = TokenCheck.around(checked, login.databaseId(), login.tokenGeneration());
        order.piggybackedRead();
        proposalBuffer().read(this, sink, login.databaseId(), clientState.selected(), read.spec(), query, kept);
        trace();
        return true;
    }

    /** Attaches the trace of the command that was just buffered, if it has one, to its batch. */
    private void trace() {
        SessionTraces.OpenTrace trace = recorder.trace();
        if (trace != null) {
            proposalBuffer().trace(trace);
        }
    }

    /** Withdraws a write, see {@link ProposalBuffer#withdraw}. */
    public boolean withdraw(ReplySink sink, boolean isGone) {
        boolean isWithdrawn = proposalBuffer().withdraw(sink, isGone);
        if (isWithdrawn) {
            order.acknowledged(false);
        }
        return isWithdrawn;
    }

    @Override
    public @Nullable Provenance provenance() {
        return login.provenance();
    }

    @Override
    public void acknowledged(GroupRoute from, String node, long incarnation, long index, boolean isRead) {
        if (!isRead) {
            writtenIncarnation = incarnation;
            writtenIndex = index;
            consistency.wrote(from, node);
            onAcknowledged.accept(from, index);
        }
        order.acknowledged(isRead);
        consistency.minIndexes().raise(from, incarnation, index);
        backpressure.releaseIfAllAnswered();
    }

    @Override
    public void abandoned(boolean isRead) {
        order.acknowledged(isRead);
        backpressure.releaseIfAllAnswered();
    }

    @Override
    public boolean awaitsLocalApply() {
        // A client's cache is read without a read index too, so the invalidation must not trail the reply.
        return !consistency.level().isRegion() || tracking.isOn();
    }

    @Override
    public boolean hasSeenBeyond(GroupRoute route, long incarnation, long index) {
        MinIndexes minIndexes = consistency.minIndexes();
        return !consistency.level().isEventual()
                && minIndexes.incarnation(route) == incarnation
                && index < minIndexes.index(route);
    }

    @Override
    public void recordPiggybackedRead(Reply reply, GroupRoute with, String node, long index, boolean inEntry) {
        consistency
                .lastRead()
                .served(
                        reply,
                        with.regionOf(node, context.topology()),
                        node,
                        consistency.level(),
                        with,
                        index,
                        inEntry ? 0 : LastRead.UNKNOWN);
    }

    @Override
    public void recordTime(Spec command, long nanos, boolean isSample, Supplier<Args> line) {
        recorder.recordTime(command, nanos, isSample, line);
        if (!isSample && login.isAuthenticated()) {
            timeBudgets.ran(login.databaseId(), command, nanos);
        }
    }

    @Override
    public void answer(Spec command, Reply reply, ReplySink sink) {
        if (clientState.isAuthenticated()) {
            timeBudgets.answered(clientState.databaseId(), command);
        }
        // Only errors are counted, and most replies are not errors.
        if (reply instanceof Reply.Failure) {
            recorder.answered(command, reply, sink);
        }
        try {
            sink.reply(reply);
        } catch (RuntimeException | Error failed) {
            LOG.error("disconnecting a client: its reply could not be delivered", failed);
            connection.kill();
        }
    }

    private ProposalBuffer proposalBuffer() {
        return buffers.of(routing.current());
    }
}
