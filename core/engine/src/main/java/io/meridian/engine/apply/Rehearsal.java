// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.NumberedKeyspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tries the {@linkplain Command.Essential essential} writes of a transaction and undoes them, so that the transaction
 * can be rejected before it has changed anything.
 */
final class Rehearsal {
    /**
     * Limit (messages): Messages published by one transaction | {WORK_UNITS_MAX} work units: about 2,500 small
     * messages, or about 32 MiB of large ones | {@code EXECABORT}
     *
     * <p>Limit (feeds): Records of one transaction | {WORK_UNITS_MAX} work units: at least a thousand small records, or
     * about 32 MiB of large ones | {@code EXECABORT}
     *
     * <p>Changing it needs a feature level.
     */
    private static final Threshold WORK_UNITS_MAX = new Threshold("work units of a rehearsal", 1 << 19, 600);

    private static final Reply.Failure TOO_MUCH_WORK =
            Errors.execAborted("it publishes too many or too large messages; send fewer in a transaction");

    private final CommandTable commands;
    private final GroupKeys keys;

    Rehearsal(CommandTable commands, GroupKeys keys) {
        this.commands = commands;
        this.keys = keys;
    }

    /** The reply to EXEC if an essential write would fail; otherwise null. */
    Reply.@Nullable Failure refusalOf(Transaction transaction, int database, EntryContext at) {
        if (keys.featureLevel() < FeatureLevels.LEVEL_3) {
            return null;
        }
        List<Runnable> undoes = new ArrayList<>();
        long unitsBefore = keys.workUnits();
        try {
            for (Transaction.Step step : transaction.commands()) {
                if (step instanceof Transaction.Queued queued
                        && commands.requireAgain(queued.args()) instanceof Command.Write write
                        && write.spec().has(Flag.ESSENTIAL)) {
                    Command.Essential action =
                            (Command.Essential) write.parser().parseAgain(queued.args());
                    undoes.add(action.rehearse(NumberedKeyspace.forMutation(
                            keys, database, queued.number(), at.epochMillis(), at.seed())));
                    if (keys.workUnits() - unitsBefore > WORK_UNITS_MAX.get()) {
                        return TOO_MUCH_WORK;
                    }
                }
            }
            return null;
        } catch (CommandException refused) {
            // The router recognizes KEYS_MOVING, and sends the transaction to the right group.
            return refused.reply().equals(Errors.KEYS_MOVING)
                    ? Errors.KEYS_MOVING
                    : Errors.execAborted(refused.reply().line());
        } finally {
            undoes.reversed().forEach(Runnable::run);
        }
    }
}
