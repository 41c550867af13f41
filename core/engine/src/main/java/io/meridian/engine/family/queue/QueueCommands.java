// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.family.operation.OperationCommands.decoded;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.operation.OperationCommands;
import io.meridian.engine.family.operation.OperationCommands.Kind;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.RestoreOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.script.ScriptBudget;
import java.util.List;
import java.util.Optional;

/** The internal commands that carry a {@link QueueOperation} to a database's main group. Clients cannot call them. */
public final class QueueCommands {
    private static final OperationCommands COMMANDS = new OperationCommands("QUEUE");
    private static final Codec<QueueLimits> LIMITS = Codec.of(QueueLimits.class);

    public static final List<Command> ALL =
            COMMANDS.declare(QueueOperations.TYPES, 4, QueueCommands::read, QueueCommands::write);

    private QueueCommands() {}

    /**
     * Builds the command for an operation.
     *
     * @param limits the database's quotas, which a write stores
     */
    public static Args lineOf(QueueOperation<?> operation, QueueLimits limits) {
        if (operation instanceof QueueOperation.Read) {
            return COMMANDS.lineOf(Kind.READ, operation);
        }
        return COMMANDS.lineOf(runsOnFullDisk(operation) ? Kind.REMOVE : Kind.WRITE, operation, LIMITS.encode(limits));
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
        return OperationCommands.resultOf(QueueOperations.resultCodecOf(operation), reply);
    }

    /** A database's queue, for a query on a local replica. */
    public static QueueState stateOf(KeyspaceView keys) {
        return new QueueState(keys.hiddenKeys(), QueueOperations.EXTENSIONS);
    }

    /** The queue's part of a group. Every kind of restore pauses it. */
    public static DatabasePart newPart(PartContext group) {
        return new QueuePart(group, (keys, _) -> pauseRestored(keys));
    }

    /** Applies {@link RestoreOperations.PauseRestored}, and returns its result. */
    public static boolean pauseRestored(HiddenKeyspace keys) {
        return new QueueState(keys, QueueOperations.EXTENSIONS)
                .apply(new RestoreOperations.PauseRestored(), Optional.empty());
    }

    private static Command.Query read(Args args) {
        QueueOperation<?> operation = decoded(() -> QueueOperations.decode(args.textAt(2), args.bytesAt(3)));
        return keys -> answer(operation, stateOf(keys));
    }

    private static <R> Reply answer(QueueOperation<R> operation, QueueState queue) {
        return new Reply.Bulk(QueueOperations.resultCodecOf(operation).encode(operation.run(queue)));
    }

    private static Command.Mutation write(Args args) {
        QueueOperation<?> operation = decoded(() -> QueueOperations.decode(args.textAt(2), args.bytesAt(3)));
        args.requireLevel(Codec.featureLevelOf(operation));
        QueueLimits limits = decoded(() -> LIMITS.decode(args.bytesAt(4)));
        Command.Mutation write = (keys, _) -> apply(operation, keys, limits);
        return operation instanceof QueueOperation.Revocation ? (Command.Revocation) write::on : write;
    }

    private static <R> Reply apply(QueueOperation<R> operation, Keyspace keys, QueueLimits limits) {
        // Refusing a Sync would let its lease expire, and refusing a replay's cancel would send its message.
        if (!(operation instanceof Sync || operation instanceof LostCancels.CancelPublished)
                && keys.hiddenKeys().isOutOfTime()) {
            return ScriptBudget.EXHAUSTED;
        }
        QueueState queue = stateOf(keys);
        Optional<QueueLimits> stored = LostCancels.hasNoLimits(operation) ? Optional.empty() : Optional.of(limits);
        try {
            return OperationCommands.applied(
                    QueueOperations.resultCodecOf(operation), () -> queue.apply(operation, stored));
        } catch (CommandException | CorruptBytesException failed) {
            if (queue.isFull()) {
                // A full database drops its log. Only a write that succeeds sets the alarm for that.
                var _ = stateOf(keys).apply(_ -> true, Optional.empty());
            }
            throw failed;
        }
    }
}
