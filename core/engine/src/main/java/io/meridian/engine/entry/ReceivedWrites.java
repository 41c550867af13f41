// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates writes from another node exactly as the applier will parse them.
 *
 * <p>A write that cannot be applied would stop every replica of the group, so it must never reach the log.
 */
final class ReceivedWrites {
    private final CommandTable commands;
    private final List<CommandBatch.Item> items = new ArrayList<>();
    private int featureLevel;
    private boolean addsNothing = true;
    private boolean writesHiddenKeys;
    private boolean loadsValues;

    /**
     * Parses the writes. Throws CorruptBytesException for invalid ones, and NewerVersionException if they need a newer
     * version.
     */
    ReceivedWrites(Bytes encoded, CommandTable commands) {
        this.commands = commands;
        ByteReader in = new ByteReader(encoded);
        ItemReader reader = new ItemReader();
        while (in.remaining() > 0) {
            add(reader.next(in), reader.database());
            if (reader.provenanceBytes() > 0) {
                boolean isPlain = reader.caller() == null && reader.restoreStamp() == Provenance.NONE;
                featureLevel = Math.max(featureLevel, isPlain ? FeatureLevels.LEVEL_3 : FeatureLevels.LEVEL_4);
            }
        }
    }

    /** One item per write, in order. */
    List<CommandBatch.Item> items() {
        return items;
    }

    /** The feature level that the writes need. */
    int featureLevel() {
        return featureLevel;
    }

    boolean writesHiddenKeys() {
        return writesHiddenKeys;
    }

    boolean loadsValues() {
        return loadsValues;
    }

    boolean addsNothing() {
        return addsNothing;
    }

    private void add(ItemReader.Content item, int database) {
        switch (item) {
            case ItemReader.Line line -> {
                items.add(new CommandBatch.Item(database, line.number(), null));
                Args args = line.args();
                if (!(commands.requireAgain(args) instanceof Command.Write write)) {
                    throw new CorruptEntryException("not a write command: " + args.textAt(0));
                }
                var _ = write.parser().parseAgain(args);
                featureLevel = Math.max(featureLevel, args.featureLevel());
                addsNothing &= write.spec().addsNothing();
                writesHiddenKeys |= write.spec().has(Flag.USES_HIDDEN_KEYS);
                loadsValues |= write.spec().has(Flag.LOADS_VALUES);
            }
            case Transaction transaction -> {
                items.add(new CommandBatch.Item(database, 0, null));
                for (Transaction.Step step : transaction.commands()) {
                    if (step instanceof Transaction.Queued queued) {
                        queued(queued.args());
                    }
                }
            }
        }
    }

    private void queued(Args line) {
        Command command = commands.requireAgain(line);
        if (command instanceof Command.Local) {
            throw new CorruptEntryException("connection-local command in a transaction: " + line.textAt(0));
        }
        var _ = command.parser().parseAgain(line);
        featureLevel = Math.max(featureLevel, line.featureLevel());
        addsNothing &= command.spec().addsNothing();
    }
}
