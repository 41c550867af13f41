// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Replica.ReadPosition;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adapts a replica's state for {@link LinearizableRead}. */
public final class NewestState implements LinearizableRead.State {
    private final AppliedState state;
    private final GroupClock clock;
    private final Batcher batcher;
    private final ApplyProgress progress;
    private final ReplicaCounters counters;
    private final long deadlineMillis;

    /** @param deadlineMillis see {@code StoreTuning.readDeadlineMillis} */
    public NewestState(
            AppliedState state,
            GroupClock clock,
            Batcher batcher,
            ApplyProgress progress,
            ReplicaCounters counters,
            long deadlineMillis) {
        this.state = state;
        this.clock = clock;
        this.batcher = batcher;
        this.progress = progress;
        this.counters = counters;
        this.deadlineMillis = deadlineMillis;
    }

    @Override
    public @Nullable String failure() {
        String failure = state.failure();
        if (failure != null || clock.isSet()) {
            return failure;
        }
        // All nodes have just started, so an expired key could be returned.
        return "this node does not know the group's time yet";
    }

    @Override
    public void whenApplied(long index, Consumer<Boolean> action) {
        var _ = progress.whenApplied(index, deadlineMillis, action);
    }

    @Override
    public LinearizableRead.Attempt attempt(int database, int number, Query query, long sinceMillis) {
        return state.read(group -> {
            long millis = sinceMillis == 0 ? clock.millis() : sinceMillis;
            NumberedView view = state.strictView(group, database, number, millis);
            Reply answer = query.answer(view);
            Reply reply = view.sawSleeper() ? Errors.ASLEEP : answer;
            counters.countLookups(view);
            long index = progress.visibleIndex();
            long applied = progress.appliedIndex();
            // Staleness 0: the query sees everything that was committed when it arrived.
            ReadPosition shown = new ReadPosition(state.incarnation(), index, applied >= index, 0);
            return new LinearizableRead.Attempt(reply, shown, view.sawUnconfirmedExpiry(), applied, view.nowMillis());
        });
    }

    @Override
    public <T> void readSoon(Supplier<T> reads, Executor back, Consumer<T> then) {
        var _ = state.lock().readSoon(reads, back, then);
    }

    @Override
    public void afterExpiry(int database, long appliedIndex, Consumer<Boolean> action) {
        if (batcher.isLeading()) {
            batcher.add(ActiveExpiry.sectionFor(database, state.groupLevel()), action);
        } else {
            // The leader proposes the Expire section on its own, as soon as the key has expired by its clock.
            var _ = progress.whenApplied(appliedIndex + 1, deadlineMillis, action);
        }
    }
}
