// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.command.Family.QUEUE;
import static io.meridian.engine.command.Flag.DANGEROUS;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.ESSENTIAL;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.SECRETS;
import static io.meridian.engine.command.Flag.USES_HIDDEN_KEYS;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Totals;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** QUEUE.PUBLISH, with which a write and its job commit together, and QUEUE.INFO. */
public final class QueueClientCommands {
    private static final String SINCE = "0.3.0";
    private static final Flag[] PUBLISHES = {DENYOOM, SECRETS, USES_HIDDEN_KEYS, ESSENTIAL};

    /** The right to QUEUE.INFO also shows all messages over HTTP, so read-only users do not have it by default. */
    public static final List<Command> ALL = Stream.of(
                    QUEUE.write("QUEUE.PUBLISH", -3, NONE, SINCE, QueueClientCommands::publish, PUBLISHES)
                            .onReplay(Replay.REPLAYED),
                    QUEUE.read(
                            "QUEUE.INFO",
                            1,
                            NONE,
                            SINCE,
                            _ -> QueueClientCommands::info,
                            FAST,
                            DANGEROUS,
                            USES_HIDDEN_KEYS))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_3))
            .toList();

    private QueueClientCommands() {}

    private static Command.Action publish(Args args) {
        PublishArgs parsed = withRedisErrors(() -> new PublishArgs(args));
        Optional<QueueLimits> limits = args.attached().isEmpty()
                ? Optional.empty()
                : Optional.of(Codec.of(QueueLimits.class).decode(args.attached()));
        return new Command.Essential() {
            @Override
            public Reply on(Keyspace keys, EntryContext at) {
                return apply(parsed, limits, QueueCommands.stateOf(keys));
            }

            @Override
            public Runnable rehearse(Keyspace keys) {
                QueueState queue = QueueCommands.stateOf(keys);
                var _ = apply(parsed, limits, queue);
                return queue::rollBack;
            }

            @Override
            public Command.Mutation rehearsed() {
                return (keys, _) -> {
                    QueueState queue = QueueCommands.stateOf(keys);
                    queue.waiveSharedQuotas();
                    return apply(parsed, limits, queue);
                };
            }
        };
    }

    /**
     * Publishes a message. It does not check the memory: as for any command, the executor has decided that, and lets a
     * transaction or script that has begun run to its end.
     *
     * @param limits those of the client's node. A script that was sent below feature level 3 has none, and uses the
     *     stored ones
     */
    private static Reply apply(PublishArgs parsed, Optional<QueueLimits> limits, QueueState queue) {
        try {
            return withRedisErrors(() -> queue.apply(state -> store(parsed.within(state.limits()), state), limits));
        } catch (CommandException | CorruptBytesException failed) {
            throw failed;
        } catch (RuntimeException bug) {
            // Every replica has failed alike and has undone the changes. Stopping would take down all other tenants.
            throw new CommandException(Reply.Failure.internalError(bug));
        }
    }

    private static Reply store(Publication publication, QueueState queue) {
        Target target = publication.spec().target();
        if (target.namesGroup()
                && !queue.publisher().groupOf(target.url()).defaults().isEmpty()) {
            throw QueueError.INVALID.because(
                    "URL group " + target.url() + " has default headers, which only the HTTP API can apply");
        }
        List<Reply> ids = queue.publisher().publish(publication).stream()
                .<Reply>map(receipt -> Reply.Bulk.of(receipt.messageId()))
                .toList();
        return target.namesGroup() ? new Reply.Array(ids) : ids.getFirst();
    }

    /** The codes of {@link QueueError} stand for HTTP statuses; Redis clients expect ERR. */
    private static <T> T withRedisErrors(Supplier<T> work) {
        try {
            return work.get();
        } catch (CommandException refused) {
            Reply.Failure failure = refused.reply();
            throw QueueError.of(failure).isEmpty()
                    ? refused
                    : new CommandException("ERR " + QueueError.reasonOf(failure));
        }
    }

    private static Reply info(KeyspaceView keys) {
        Totals totals = QueueCommands.stateOf(keys).totals();
        Totals.Stored now = totals.current();
        DailyCounts today = totals.today();
        List<Reply> fields = new ArrayList<>();
        add(fields, "backlog", now.unfinished() - now.active());
        add(fields, "active", now.active());
        add(fields, "dead-letters", now.allDeadLetters());
        add(fields, "dead-runs", now.deadRuns());
        add(fields, "paused", now.isPaused() ? 1 : 0);
        add(fields, "published-today", today.published());
        add(fields, "attempts-today", today.attempts());
        add(fields, "delivered-today", today.delivered());
        add(fields, "failed-today", today.failed());
        add(fields, "canceled-today", today.canceled());
        add(fields, "memory-bytes", keys.hiddenKeys().memoryBytes(QueuePart.class));
        return new Reply.Pairs(fields);
    }

    private static void add(List<Reply> fields, String name, long value) {
        fields.add(Reply.Bulk.of(name));
        fields.add(Reply.Int.of(value));
    }
}
