// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Replica.ReadCompletion;
import io.meridian.engine.entry.Replica.ReadPosition;
import io.meridian.time.NodeClock;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable read: waits for a round of {@link ReadIndexes} and for its index, then runs.
 *
 * <p>A key that has expired by this node's clock may not have by a later leader's, or may be extended by an earlier
 * entry that is not committed yet. A query that met such a key is therefore answered only after an entry with a later
 * group time; it then runs again, as of its original time.
 */
public final class LinearizableRead implements ReadIndexes.Read {
    private final State state;
    private final NodeClock nodeClock;
    private final int database;
    private final int number;
    private final Query query;
    private final Executor reader;
    private final ReadCompletion completion;
    private final long deadlineNanos;
    // The group time of the first attempt; 0 before it. Accessed by one thread after another.
    private volatile long sinceMillis;

    public LinearizableRead(
            State state,
            int database,
            int number,
            Query query,
            Executor reader,
            ReadCompletion completion,
            long deadlineNanos,
            NodeClock nodeClock) {
        this.state = state;
        this.database = database;
        this.number = number;
        this.query = query;
        this.reader = reader;
        this.completion = completion;
        this.deadlineNanos = deadlineNanos;
        this.nodeClock = nodeClock;
    }

    /** The state that is read. */
    interface State {
        /** Why the state can no longer be read; null while it can. */
        @Nullable
        String failure();

        /** Calls the action, on any thread, with whether the index was applied in time. */
        void whenApplied(long index, Consumer<Boolean> action);

        /**
         * Runs the query once; throws if the state is temporarily unreadable.
         *
         * @param sinceMillis 0 on the first attempt, which evaluates expiry at the current time. Later attempts
         *     pass the first one's time; with the current time, each could meet yet another expired key
         */
        Attempt attempt(int database, int number, Query query, long sinceMillis);

        /** See {@link io.meridian.engine.entry.Replica#readSoon(Supplier, Executor, Consumer)}. */
        <T> void readSoon(Supplier<T> reads, Executor back, Consumer<T> then);

        /**
         * Calls the action after the leader's next entry that removes the database's expired keys, with whether it was
         * applied. Any thread, possibly before returning.
         */
        void afterExpiry(int database, long appliedIndex, Consumer<Boolean> action);
    }

    /**
     * The result of one run of the query.
     *
     * @param appliedIndex the highest index whose effects the reply reflects completely
     */
    record Attempt(Reply reply, ReadPosition shown, boolean metUnsettled, long appliedIndex, long sinceMillis) {}

    @Override
    public void confirmed(ReadIndexes.Indexes indexes) {
        state.whenApplied(indexes.committed(), isApplied -> {
            if (isApplied) {
                start();
            } else {
                failed("committed entries were not applied within the deadline");
            }
        });
    }

    private void start() {
        try {
            reader.execute(this::read);
        } catch (RejectedExecutionException closed) {
            failed("the node is stopping");
        }
    }

    private void read() {
        String failure = state.failure();
        if (failure != null) {
            failed(failure);
            return;
        }
        if (query.isShort()) {
            // This thread is shared, so it must not block on the lock.
            state.readSoon(this::attempt, reader, Runnable::run);
        } else {
            attempt().run();
        }
    }

    /** Runs the query and returns the follow-up action, which needs no lock. */
    private Runnable attempt() {
        try {
            Attempt attempt = state.attempt(database, number, query, sinceMillis);
            return () -> conclude(attempt);
        } catch (CommandException notNow) {
            return () -> failed(String.valueOf(notNow.getMessage()));
        }
    }

    private void conclude(Attempt attempt) {
        if (!attempt.metUnsettled()) {
            completion.done(attempt.reply(), attempt.shown());
        } else if (nodeClock.nanos() - deadlineNanos > 0) {
            failed("a key has expired, and its removal took too long");
        } else {
            state.afterExpiry(database, attempt.appliedIndex(), wasRemoved -> {
                if (wasRemoved) {
                    sinceMillis = attempt.sinceMillis();
                    start();
                } else {
                    failed("a key has expired, and its removal failed");
                }
            });
        }
    }

    @Override
    public void failed(String reason) {
        completion.failed(reason);
    }
}
