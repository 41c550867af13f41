// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.blocking;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Spec;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.local.BlockingBudget;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Routing;
import io.meridian.router.session.CommandRecorder;
import io.meridian.router.session.GroupAccess;
import io.meridian.router.session.Login;
import io.meridian.router.session.PartitionReads;
import io.meridian.router.session.PipelineOrder;
import io.meridian.router.session.Reads;
import io.meridian.router.session.SessionParts;
import io.meridian.router.session.Writes;
import io.meridian.router.stats.Counters;
import io.meridian.router.tracking.TrackedKeys;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a session's blocking commands, such as BLPOP and XREAD. Only one is active at a time, and no later command is
 * processed until it is answered. Confined to the event loop.
 */
public final class BlockingCommands {
    private static final Reply UNBLOCKED = new Reply.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK");

    private final SessionParts parts;
    private final NodeContext context;
    private final Loop loop;
    private final Routing routing;
    private final ReadConsistency consistency;
    private final CommandRecorder recorder;
    private final Counters counters;
    private final Writes writes;
    private final GroupAccess groups;
    private final BlockingBudget budget;
    private final BooleanSupplier isKilled;
    private final ClientState clientState;
    private final Connection connection;
    private final Login login;
    private final PipelineOrder order;
    private final Reads reads;
    private final PartitionReads partitions;
    private final TrackedKeys tracking;
    private final SessionWaits waits;
    // The currently blocked command. Other clients' threads read it too.
    private volatile @Nullable BlockedCommand current;
    // The database whose budget the current command holds.
    private int database;
    private boolean hasClientClosed;
    // Removes the current command from the INFO counters.
    private Runnable uncount = () -> {};

    public BlockingCommands(
            SessionParts parts,
            Login login,
            PipelineOrder order,
            Reads reads,
            Writes writes,
            GroupAccess groups,
            BlockingBudget budget,
            BooleanSupplier isKilled) {
        this.parts = parts;
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.clientState = parts.client().clientState();
        this.connection = parts.client().connection();
        this.routing = parts.routing();
        this.consistency = parts.consistency();
        this.recorder = parts.recorder();
        this.counters = parts.recorder().counters();
        this.tracking = parts.tracking();
        this.waits = parts.waits();
        this.login = login;
        this.order = order;
        this.reads = reads;
        this.partitions = new PartitionReads(parts, login, order, reads);
        this.writes = writes;
        this.groups = groups;
        this.budget = budget;
        this.isKilled = isKilled;
    }

    public boolean isBlocked() {
        return current != null;
    }

    /** Accepts a blocking command and starts it. All earlier commands must have been answered. */
    public void accept(Command command, Args args, Blocking blocking, ReplySink sink) {
        BlockedCommand started = create(command, args, blocking, sink);
        context.checkSizes(command.spec(), args);

        database = clientState.databaseId();
        if (!budget.add(database, blocking)) {
            throw new CommandException("ERR too many blocked commands: the limit " + budget.limitOf(database));
        }
        recorder.recordCommand(command, args, clientState.selected());
        order.deferred();
        current = started;
        clientState.blocked(true);
        counters.blocked(true);
        uncount = counters.blockedKeys().add(clientState.databaseId(), clientState.selected(), command, blocking);
        waits.add(started);
        if (hasClientClosed) {
            started.startWithoutWaiting();
        } else {
            started.start(waits.effectiveTimeoutMillis(blocking.timeoutMillis()));
        }
    }

    private BlockedCommand create(Command command, Args args, Blocking blocking, ReplySink sink) {
        return switch (command) {
            case Command.Write write -> {
                var _ = routing.current().parse(write.parser(), args);
                yield new BlockedWrite(this, parts, groups, writes, write, blocking, sink);
            }
            case Command.Read read -> {
                var _ = routing.current().parse(read.parser(), args);
                yield new BlockedRead(this, parts, read, tracking.isCacheable(read), blocking, sink);
            }
            case Command.Local local ->
                throw new IllegalStateException(local.spec().name());
        };
    }

    /** Attempts a command that may pop an element. */
    void attempt(Command.Write command, Args line, ReplySink sink) {
        if (!isKilled.getAsBoolean() && !isRefused(command.spec(), line, sink)) {
            writes.send(command.spec(), line, sink);
        }
    }

    /**
     * Attempts a read-only command; returns false if there is no buffer space for it now.
     *
     * @param isTracked whether the client may cache the reply (CLIENT TRACKING)
     */
    boolean attempt(Command.Read command, boolean isTracked, Args line, ReplySink sink) {
        if (isRefused(command.spec(), line, sink)) {
            return true;
        }
        if (isTracked) {
            tracking.trackKeys(command, line, clientState.selected());
        }
        GroupRoute route = routing.current();
        // A replica that has stopped applying entries stays stale forever, so only the leader can have the awaited
        // data.
        Consistency level = consistency.level();
        if (!route.view().isLive()) {
            level = Consistency.LINEARIZABLE;
            consistency.gate().reset();
        }
        return PartitionReads.mayNamePartition(command, line)
                ? partitions.accept(command, line, route, level, sink)
                : reads.accept(command, line, route, level, sink);
    }

    /** Rejects an attempt if the client has lost the permission to run the command. */
    private boolean isRefused(Spec command, Args line, ReplySink sink) {
        Optional<Reply> refusal = login.refusal(command, line);
        refusal.ifPresent(reply -> {
            recorder.answered(command, reply, sink);
            sink.reply(reply);
        });
        return refusal.isPresent();
    }

    /** Cleans up after the command was answered or its client disconnected. */
    void finished(BlockedCommand command) {
        current = null;
        budget.remove(database, command.blocking);
        clientState.blocked(false);
        counters.blocked(false);
        uncount.run();
        waits.remove(command);
        order.deferredEnded();
    }

    /**
     * Handles the client closing its side of the connection. As in Redis, a command that would have to wait is dropped
     * without a reply, together with all later commands.
     */
    public void clientClosed() {
        hasClientClosed = true;
        if (current != null) {
            current.clientClosed();
        }
    }

    public boolean hasClientClosed() {
        return hasClientClosed;
    }

    /** See {@link BlockedCommand#moved}. */
    public void moved() {
        if (current != null) {
            current.moved();
        }
    }

    /** CLIENT UNBLOCK; may be called from any thread. Returns false if no command is blocked. */
    public boolean unblock(boolean withError) {
        BlockedCommand now = current;
        if (now == null) {
            return false;
        }
        loop.run(() -> now.release(withError ? UNBLOCKED : Reply.NIL_ARRAY));
        return true;
    }

    /**
     * Disconnects a blocked client without a reply, if its frontend asks for that. When the node stops, the client then
     * reconnects and repeats the command, as it does after a Redis shutdown.
     *
     * @return false if the frontend answers with an error instead
     */
    boolean disconnect() {
        if (!login.frontend().disconnectsBlockedClients()) {
            return false;
        }
        connection.closeWithoutReply();
        return true;
    }
}
