// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.script.ScriptBudget;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a transaction that writes, from feature level 4. Writes cannot be undone, so it is refused before its first
 * write, or all of its writes run; only reads are skipped to save time.
 */
final class TransactionRun {
    /** The reply to a transaction that is refused whole for lack of memory. */
    static final Reply.Failure OUT_OF_MEMORY = Errors.execAborted(Errors.OUT_OF_MEMORY.line());

    private static final Reply.Failure TOO_MUCH_WORK = Errors.execAborted(
            "its writes may visit more than 67,108,864 elements; nothing was applied, send fewer in a transaction");

    /**
     * The work units after which a transaction is stopped as a runaway. The work of scripts and JSON paths cannot be
     * predicted, and without this limit they could stall the group for hours, and again at each restart. Reads take a
     * third at most, and predicted writes the rest. Changing this or the next constant needs a feature level.
     */
    private static final long RUNAWAY_UNITS = 3 * Transaction.WORK_UNITS_MAX;

    /** Each command adds this much to that limit, so that cheap commands never reach it, however many they are. */
    private static final long RUNAWAY_UNITS_PER_COMMAND = 256;

    private final CommandTable commands;
    private final GroupKeys keys;

    TransactionRun(CommandTable commands, GroupKeys keys) {
        this.commands = commands;
        this.keys = keys;
    }

    Reply run(Transaction transaction, TransactionCost cost, Execution execution) {
        if (cost.units() > Transaction.WORK_UNITS_MAX) {
            return TOO_MUCH_WORK;
        }
        if (cost.bytes() > 0 && !fits(cost.bytes())) {
            return OUT_OF_MEMORY;
        }
        ScriptBudget scripts = keys.scriptWork();
        scripts.admitAllScriptsOfItem();
        long unitsBefore = execution.workUnits();
        long stepsBefore = scripts.steps();
        long runawayUnits = RUNAWAY_UNITS
                + RUNAWAY_UNITS_PER_COMMAND * transaction.commands().size();
        boolean hasWritten = false;
        List<Reply> replies = new ArrayList<>(transaction.commands().size());
        for (Transaction.Step step : transaction.commands()) {
            switch (step) {
                case Transaction.Refused refused -> replies.add(refused.error());
                case Transaction.Queued queued -> {
                    Command command = commands.requireAgain(queued.args());
                    boolean isWrite = command instanceof Command.Write;
                    long units = execution.workUnits() - unitsBefore;
                    // A script's steps include the work units of its commands.
                    long work = Math.max(units, (scripts.steps() - stepsBefore) / ScriptBudget.ELEMENT_STEPS);
                    Reply reply = work > runawayUnits || (!isWrite && units > Transaction.WORK_UNITS_MAX)
                            ? Transaction.TOO_LONG
                            : execution.run(queued.number(), queued.args());
                    if (isWrite && !hasWritten && isRefusedForMemory(command, reply, transaction)) {
                        return OUT_OF_MEMORY;
                    }
                    hasWritten |= isWrite;
                    replies.add(reply);
                }
            }
        }
        return new Reply.Array(replies);
    }

    private boolean fits(long bytes) {
        try {
            keys.budget().checkAvailable(bytes);
            return true;
        } catch (CommandException outOfMemory) {
            return false;
        }
    }

    /** A script may have written before it failed. A lone command keeps its own error. */
    private static boolean isRefusedForMemory(Command command, Reply reply, Transaction transaction) {
        return reply.equals(Errors.OUT_OF_MEMORY)
                && !command.spec().has(Flag.RUNS_COMMANDS)
                && transaction.commands().size() > 1;
    }
}
