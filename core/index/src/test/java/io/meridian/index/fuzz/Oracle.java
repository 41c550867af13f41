// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Runs commands on an engine, and throws if a reply or the resulting state is not sound. */
final class Oracle {
    /** The free memory of each write. */
    private static final long BUDGET_BYTES = 4 << 20;

    private static final Set<Family> NOT_RUN =
            EnumSet.of(Family.SCRIPTING, Family.MERIDIAN, Family.QUEUE, Family.TOPIC, Family.PUBSUB, Family.SERVER);
    private static final Bytes KEY = Bytes.of("k");

    /** Reads and writes of the key k, by its type. */
    private static final Map<String, List<List<Bytes>>> PROBES = new HashMap<>();

    static {
        Corpus.named("probes")
                .sections()
                .forEach((type, lines) ->
                        PROBES.put(type, lines.stream().map(CommandLine::split).toList()));
    }

    final RedisCli redis;

    Oracle(RedisCli redis) {
        this.redis = redis;
        redis.precedeWrites(new Section.Budget(BUDGET_BYTES));
    }

    /** The command of a line, if clients may send it and it needs only keys and indexes. */
    static Optional<Command> commandOf(List<Bytes> line) {
        return AllCommands.TABLE
                .find(Args.of(line))
                .filter(command -> !(command instanceof Command.Local)
                        && !command.spec().has(Flag.FROM_NODES)
                        && !NOT_RUN.contains(command.spec().family()));
    }

    Reply run(List<Bytes> line) {
        Reply reply = redis.reply(line);
        if (reply instanceof Reply.Failure failure && !isClear(failure)) {
            throw new AssertionError(line.getFirst() + ": " + failure.line());
        }
        return reply;
    }

    /** An index that has failed answers TRYAGAIN. */
    private static boolean isClear(Reply.Failure failure) {
        return failure.kind() != FailureKind.TRYAGAIN && !failure.line().matches("ERR internal error: \\w+");
    }

    Reply run(String command, Bytes... arguments) {
        return run(Stream.concat(Stream.of(Bytes.of(command)), Stream.of(arguments))
                .toList());
    }

    /** Checks that a snapshot has the same state, and that these keys can be dumped, restored, read and changed. */
    void checkState(Collection<Bytes> keys) {
        checkSnapshot();
        for (Bytes key : keys) {
            checkDump(key);
            String type = ((Reply.Status) run("TYPE", key)).text();
            List<List<Bytes>> probes = PROBES.get(type);
            if (probes == null) {
                throw new AssertionError("probes.txt has no section for the type " + type);
            }
            for (List<Bytes> probe : probes) {
                var _ = run(probe.stream()
                        .map(word -> word.equals(KEY) ? key : word)
                        .toList());
            }
            checkDump(key);
        }
        checkSnapshot();
    }

    private void checkDump(Bytes key) {
        Reply reply = run("DUMP", key);
        if (reply instanceof Reply.Bulk(Bytes payload)) {
            Bytes copy = Bytes.of("copy of the key");
            reply = run("RESTORE", copy, Bytes.of("0"), payload);
            var _ = run("DEL", copy);
        }
        if (reply instanceof Reply.Failure failure
                && !failure.isLimit()
                && !failure.code().equals("OOM")) {
            throw new AssertionError("a value does not survive DUMP and RESTORE: " + failure.line());
        }
    }

    private void checkSnapshot() {
        GroupState loaded = load(save(redis.state()));
        if (!loaded.digest().equals(redis.state().digest())) {
            throw new AssertionError("a snapshot has another digest than its state");
        }
        if (loaded.memoryBytes() != redis.state().memoryBytes()) {
            throw new AssertionError("a snapshot counts other memory than its state");
        }
    }

    static byte[] save(GroupState state) {
        ByteWriter file = new ByteWriter(4096);
        SnapshotCursor cursor = state.beginSnapshot();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.raw(block.array(), block.offset(), block.length()));
        }
        cursor.close();
        return file.toArray();
    }

    static GroupState load(byte[] snapshot) {
        try {
            return SnapshotReader.read(new ByteArrayInputStream(snapshot), AllCommands.TABLE, Runnable::run);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
