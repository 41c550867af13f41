// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.Reply;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.ItemTimer;
import io.meridian.engine.apply.ReplyBudget;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.store.propose.Proposal.PendingBatch;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Runs a leader's read-only batches, which are not part of any log entry. */
final class ReadBatches {
    private final LongSupplier nanoTime;
    private final RandomGenerator random;

    ReadBatches(LongSupplier nanoTime, RandomGenerator random) {
        this.nanoTime = nanoTime;
        this.random = random;
    }

    /** Runs consecutive read-only batches from a position on. Returns the position of the next batch with writes. */
    int answerNext(GroupState state, List<PendingBatch> batches, int from, EntryCursor entry) {
        int next = from;
        while (next < batches.size() && batches.get(next).isReadOnly()) {
            answer(state, batches.get(next++), entry.index(), entry.epochMillis(), entry.piggybackedScripts(), true);
        }
        return next;
    }

    /** Whether a batch reads a database that has fallen asleep since the batch was admitted. */
    static boolean needsSleeper(GroupState state, PendingBatch waiting) {
        return state.residency().sleepingCount() > 0
                && waiting.batch.items().stream()
                        .anyMatch(item -> state.residency().stubOf(item.database()) != null);
    }

    /**
     * Runs a read-only batch under the shared lock.
     *
     * @param scripts accumulates the work of the scripts run here
     */
    void answer(GroupState state, PendingBatch waiting, long index, long nowMillis, ScriptBudget scripts) {
        answer(state, waiting, index, nowMillis, scripts, false);
    }

    private void answer(
            GroupState state,
            PendingBatch waiting,
            long index,
            long nowMillis,
            ScriptBudget scripts,
            boolean isInEntry) {
        List<CommandBatch.Item> items = waiting.batch.items();
        Reply[] replies = new Reply[items.size()];
        ReplyBudget budget = new ReplyBudget();
        ItemTimer timer = new ItemTimer(nanoTime, waiting.batch);
        for (int i = 0; i < replies.length; i++) {
            CommandBatch.Item item = items.get(i);
            Query query = Objects.requireNonNull(item.query(), "a write in a read-only batch");
            scripts.limit(item.database(), waiting.batch.accounts().scriptSteps(item.database()));
            if (isInEntry) {
                state.residency().enter(item.database(), true);
            }
            NumberedView view = state.view(item.database(), item.number(), nowMillis, random.nextLong())
                    .countedWith(scripts);
            replies[i] = timer.read(i, budget, query, view);
            if (isInEntry) {
                state.residency().leave();
            }
        }
        waiting.replies = replies;
        waiting.times = timer.times();
        waiting.debts = timer.charge();
        waiting.incarnation = state.incarnation();
        waiting.index = index;
    }
}
