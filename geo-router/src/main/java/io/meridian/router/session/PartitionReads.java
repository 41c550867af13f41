// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Spec;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.PartitionReader;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.route.GroupRoute;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a session's stream reads whose keys may name partitions of topics. Confined to the event loop.
 *
 * <p>Such a command first runs like any other, at the session's consistency level. Only if the keyspace answers that
 * it names a partition does the node's {@link PartitionReader} take over.
 */
public final class PartitionReads {
    /** The retry delay for a query that finds the loop's budget for pending reads used up. */
    private static final long RETRY_MILLIS = 20;

    private final NodeContext context;
    private final Loop loop;
    private final Backpressure backpressure;
    private final CommandRecorder recorder;
    private final Login login;
    private final PipelineOrder order;
    private final Reads reads;

    public PartitionReads(SessionParts parts, Login login, PipelineOrder order, Reads reads) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.backpressure = parts.client().backpressure();
        this.recorder = parts.recorder();
        this.login = login;
        this.order = order;
        this.reads = reads;
    }

    /** Whether a command is a stream read with a key that looks like the name of a partition. */
    public static boolean mayNamePartition(Command command, Args args) {
        Spec spec = command.spec();
        if (spec.family() != Family.STREAM || !(command instanceof Command.Read)) {
            return false;
        }
        for (int i = 1; i < args.count(); i++) {
            if (PartitionKey.of(args.bytesAt(i)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link Reads#accept}. All earlier commands must have been answered, and later ones wait for this one. */
    public boolean accept(Command.Read read, Args args, GroupRoute route, Consistency level, ReplySink sink) {
        Request request = new Request(read.spec(), args.retained(), route, level, sink);
        boolean isAccepted = false;
        order.deferred();
        try {
            isAccepted = reads.accept(read, request.line, route, level, request);
            return isAccepted;
        } finally {
            if (!isAccepted) {
                order.deferredEnded();
            }
        }
    }

    /** One command: it receives the keyspace's reply, and then runs the reader's queries. */
    private final class Request implements ReplySink, PartitionReader.Queries {
        private final Spec command;
        private final Args line;
        private final GroupRoute route;
        private final Consistency level;
        private final ReplySink sink;

        Request(Spec command, Args line, GroupRoute route, Consistency level, ReplySink sink) {
            this.command = command;
            this.line = line;
            this.route = route;
            this.level = level;
            this.sink = sink;
        }

        @Override
        public boolean isAnswer(Reply reply) {
            return !reply.equals(Errors.READS_PARTITION) && sink.isAnswer(reply);
        }

        @Override
        public void reply(Reply reply) {
            if (!reply.equals(Errors.READS_PARTITION)) {
                finish(reply);
                return;
            }
            var _ = context.partitionReader()
                    .read(line, login.access().orElseThrow(), this)
                    .thenAccept(records -> loop.run(() -> {
                        if (!order.isClosed()) {
                            recorder.answered(command, records, sink);
                            finish(records);
                        }
                    }));
        }

        private void finish(Reply reply) {
            order.deferredEnded();
            sink.reply(reply);
            backpressure.releaseIfAllAnswered();
        }

        @Override
        public CompletableFuture<Reply> read(Args query, boolean isLinearizable) {
            // The first read has raised the session's minimum index, so a session read is as fresh as it was.
            Consistency needed =
                    isLinearizable ? Consistency.LINEARIZABLE : level.isEventual() ? level : Consistency.SESSION;
            CompletableFuture<Reply> answer = new CompletableFuture<>();
            loop.run(() -> query(query, needed, answer));
            // A session that closes drops its pending reads without a reply.
            return answer.completeOnTimeout(
                    RouterErrors.READ_ABORTED, context.requestTimeoutMillis(), TimeUnit.MILLISECONDS);
        }

        private void query(Args query, Consistency needed, CompletableFuture<Reply> answer) {
            if (order.isClosed() || answer.isDone()) {
                answer.complete(RouterErrors.READ_ABORTED);
                return;
            }
            try {
                Command.Read read = (Command.Read) context.commands().require(query);
                boolean isAccepted = needed.isLinearizable()
                        ? reads.acceptForLeader(read, query, route, new QuerySink(answer))
                        : reads.accept(read, query, route, needed, new QuerySink(answer));
                if (!isAccepted) {
                    loop.schedule(() -> query(query, needed, answer), RETRY_MILLIS);
                }
            } catch (CommandException refused) {
                answer.complete(refused.reply());
            }
        }
    }

    /** Receives the reply to an internal query, which is neither timed nor counted. */
    private record QuerySink(CompletableFuture<Reply> answer) implements ReplySink {
        @Override
        public void reply(Reply reply) {
            answer.complete(reply);
        }

        @Override
        public boolean isAnswer(Reply reply) {
            return false;
        }
    }
}
