// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Args;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Decodes a small made-up database repeatedly, so that the JVM has loaded and compiled that code before the first real
 * wake. It uses no replica and no disk.
 */
final class DecoderWarmUp {
    private static final int DATABASE = 0;
    private static final int STRINGS = 750;
    private static final int COLLECTIONS = 50;

    /** Enough for the JIT compiler's thresholds. */
    private static final int ROUNDS = 50;

    private DecoderWarmUp() {}

    /** Returns the number of keys that it has decoded. */
    static long run(CommandTable commands, Executor decoders) {
        GroupState state = filled(commands);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SleepingKeys stub = SleepFile.write(
                        state, DATABASE, block -> out.write(block.array(), block.offset(), block.length()))
                .orElseThrow();
        byte[] file = out.toByteArray();
        try {
            for (int round = 0; round < ROUNDS; round++) {
                var _ = SleepFile.read(
                        new ByteArrayInputStream(file), stub, state.residency(), commands.values(), decoders);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return ROUNDS * stub.size();
    }

    private static GroupState filled(CommandTable commands) {
        CommandBatch batch = new CommandBatch(1, 1);
        for (int i = 0; i < STRINGS; i++) {
            add(batch, commands, Args.of("SET", "string:" + i, "v".repeat(i % 200)));
        }
        for (int i = 0; i < COLLECTIONS; i++) {
            for (Args line : List.of(
                    Args.of("SET", "expiring:" + i, Integer.toString(i), "EX", "60"),
                    Args.of("HSET", "hash:" + i, "a", "1", "b", "two"),
                    Args.of("RPUSH", "list:" + i, "a", "b", "c"),
                    Args.of("SADD", "set:" + i, "a", "b", "c"),
                    Args.of("ZADD", "zset:" + i, "1", "a", "2.5", "b"))) {
                add(batch, commands, line);
            }
        }
        EntryWriter writer = new EntryWriter();
        writer.begin(1, 1);
        writer.add(batch);
        GroupState state = GroupState.initialized(commands, 1, 1, FeatureLevels.LEVEL_3);
        EntryCursor entry = state.open(state.appliedIndex() + 1, writer.finish());
        while (entry.hasNext()) {
            var _ = entry.applyNext(null);
        }
        return state;
    }

    private static void add(CommandBatch batch, CommandTable commands, Args line) {
        batch.write(DATABASE, 0, commands.require(line).spec(), line);
    }
}
