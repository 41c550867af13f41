// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.ItemTime;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Times the commands of one batch as they run on the leader, for the sending node's statistics.
 *
 * <p>Reading the clock can cost half as much as a small write. So only one rotating item per batch is timed, plus any
 * item that did a lot of work, unless the batch asks for all. Timing never affects the commands.
 *
 * <p>The clock is also read wherever the database changes, so that each can be {@linkplain #charge charged} its time.
 */
public final class ItemTimer {
    /** An item with more work units and argument bytes than this may have been slow. */
    private static final long HEAVY_WORK = 4_096;

    /** An item this slow is reported individually, not as a sample for other items. */
    private static final long SLOW_NANOS = 1_000_000;

    private final LongSupplier nanoClock;
    private final boolean timesAll;
    private final int sample;
    private final List<ItemTime> times = new ArrayList<>(1);
    private long sinceNanos;

    private final CommandBatch batch;
    // Null while the batch has had only one database, as most have.
    private @Nullable TreeMap<Integer, TimeAccounts.Use> earlierRuns;
    // The current run of items of one database.
    private int database;
    private long runNanos;
    private int commands;
    private long slowNanos;
    private int slowCommands;

    /** @param nanoClock a monotonic clock */
    public ItemTimer(LongSupplier nanoClock, CommandBatch batch) {
        this.nanoClock = nanoClock;
        this.timesAll = batch.timesAll();
        this.sample = (int) Long.remainderUnsigned(batch.sequence(), Math.max(1, batch.size()));
        this.sinceNanos = nanoClock.getAsLong();
        this.batch = batch;
        this.runNanos = sinceNanos;
    }

    /** Restarts the measurement after yielding to readers, so that their time is not charged to an item. */
    void resume() {
        sinceNanos = nanoClock.getAsLong();
    }

    /** Marks the start of the item at this position in the batch. */
    void start(int position) {
        int next = batch.items().get(position).database();
        if (next != database && commands > 0) {
            endRun();
            sinceNanos = runNanos;
        }
        database = next;
        commands++;
        if (position > 0 && (timesAll || position == sample)) {
            sinceNanos = nanoClock.getAsLong();
        }
    }

    /** Runs the read at this position, and times it if needed. */
    public Reply read(int position, ReplyBudget budget, Query query, KeyspaceView view) {
        start(position);
        view.scriptWork().beginItem(view.database());
        long scriptSteps = view.scriptWork().steps();
        Reply reply = budget.read(query, view);
        stop(position, view.workUnits(), view.scriptWork().steps() > scriptSteps);
        return reply;
    }

    /**
     * Marks the end of a write, given its work units and bytes. A transaction or script may be slow regardless of size.
     */
    void stop(int position, long elements, boolean runsOthers) {
        stop(position, elements > HEAVY_WORK || runsOthers);
    }

    private void stop(int position, boolean mayBeSlow) {
        if (!timesAll && position != sample && !mayBeSlow) {
            return;
        }
        long now = nanoClock.getAsLong();
        long took = now - sinceNanos;
        sinceNanos = now;
        if (took >= SLOW_NANOS) {
            slowNanos += took;
            slowCommands++;
        }
        boolean isSample = position == sample && !timesAll && took < SLOW_NANOS;
        if (isSample || timesAll || took >= SLOW_NANOS) {
            times.add(new ItemTime(position, took, isSample));
        }
    }

    private void endRun() {
        long now = nanoClock.getAsLong();
        if (earlierRuns == null) {
            earlierRuns = new TreeMap<>();
        }
        earlierRuns.merge(
                database,
                new TimeAccounts.Use(now - runNanos, commands, slowNanos, slowCommands),
                (one, other) -> new TimeAccounts.Use(
                        one.nanos() + other.nanos(),
                        one.commands() + other.commands(),
                        one.slowNanos() + other.slowNanos(),
                        one.slowCommands() + other.slowCommands()));
        runNanos = now;
        commands = 0;
        slowNanos = 0;
        slowCommands = 0;
    }

    /**
     * Charges each database for its items, and returns the debts. Call once, right after the batch was applied.
     */
    public List<TimeAccounts.Debt> charge() {
        if (earlierRuns == null) {
            TimeAccounts.Use use =
                    new TimeAccounts.Use(nanoClock.getAsLong() - runNanos, commands, slowNanos, slowCommands);
            TimeAccounts.Debt debt = commands == 0 ? null : batch.accounts().charge(database, use);
            return debt == null ? List.of() : List.of(debt);
        }
        endRun();
        List<TimeAccounts.Debt> debts = new ArrayList<>(0);
        earlierRuns.forEach((id, use) -> {
            TimeAccounts.Debt debt = batch.accounts().charge(id, use);
            if (debt != null) {
                debts.add(debt);
            }
        });

        return debts;
    }

    /** The measured times by ascending position; valid once the batch has been applied. */
    public List<ItemTime> times() {
        return times;
    }
}
