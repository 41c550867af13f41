// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.SECRETS;
import static io.meridian.engine.command.Flag.USES_HIDDEN_KEYS;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.codec.RecordTypes;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.RestoreOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.usage.MeteredKeyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The internal commands that carry a {@link QueueOperation} to a database's main group. Clients cannot call them. */
public final class QueueCommands {
    private static final String SINCE = "0.3.0";
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, SECRETS, USES_HIDDEN_KEYS};
    private static final Flag[] REMOVAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, SECRETS, USES_HIDDEN_KEYS, REMOVES};

    public static final List<Command> ALL = Stream.of(
                    MERIDIAN.read("MERIDIAN|QUEUE-READ", 4, NONE, SINCE, QueueCommands::read, INTERNAL),
                    MERIDIAN.write("MERIDIAN|QUEUE-WRITE", 5, NONE, SINCE, QueueCommands::write, INTERNAL),
                    MERIDIAN.write("MERIDIAN|QUEUE-REMOVE", 5, NONE, SINCE, QueueCommands::write, REMOVAL))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_3))
            .toList();

    private QueueCommands() {}

    /**
     * Builds the command for an operation.
     *
     * @param limits the database's quotas, which a write stores
     */
    public static Args lineOf(QueueOperation<?> operation, QueueLimits limits) {
        boolean isRead = operation instanceof QueueOperation.Read;
        String subcommand = isRead ? "QUEUE-READ" : runsOnFullDisk(operation) ? "QUEUE-REMOVE" : "QUEUE-WRITE";
        List<Bytes> words = new ArrayList<>(List.of(
                Bytes.of("MERIDIAN"),
                Bytes.of(subcommand),
                Bytes.of(operation.getClass().getSimpleName()),
                RecordTypes.encode(operation)));
        if (!isRead) {
            words.add(Codec.of(QueueLimits.class).encode(limits));
        }
        return Args.of(words);
    }

    /**
     * Whether the operation is accepted on a full disk. That includes a Sync that only reports results, or its messages
     * would be sent again.
     */
    private static boolean runsOnFullDisk(QueueOperation<?> operation) {
        return operation instanceof QueueOperation.Removal
                || (operation instanceof Sync sync && sync.claimsMax() == 0 && !sync.handlesAlarms());
    }

    /** Decodes the reply to {@link #lineOf}; throws CommandException for an error. */
    public static <R> R resultOf(QueueOperation<R> operation, Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes encoded) ->
                QueueOperations.resultCodecOf(operation).decode(encoded);
            case Reply.Failure failure -> throw new CommandException(failure);
            default -> throw new IllegalStateException("unexpected reply to a queue operation: " + reply);
        };
    }

    /** A database's queue, for a query on a local replica. */
    public static QueueState stateOf(KeyspaceView keys) {
        return new QueueState(keys.hiddenKeys(), QueueOperations.EXTENSIONS);
    }

    /** Applies {@link RestoreOperations.PauseRestored}, and returns its result. */
    public static boolean pauseRestored(MeteredKeyspace keys) {
        return new QueueState(keys, QueueOperations.EXTENSIONS)
                .apply(new RestoreOperations.PauseRestored(), Optional.empty());
    }

    private static Command.Query read(Args args) {
        QueueOperation<?> operation = decoded(() -> QueueOperations.decode(args.textAt(2), args.bytesAt(3)));
        return keys -> answer(operation, stateOf(keys));
    }

    private static <R> Reply answer(QueueOperation<R> operation, QueueState queue) {
        return replyOf(operation, operation.run(queue));
    }

    private static Command.Mutation write(Args args) {
        QueueOperation<?> operation = decoded(() -> QueueOperations.decode(args.textAt(2), args.bytesAt(3)));
        QueueLimits limits = decoded(() -> Codec.of(QueueLimits.class).decode(args.bytesAt(4)));
        return (keys, _) -> apply(operation, keys, limits);
    }

    private static <R> Reply apply(QueueOperation<R> operation, Keyspace keys, QueueLimits limits) {
        // Refusing a Sync would let its lease expire, and refusing a replay's cancel would send its message.
        if (!(operation instanceof Sync || operation instanceof LostCancels.CancelPublished)
                && keys.hiddenKeys().isOutOfTime()) {
            return ScriptBudget.EXHAUSTED;
        }
        QueueState queue = stateOf(keys);
        R result;
        try {
            result =
                    queue.apply(operation, LostCancels.hasNoLimits(operation) ? Optional.empty() : Optional.of(limits));
        } catch (CommandException | CorruptBytesException failed) {
            if (queue.isFull()) {
                // A full database drops its log. Only a write that succeeds sets the alarm for that.
                var _ = stateOf(keys).apply(_ -> true, Optional.empty());
            }
            throw failed;
        } catch (RuntimeException bug) {
            // Every replica has failed alike and has undone the changes. Stopping would take down all other tenants.
            return Reply.Failure.internalError(bug);
        }
        return replyOf(operation, result);
    }

    private static <R> Reply replyOf(QueueOperation<R> operation, R result) {
        return new Reply.Bulk(QueueOperations.resultCodecOf(operation).encode(result));
    }

    private static <T> T decoded(Supplier<T> decoder) {
        try {
            return decoder.get();
        } catch (CorruptBytesException malformed) {
            throw new CommandException("ERR " + malformed.getMessage());
        }
    }
}
