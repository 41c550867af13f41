// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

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
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.List;
import java.util.stream.Stream;

/** The internal commands that carry a {@link TopicOperation} to a database's main group. Clients cannot call them. */
public final class TopicCommands {
    private static final String SINCE = "0.3.0";
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, SECRETS, USES_HIDDEN_KEYS};
    private static final Flag[] REMOVAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, SECRETS, USES_HIDDEN_KEYS, REMOVES};
    private static final Codec<TopicLimits> LIMITS = Codec.of(TopicLimits.class);

    public static final List<Command> ALL = Stream.of(
                    MERIDIAN.read("MERIDIAN|TOPIC-READ", 5, NONE, SINCE, TopicCommands::read, INTERNAL),
                    MERIDIAN.write("MERIDIAN|TOPIC-WRITE", 5, NONE, SINCE, TopicCommands::write, INTERNAL),
                    MERIDIAN.write("MERIDIAN|TOPIC-REMOVE", 5, NONE, SINCE, TopicCommands::write, REMOVAL))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_3))
            .toList();

    private TopicCommands() {}

    /** Builds the command for an operation. */
    public static Args lineOf(TopicOperation<?> operation, TopicLimits limits) {
        String subcommand =
                switch (operation) {
                    case TopicOperation.Read<?> _ -> "TOPIC-READ";
                    case TopicOperation.Removal<?> _ -> "TOPIC-REMOVE";
                    default -> "TOPIC-WRITE";
                };
        return Args.of(List.of(
                Bytes.of("MERIDIAN"),
                Bytes.of(subcommand),
                Bytes.of(operation.getClass().getSimpleName()),
                RecordTypes.encode(operation),
                LIMITS.encode(limits)));
    }

    /** Decodes the reply to {@link #lineOf}; throws CommandException for an error. */
    public static <R> R resultOf(TopicOperation<R> operation, Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes encoded) ->
                TopicOperations.resultCodecOf(operation).decode(encoded);
            case Reply.Failure failure -> throw new CommandException(failure);
            default -> throw new IllegalStateException("unexpected reply to a topic operation: " + reply);
        };
    }

    /** A database's topics, for one command. */
    public static TopicState stateOf(KeyspaceView keys, TopicLimits limits) {
        return new TopicState(keys.hiddenKeys(), limits, TopicOperations.EXTENSIONS);
    }

    private static Command.Query read(Args args) {
        Call<?> call = Call.of(args);
        return call::answer;
    }

    private static Command.Mutation write(Args args) {
        Call<?> call = Call.of(args);
        return (keys, _) -> call.apply(keys);
    }

    private record Call<R>(TopicOperation<R> operation, TopicLimits limits) {
        static Call<?> of(Args args) {
            try {
                return new Call<>(
                        TopicOperations.decode(args.textAt(2), args.bytesAt(3)), LIMITS.decode(args.bytesAt(4)));
            } catch (CorruptBytesException malformed) {
                throw new CommandException("ERR " + malformed.getMessage());
            }
        }

        Reply answer(KeyspaceView keys) {
            return replyOf(operation.run(stateOf(keys, limits)));
        }

        Reply apply(KeyspaceView keys) {
            TopicState state = stateOf(keys, limits);
            R result;
            try {
                result = state.apply(operation);
            } catch (CommandException | CorruptBytesException failed) {
                throw failed;
            } catch (RuntimeException bug) {
                // Every replica has failed alike and has undone the changes. Stopping would take down all other
                // tenants.
                return Reply.Failure.internalError(bug);
            }
            return replyOf(result);
        }

        private Reply replyOf(R result) {
            return new Reply.Bulk(TopicOperations.resultCodecOf(operation).encode(result));
        }
    }
}
