// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.router.blocking.BlockingCommands;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.pubsub.Subscriptions;
import io.meridian.router.quota.ClientQuota;
import io.meridian.router.route.Routing;
import io.meridian.router.script.ScriptCalls;
import io.meridian.router.session.CommandRecorder;
import io.meridian.router.session.FanOut;
import io.meridian.router.session.Login;
import io.meridian.router.session.NewPasswords;
import io.meridian.router.session.PartitionReads;
import io.meridian.router.session.PipelineOrder;
import io.meridian.router.session.Reads;
import io.meridian.router.session.SessionParts;
import io.meridian.router.session.SignatureClaims;
import io.meridian.router.session.Transactions;
import io.meridian.router.session.WakeWait;
import io.meridian.router.session.Writes;
import io.meridian.router.stats.Counters;
import io.meridian.router.tracking.TrackedKeys;
import java.util.Optional;

/** Decides whether each of a session's commands may run now, and which part runs it. Confined to the event loop. */
final class Dispatcher {
    /** The retry delay for a command that arrived before this node had loaded the users. */
    private static final long USERS_RETRY_MILLIS = 50;

    /** The retry delay for a login whose database this node is still looking up. */
    private static final long LOOKUP_RETRY_MILLIS = 10;

    private final NodeContext context;
    private final Loop loop;
    private final SessionParts parts;
    private final ScriptCalls scripts;
    private final Counters counters;
    private final ClientPauses pauses;
    private final WakeWait wake;
    private final Backpressure backpressure;
    private final ClientState clientState;
    private final CommandRecorder recorder;
    private final Subscriptions subscriptions;
    private final TrackedKeys tracking;
    private final Login login;
    private final NewPasswords passwords;
    private final ClientQuota quota;
    private final PipelineOrder order;
    private final Routing routing;
    private final Reads reads;
    private final PartitionReads partitions;
    private final Writes writes;
    private final BlockingCommands blocked;
    private final LocalCommands localCommands;
    private final Transactions transactions;
    private final SignatureClaims signatures;
    // Whether the last offered command was postponed by CLIENT PAUSE, a quota, a move or a sleeping database.
    private boolean isPostponed;
    // Whether CLIENT PAUSE holds the last offered command. As in Redis, the client then counts as blocked.
    private boolean isPaused;
    // Whether the last accepted command may write.
    private boolean writing;
    private long iteration = -1;

    /** The parts that may reject or postpone a command. */
    record Gates(Login login, NewPasswords passwords, PipelineOrder order, ClientPauses pauses, WakeWait wake) {}

    /** The parts that run commands. */
    record Runners(
            Reads reads,
            Writes writes,
            BlockingCommands blocked,
            LocalCommands localCommands,
            Transactions transactions) {}

    Dispatcher(SessionParts parts, Gates gates, Runners runners) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.backpressure = parts.client().backpressure();
        this.clientState = parts.client().clientState();
        this.parts = parts;
        this.recorder = parts.recorder();
        this.subscriptions = parts.subscriptions();
        this.tracking = parts.tracking();
        this.scripts = parts.scripts();
        this.quota = parts.quota();
        this.routing = parts.routing();
        this.counters = recorder.counters();
        this.login = gates.login();
        this.passwords = gates.passwords();
        this.order = gates.order();
        this.pauses = gates.pauses();
        this.wake = gates.wake();
        this.reads = runners.reads();
        this.partitions = new PartitionReads(parts, login, order, reads);
        this.writes = runners.writes();
        this.blocked = runners.blocked();
        this.localCommands = runners.localCommands();
        this.transactions = runners.transactions();
        this.signatures = new SignatureClaims(parts, order, writes, transactions);
    }

    SignatureClaims signatures() {
        return signatures;
    }

    /** See {@link RouterSession#execute}. */
    boolean offer(Args line, ReplySink replySink) {
        if (order.isSuspended() || blocked.isBlocked()) {
            return backpressure.apply();
        }
        if (iteration != loop.iteration()) {
            iteration = loop.iteration();
            clientState.touch();
        }
        writing = false;
        isPostponed = false;
        paused(false);
        ReplySink errorSink = replySink;
        boolean isAllowed = false;
        try {
            Command command = context.commands().require(line);
            if (login.mustWaitForUsers(command)) {
                loop.schedule(backpressure::releaseIfAllAnswered, USERS_RETRY_MILLIS);
                return backpressure.apply();
            }
            ReplySink sink = recorder.measured(command.spec(), line, replySink);
            clientState.ran(command.spec().name());
            login.check(command, line);
            Args args = login.prepared(command, line);
            subscriptions.check(command.spec());
            isAllowed = true;
            if (!passwords.tryAttachKeys(command.spec(), line, args)) {
                return backpressure.apply();
            }
            if (pauses.isAny() && mustPause(command, args)) {
                paused(true);
                return postpone();
            }
            if (quota.mustWait(command.spec(), line)) {
                return postpone();
            }
            if (transactions.isOpen() && !command.spec().has(Flag.RUNS_IN_MULTI)) {
                return queue(command, args, sink);
            }
            parts.consistency().requireHistoryFor(command);
            if (scripts.mustWait(command.spec(), line)) {
                return backpressure.apply();
            }
            sink = recorder.observed(command.spec(), line, sink);
            errorSink = sink;
            Routing.Decision decision =
                    routing.isPlain() ? Routing.Decision.ONE : routing.decide(command, args, transactions);
            if (decision == Routing.Decision.HELD || decision == Routing.Decision.LATER) {
                return decision == Routing.Decision.HELD ? postpone() : backpressure.apply();
            }
            if (signatures.mustWait(command, decision)) {
                return backpressure.apply();
            }
            if (wake.mustWait(command)) {
                return postpone();
            }
            if (tracking.tracksReads()) {
                trackKeysOf(command, args);
            }
            if (decision == Routing.Decision.SEVERAL) {
                return fanOut(new FanOut(parts, order, reads, writes, command, args.retained(), sink));
            }
            if (command.spec().has(Flag.BLOCKING)) {
                Args kept = args.retained();
                Optional<Blocking> blocking = command.parseBlocking(kept);
                if (blocking.isPresent()) {
                    return block(command, kept, blocking.get(), sink);
                }
            }
            return run(command, args, scripts.wrap(command.spec(), args, sink));
        } catch (CommandException refused) {
            if (refused.reply().equals(RouterErrors.LOOKUP_PENDING)
                    && !transactions.isOpen()
                    && hasFlag(line, Flag.NO_AUTH)
                    && login.mayWaitForLookup()) {
                loop.schedule(backpressure::releaseIfAllAnswered, LOOKUP_RETRY_MILLIS);
                return backpressure.apply();
            }
            // Redis also rejects a forbidden WATCH. But without a leader, this node may not know the users yet.
            if ((isAllowed || RouterErrors.isUnavailable(refused.reply())) && hasFlag(line, Flag.WATCHES)) {
                transactions.watchRefused();
            }
            refuse(line, refused.reply(), errorSink);
            return true;
        }
    }

    /** Starts to track the keys of a command that is about to run, or of the reads queued for an EXEC. */
    private void trackKeysOf(Command command, Args args) {
        if (Transactions.isExec(command)) {
            transactions.forEachRead(tracking::beforeRead);
        } else {
            tracking.beforeRead(command, args, clientState.selected());
        }
    }

    private boolean hasFlag(Args line, Flag flag) {
        return context.commands()
                .find(line)
                .filter(command -> command.spec().has(flag))
                .isPresent();
    }

    private boolean fanOut(FanOut fanOut) {
        boolean isAccepted = fanOut.start();
        if (isAccepted) {
            writing = fanOut.isWrite();
            trackingCommandDone();
        }
        return isAccepted;
    }

    private boolean block(Command command, Args args, Blocking blocking, ReplySink sink) {
        if (order.unanswered() > 0) {
            return backpressure.apply();
        }
        blocked.accept(command, args, blocking, sink);
        writing = command instanceof Command.Write;
        trackingCommandDone();
        return true;
    }

    /**
     * Passes a command to the part that runs it; returns false if it must wait for earlier commands or for buffer
     * space.
     */
    private boolean run(Command command, Args args, ReplySink sink) {
        PipelineOrder.Start start = order.startOf(command, args);
        boolean mayNamePartition = PartitionReads.mayNamePartition(command, args);
        if (start == PipelineOrder.Start.LATER || (mayNamePartition && order.unanswered() > 0)) {
            return backpressure.apply();
        }
        boolean isAccepted =
                switch (command) {
                    case Command.Local local -> {
                        boolean isRun = localCommands.accept(local, args, sink);
                        // EXEC starts only after all earlier commands are answered, so a write in flight is its own.
                        writing = Transactions.isExec(local) && order.isWriting();
                        yield isRun;
                    }
                    case Command.Read read
                    when mayNamePartition ->
                        partitions.accept(
                                        read,
                                        args,
                                        routing.current(),
                                        parts.consistency().level(),
                                        sink)
                                || backpressure.apply();
                    case Command.Read read
                    when start == PipelineOrder.Start.WITH_THE_WRITE -> writes.piggyback(read, args, sink);
                    case Command.Read read -> reads.accept(read, args, routing.current(), sink) || backpressure.apply();
                    case Command.Write write -> {
                        writing = writes.accept(write, args, sink);
                        yield writing;
                    }
                };
        if (isAccepted) {
            if (!(command instanceof Command.Local)) {
                recorder.recordCommand(command, args, clientState.selected());
            }
            trackingCommandDone();
        }
        return isAccepted;
    }

    private void refuse(Args line, Reply.Failure refusal, ReplySink sink) {
        Optional<Command> command = context.commands().find(line);
        if (command.filter(Transactions::isExec).isPresent()) {
            // multi.c, execCommandAbort: a rejected EXEC ends the transaction.
            transactions.reset();
        } else {
            transactions.abort();
        }
        transactions.publishSize();
        trackingCommandDone();
        counters.refused(command, refusal);
        sink.reply(refusal);
    }

    /** Whether CLIENT PAUSE is in effect for this command in the session's database. */
    private boolean mustPause(Command command, Args args) {

        if (!login.isAuthenticated() || !pauses.holds(login.databaseId(), true)) {
            return false;
        }
        if (pauses.holds(login.databaseId(), false)) {
            return true;
        }
        return Transactions.isExec(command)
                ? transactions.hasAny((queued, words) -> PausedWrites.includes(parts, queued, words))
                : PausedWrites.includes(parts, command, args);
    }

    private void paused(boolean isOn) {
        if (isOn != isPaused) {
            isPaused = isOn;
            clientState.blocked(isOn);
            counters.blocked(isOn);
        }
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Called when the connection is closed. */
    void close() {
        paused(false);
    }

    private void trackingCommandDone() {
        if (tracking.tracksReads() && !transactions.isOpen()) {
            tracking.commandAccepted();
        }
    }

    private boolean queue(Command command, Args args, ReplySink sink) {
        if (command.spec().has(Flag.NO_MULTI)) {
            throw new CommandException(RouterErrors.NOT_IN_MULTI);
        }
        // As in Redis, only an arity error aborts the transaction. EXEC reports other errors at the command's position.
        Args kept = args.retained();
        context.checkSizes(command.spec(), kept);
        transactions.add(command, kept, clientState.selected());
        transactions.publishSize();
        sink.reply(Reply.QUEUED);
        return true;
    }

    private boolean postpone() {
        isPostponed = true;
        return backpressure.apply();
    }

    boolean isPostponed() {
        return isPostponed;
    }

    /** See {@link RouterSession#acceptedWrite}. */
    boolean acceptedWrite() {
        return writing;
    }
}
