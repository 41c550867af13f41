// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Session;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.feed.RemoteReplicas;
import io.meridian.router.pubsub.Subscriptions;
import io.meridian.router.route.Routing;
import io.meridian.router.session.CommandRecorder;
import io.meridian.router.session.PipelineOrder;
import io.meridian.router.session.SessionParts;
import io.meridian.router.session.Transactions;
import io.meridian.router.session.Writes;
import io.meridian.router.tracking.TrackedKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs a session's commands that concern only the session or this node. They start immediately, and some are answered
 * later. Confined to the event loop.
 */
final class LocalCommands {
    private final NodeContext context;
    private final Loop loop;
    private final Backpressure backpressure;
    private final Routing routing;
    private final Subscriptions subscriptions;
    private final TrackedKeys tracking;
    private final CommandRecorder recorder;
    private final RemoteReplicas remotes;
    private final Session session;
    private final ClientState clientState;
    private final PipelineOrder order;
    private final Writes writes;
    private final Transactions transactions;

    LocalCommands(
            Session session,
            SessionParts parts,
            PipelineOrder order,
            Writes writes,
            Transactions transactions,
            RemoteReplicas remotes) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.clientState = parts.client().clientState();
        this.backpressure = parts.client().backpressure();
        this.routing = parts.routing();
        this.subscriptions = parts.subscriptions();
        this.tracking = parts.tracking();
        this.recorder = parts.recorder();
        this.session = session;
        this.order = order;
        this.writes = writes;
        this.transactions = transactions;
        this.remotes = remotes;
    }

    /** Runs a local command; returns false for an EXEC that has to wait for buffer space. */
    boolean accept(Command.Local command, Args args, ReplySink replySink) {
        boolean isTransaction = transactions.isOpen() && Transactions.isExec(command);
        if (isTransaction && !(writes.hasCapacity(command.spec()) && transactions.mayWait())) {
            return false;
        }
        ReplySink sink = isTransaction ? transactions.audited(recorder.audit(), replySink) : replySink;
        Exchange exchange = command.parser().parse(args);
        context.checkSizes(command.spec(), args);
        // A transaction is timed where its commands are known.
        boolean isTimed = !isTransaction && recorder.isDue(command.spec());
        long startNanos = isTimed ? context.stopwatchNanos() : 0;
        int subscriptionVersion = subscriptionVersion();
        Response response = exchange.with(session);
        if (response instanceof Reply reply) {
            response = afterUpstreamsConfirm(reply, subscriptionVersion);
        } else if (response instanceof Response.Later later) {
            // Local commands inside EXEC, and a redirect to another node's client, subscribe later, on this thread.
            response = new Response.Later(later.reply()
                    .thenCompose(
                            all -> afterUpstreamsConfirm(all, subscriptionVersion) instanceof Response.Later confirmed
                                    ? confirmed.reply()
                                    : CompletableFuture.completedFuture(all)));
        }
        transactions.publishSize();
        switch (response) {
            case Reply reply -> {
                if (isTimed) {
                    recorder.recordTime(command.spec(), context.stopwatchNanos() - startNanos, true, () -> args);
                }
                recorder.recordCommand(command, args, clientState.selected());
                answer(command, reply, sink);
            }
            case Response.Later later -> answerLater(command, args, later, sink);
        }
        return true;
    }

    private int subscriptionVersion() {
        return subscriptions.version() + tracking.version();
    }

    /**
     * Delays the reply of a command that subscribed or enabled tracking until the upstreams have the new feed filter,
     * so that the client misses nothing after the reply. No other reply may be delayed, because it may refer to the
     * connection's input buffer.
     *
     * @param subscriptionVersion the result of {@link #subscriptionVersion} before the command
     */
    private Response afterUpstreamsConfirm(Reply reply, int subscriptionVersion) {
        if (subscriptionVersion() == subscriptionVersion || !clientState.isAuthenticated()) {
            return reply;
        }
        CompletableFuture<Void> confirmed =
                remotes.whenConfirmed(clientState.databaseId(), routing.newest().routes());
        if (confirmed.isDone()) {
            return reply;
        }
        order.suspend();
        return new Response.Later(confirmed.thenApplyAsync(
                _ -> {
                    order.resume();
                    return reply;
                },
                loop::run));
    }

    private void answerLater(Command.Local command, Args args, Response.Later later, ReplySink sink) {
        order.deferred();
        // As in Redis, the counters and MONITOR see EXEC after the commands that it ran.
        boolean isRecordedLater = Transactions.isExec(command);
        Args kept = isRecordedLater ? args.retained() : args;
        if (!isRecordedLater) {
            recorder.recordCommand(command, args, clientState.selected());
        }
        var _ = later.reply()
                .whenComplete((given, failure) -> loop.run(() -> {
                    order.deferredEnded();
                    transactions.publishSize();
                    if (isRecordedLater) {
                        recorder.recordCommand(command, kept, clientState.selected());
                    }
                    answer(command, failure == null ? given : broken(failure), sink);
                    backpressure.releaseIfAllAnswered();
                }));
    }

    private static Reply broken(Throwable failure) {
        // A CompletionStage wraps the exception, and the wrapper's name is useless in an error reply.
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return Reply.Failure.internalError(cause == null ? failure : cause);
    }

    private void answer(Command.Local command, Reply reply, ReplySink sink) {
        recorder.answered(command.spec(), reply);
        sink.reply(reply);
    }
}
