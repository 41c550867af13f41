// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.pubsub;

import static io.meridian.engine.FeatureLevels.LEVEL_2;
import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Numbers;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.pubsub.SubscriberTable;
import io.meridian.engine.pubsub.SubscriberTable.Liveness;
import io.meridian.engine.pubsub.Topic;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The internal commands that nodes use to write and read the {@link SubscriberTable}, with builders for them. */
public final class SubscriberCommands {
    private static final String SINCE = "0.2.0";
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, STALE};
    private static final Reply.Failure NO_FULL_REPORT =
            new Reply.Failure("ERR the node has to report all of its subscribers first");

    public static final List<Command> ALL = List.of(
            MERIDIAN.write("MERIDIAN|PUBSUB-REPORT", -5, KeySpec.NONE, SINCE, SubscriberCommands::report, INTERNAL)
                    .onReplay(Replay.IGNORED)
                    .atLevel(LEVEL_2),
            MERIDIAN.write("MERIDIAN|PUBSUB-NODE", 5, KeySpec.NONE, SINCE, SubscriberCommands::mark, INTERNAL)
                    .onReplay(Replay.IGNORED)
                    .atLevel(LEVEL_2),
            MERIDIAN.read("MERIDIAN|PUBSUB-COUNTS", -4, KeySpec.NONE, SINCE, SubscriberCommands::counts, INTERNAL)
                    .atLevel(LEVEL_2),
            MERIDIAN.read("MERIDIAN|PUBSUB-NAMES", -4, KeySpec.NONE, SINCE, SubscriberCommands::names, INTERNAL)
                    .atLevel(LEVEL_2));

    private SubscriberCommands() {}

    /**
     * Builds the command that reports a node's subscriber counts.
     *
     * @param isFull whether they replace all of the node's earlier counts
     */
    public static Args reportLine(String node, long process, boolean isFull, List<Topic.Count> counts) {
        List<Bytes> arguments = words("PUBSUB-REPORT", node, Long.toString(process), isFull ? "FULL" : "CHANGES");
        for (Topic.Count count : counts) {
            arguments.add(Bytes.of(count.topic().kind().name()));
            arguments.add(count.topic().name());
            arguments.add(Numbers.format((long) count.subscribers()));
        }
        return Args.of(arguments);
    }

    /** Builds the command with which a leader records whether a reporting node is alive. */
    public static Args markLine(String node, long process, Liveness liveness) {
        return Args.of(words("PUBSUB-NODE", node, Long.toString(process), liveness.name()));
    }

    /** Builds the query for each name's subscriber count on other nodes. Its reply is an array of integers. */
    public static Args countsLine(String exceptNode, Topic.Kind kind, List<Bytes> names) {
        List<Bytes> arguments = words("PUBSUB-COUNTS", exceptNode, kind.name());
        arguments.addAll(names);
        return Args.of(arguments);
    }

    /** Builds the query for the names with subscribers on other nodes, optionally filtered by a pattern. */
    public static Args namesLine(String exceptNode, Topic.Kind kind, @Nullable Bytes pattern) {
        List<Bytes> arguments = words("PUBSUB-NAMES", exceptNode, kind.name());
        if (pattern != null) {
            arguments.add(pattern);
        }
        return Args.of(arguments);
    }

    private static List<Bytes> words(String... first) {
        List<Bytes> arguments = new ArrayList<>(List.of(Bytes.of("MERIDIAN")));
        for (String word : first) {
            arguments.add(Bytes.of(word));
        }
        return arguments;
    }

    private static Mutation report(Args args) {
        String node = args.textAt(2);
        long process = args.longAt(3);
        boolean isFull = args.isWord(4, "FULL");
        if ((!isFull && !args.isWord(4, "CHANGES")) || (args.count() - 5) % 3 != 0) {
            throw Errors.syntax();
        }
        List<Topic.Count> counts = new ArrayList<>();
        for (int at = 5; at < args.count(); at += 3) {
            Topic topic = new Topic(constantAt(args, at, Topic.Kind.values()), args.bytesAt(at + 1));
            counts.add(new Topic.Count(topic, Math.clamp(args.longAt(at + 2), 0, Integer.MAX_VALUE)));
        }
        return (keys, _) -> {
            KeyOwnership partial = keys.partialOwnership();
            if (partial != null && !partial.servesAny()) {
                throw new CommandException(Errors.KEYS_MOVING);
            }
            if (isFull) {
                keys.subscribers().replace(keys.database(), node, process, counts);
                return Reply.OK;
            }
            return keys.subscribers().update(keys.database(), node, process, counts) ? Reply.OK : NO_FULL_REPORT;
        };
    }

    private static Mutation mark(Args args) {
        String node = args.textAt(2);
        long process = args.longAt(3);
        Liveness liveness = constantAt(args, 4, Liveness.values());
        return (keys, _) -> {
            keys.subscribers().mark(keys.database(), node, process, liveness);
            return Reply.OK;
        };
    }

    private static Query counts(Args args) {
        String exceptNode = args.textAt(2);
        Topic.Kind kind = constantAt(args, 3, Topic.Kind.values());
        List<Bytes> names = args.bytesFrom(4);
        return keys -> new Reply.Array(counts(keys, kind, names, exceptNode));
    }

    /** The subscriber count of each name. */
    static List<Reply> counts(KeyspaceView keys, Topic.Kind kind, List<Bytes> names, String exceptNode) {
        keys.chargeWork(names.size());
        return names.stream()
                .<Reply>map(name -> Reply.Int.of(
                        keys.subscribers().subscribers(keys.database(), new Topic(kind, name), exceptNode)))
                .toList();
    }

    private static Query names(Args args) {
        if (args.count() > 5) {
            throw Errors.syntax();
        }
        String exceptNode = args.textAt(2);
        Topic.Kind kind = constantAt(args, 3, Topic.Kind.values());
        Recomputed<Glob> glob = args.count() == 5 ? Glob.ofArgument(args.bytesAt(4)) : null;
        return keys -> new Reply.Array(names(keys, kind, glob, exceptNode));
    }

    /** The names that have subscribers, optionally filtered by a pattern. */
    static List<Reply> names(
            KeyspaceView keys, Topic.Kind kind, @Nullable Recomputed<Glob> pattern, String exceptNode) {
        Glob glob = pattern == null ? null : pattern.get(keys::expectParsed);
        List<Reply> names = new ArrayList<>();
        for (Bytes name : keys.subscribers().names(keys.database(), kind, exceptNode, keys::chargeWork)) {
            keys.chargeWork(glob == null ? 0 : glob.workUnits(name));
            if (glob == null || glob.matches(name)) {
                names.add(new Reply.Bulk(name));
            }
        }
        return names;
    }

    private static <T extends Enum<T>> T constantAt(Args args, int index, T[] constants) {
        for (T constant : constants) {
            if (args.isWord(index, constant.name())) {
                return constant;
            }
        }
        throw Errors.syntax();
    }
}
