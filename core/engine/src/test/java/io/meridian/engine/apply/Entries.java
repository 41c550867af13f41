// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds log entries and applies them, for tests. */
final class Entries {
    static final long ORIGIN = 77;

    private final EntryWriter writer = new EntryWriter();
    private long sequence;

    CommandBatch batch(String... commands) {
        CommandBatch batch = new CommandBatch(ORIGIN, ++sequence);
        for (String command : commands) {
            Args args = Args.of(command.split(" "));
            switch (AllCommands.TABLE.require(args)) {
                case Command.Read read -> batch.read(0, 0, read.parser().parse(args));
                case Command.Write _, Command.Local _ -> Batches.write(batch, 0, 0, args);
            }
        }
        return batch;
    }

    Bytes entry(long millis, CommandBatch... batches) {
        writer.begin(millis, millis * 31);
        for (CommandBatch batch : batches) {
            writer.add(batch);
        }
        return writer.finish();
    }

    /** An entry from a leader whose memory is nearly full. */
    Bytes full(long millis, CommandBatch... batches) {
        return full(AllCommands.TABLE, millis, batches);
    }

    Bytes full(CommandTable commands, long millis, CommandBatch... batches) {
        writer.begin(millis, millis * 31);
        writer.add(new Section.Budget(0));
        for (CommandBatch batch : batches) {
            writer.addRefused(batch, commands, _ -> true);
        }
        return writer.finish();
    }

    CommandBatch transaction(String... commands) {
        CommandBatch batch = new CommandBatch(ORIGIN, ++sequence);
        List<Transaction.Step> queued = Arrays.stream(commands)
                .<Transaction.Step>map(command -> new Transaction.Queued(0, Args.of(command.split(" "))))
                .toList();
        batch.transaction(0, new Transaction(List.of(), queued), false);
        return batch;
    }

    /** An entry that marks a database as far over its memory limit. */
    Bytes overdrawn(int database, long millis, CommandBatch batch) {
        writer.begin(millis, millis * 31);
        writer.add(new Section.Budget(0));
        writer.add(new Section.Overdrawn(database));
        writer.addRefused(batch, AllCommands.TABLE, _ -> true);
        return writer.finish();
    }

    /** An entry with a memory budget of this many bytes. */
    Bytes withBudget(long bytes, long millis, CommandBatch... batches) {
        writer.begin(millis, millis * 31);
        writer.add(new Section.Budget(bytes));
        for (CommandBatch batch : batches) {
            writer.add(batch);
        }
        return writer.finish();
    }

    /** An entry that sets group time ahead of the agreed wall clock. */
    Bytes clockOffset(long millis, long aheadMillis, CommandBatch... batches) {
        writer.begin(millis, millis * 31);
        writer.add(new Section.ClockOffset(aheadMillis));
        for (CommandBatch batch : batches) {
            writer.add(batch);
        }
        return writer.finish();
    }

    Bytes expire(long millis, int limit) {
        writer.begin(millis, 1);
        writer.add(new Section.Expire(limit));
        return writer.finish();
    }

    Bytes genesis(long seed, long incarnation) {
        writer.begin(1, 1);
        writer.add(new Section.Genesis(seed, incarnation));
        return writer.finish();
    }

    Bytes level(int level, String introducedIn) {
        writer.begin(1, 1);
        writer.add(new Section.FeatureLevel(level, introducedIn));
        return writer.finish();
    }

    /** Applies an entry as the next one; returns the replies of all its sections. */
    static List<Reply> apply(GroupState state, Bytes entry, @Nullable CommandBatch... batches) {
        List<Reply> replies = new ArrayList<>();
        EntryCursor cursor = state.open(state.appliedIndex() + 1, entry);
        for (int i = 0; cursor.hasNext(); i++) {
            replies.addAll(List.of(cursor.applyNext(i < batches.length ? batches[i] : null)));
        }
        return replies;
    }
}
