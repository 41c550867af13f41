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
import java.util.BitSet;
import java.util.List;

/**
 * Runs a transaction that writes, from feature level 4. Writes cannot be undone, so it is refused before its first
 * write, or all of its writes run; only reads are skipped to save time, and the slow commands of a
 * runaway (ADR 0079).
 */
final class TransactionRun {
    /** The reply to a transaction that is refused whole for lack of memory. */
    static final Reply.Failure OUT_OF_MEMORY = Errors.execAborted(Errors.OUT_OF_MEMORY.line());

    private static final Reply.Failure TOO_MUCH_WORK = Errors.execAborted(
            "its writes may visit more than 67,108,864 elements; nothing was applied, send fewer in a transaction");

    /**
     * The work units after which a transaction is a runaway. The work of scripts and JSON paths cannot be predicted,
     * and without this limit they could stall the group for hours, and again at each restart. Reads take a third at
     * most, and predicted writes the rest. Changing this or the next constant needs a feature level.
     */
    private static final long RUNAWAY_UNITS = 3 * Transaction.WORK_UNITS_MAX;

    /** A runaway skips only the commands that have taken more than this in it before. */
    private static final long SLOW_UNITS = 256;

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
        long work = 0;
        BitSet slowCommands = new BitSet();
        boolean hasWritten = false;
        List<Reply> replies = new ArrayList<>(transaction.commands().size());
        for (Transaction.Step step : transaction.commands()) {
            switch (step) {
                case Transaction.Refused refused -> replies.add(refused.error());
                case Transaction.Queued queued -> {
                    Command command = commands.requireAgain(queued.args());
                    boolean isWrite = command instanceof Command.Write;
                    long units = execution.workUnits();
                    long steps = scripts.steps();
                    boolean isSkipped = (work > RUNAWAY_UNITS
                                    && slowCommands.get(command.spec().id()))
                            || (!isWrite && units - unitsBefore > Transaction.WORK_UNITS_MAX);
                    Reply reply = isSkipped ? Transaction.TOO_LONG : execution.run(queued.number(), queued.args());
                    // A script's steps include the work units of its commands.
                    long own = Math.max(
                            execution.workUnits() - units, (scripts.steps() - steps) / ScriptBudget.ELEMENT_STEPS);
                    work += own;
                    if (own > SLOW_UNITS) {
                        slowCommands.set(command.spec().id());
                    }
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
