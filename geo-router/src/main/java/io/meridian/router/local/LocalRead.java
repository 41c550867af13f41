// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.LockPause;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.metadata.Consistency;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A query on the local replica, for a local client or another node. It is first tried on a shared thread. If it turns
 * out to be expensive, it is restarted on a thread of {@link LongReads}.
 *
 * @param longReads the node's threads for expensive queries
 * @param number the numbered database (SELECT)
 */
public record LocalRead(LongReads longReads, Replica replica, int database, int number, Query query) {
    /** Receives the outcome of a query. */
    public interface Completion {
        /**
         * Called with the answer.
         *
         * @param nanos the query's run time, excluding the wait for the group's lock
         */
        void done(Reply reply, Replica.ReadPosition shown, long nanos);

        /** Called on any thread if nothing was read. The read may be retried. */
        void failed(String reason);

        /**
         * Called, on the thread of the first try, before an expensive query is queued for a long-read thread.
         *
         * @return false to abandon the query, in which case no further callback follows
         */
        boolean shouldContinue();

        /** Called when the query waits for the group's lock. It runs as soon as the lock is free. */
        default void waitsForLock() {}

        /** Whether the result is still needed. Called on the long-read thread before the query starts. */
        boolean isWanted();

        /**
         * Called if this replica cannot answer, but {@link #newest} can: the query met a just-expired key that another
         * node may still show, or the replica is staler than the level allows.
         */
        void unsettled();
    }

    /**
     * Reads the replica's current state.
     *
     * @param level the read's consistency; above eventual, the outcome may be {@link Completion#unsettled}
     * @param completionExecutor runs the completion of a query that is long or had to wait for the lock; any other
     *     completes on the calling thread before this returns
     */
    public void current(Consistency level, Executor completionExecutor, Completion completion) {
        CheckedQuery checked = CheckedQuery.timed(longReads.environment());
        FirstTry firstTry = tryShort(checked, level);
        if (!checked.isLocked()) {
            proceed(firstTry, level, completionExecutor, completion);
        } else if (!replica.readSoon(
                database,
                () -> tryShort(checked, level),
                completionExecutor,
                later -> proceed(later, level, completionExecutor, completion))) {
            completion.waitsForLock();
        }
    }

    /** The outcome of the first try on a shared thread. */
    private record FirstTry(@Nullable Reply reply, Replica.ReadPosition shown, long nanos, boolean isLong) {}

    private FirstTry tryShort(CheckedQuery checked, Consistency level) {
        long applied = replica.appliedIndex();
        Reply reply = checked.runShort(replica, database, number, query, level);
        return new FirstTry(
                reply,
                replica.readPosition(database, applied, checked.stalenessMillis()),
                checked.nanos(),
                checked.isLong());
    }

    private void proceed(FirstTry firstTry, Consistency level, Executor completionExecutor, Completion completion) {
        if (!firstTry.isLong) {
            complete(completion, firstTry.reply, firstTry.shown, firstTry.nanos);
        } else if (completion.shouldContinue()) {
            try {
                Query charged = charged();
                longReadExecutor(completion).execute(() -> readLong(charged, level, completionExecutor, completion));
            } catch (RejectedExecutionException _) {
                completion.failed("too many long queries are queued");
            }
        }
    }

    private void readLong(Query charged, Consistency level, Executor completionExecutor, Completion completion) {
        long applied = replica.appliedIndex();
        CheckedQuery checked = CheckedQuery.timed(longReads.environment());
        Reply reply = checked.run(replica, database, number, charged, level);
        Replica.ReadPosition shown = replica.readPosition(database, applied, checked.stalenessMillis());
        completionExecutor.execute(() -> complete(completion, reply, shown, checked.nanos()));
    }

    private static void complete(Completion completion, @Nullable Reply reply, Replica.ReadPosition shown, long nanos) {
        if (reply == null) {
            completion.unsettled();
        } else {
            completion.done(reply, shown, nanos);
        }
    }

    /**
     * Reads the newest committed state, as confirmed by the group's voters.
     *
     * @param shortExecutor runs the first try, and the completion of a short query
     * @param completionExecutor runs the completion of a long query
     */
    public void newest(Executor shortExecutor, Executor completionExecutor, Completion completion) {
        CheckedQuery checked = CheckedQuery.timed(longReads.environment());
        readNewest(checked.wrap(query, true), shortExecutor, completion, (reply, shown) -> {
            if (!checked.isLong()) {
                completion.done(reply, shown, checked.nanos());
            } else if (completion.shouldContinue()) {
                readNewest(
                        checked.wrap(charged(), false),
                        longReadExecutor(completion),
                        completion,
                        (later, seen) ->
                                completionExecutor.execute(() -> completion.done(later, seen, checked.nanos())));
            }
        });
    }

    private interface Done {
        void with(Reply reply, Replica.ReadPosition shown);
    }

    private void readNewest(Query wrapped, Executor reader, Completion completion, Done done) {
        replica.readLinearizable(database, number, wrapped, reader, new Replica.ReadCompletion() {
            @Override
            public void done(Reply reply, Replica.ReadPosition shown) {
                done.with(reply, shown);
            }

            @Override
            public void failed(String reason) {
                completion.failed(reason);
            }
        });
    }

    /** The executor for long queries. It skips a query whose result is no longer needed. */
    private Executor longReadExecutor(Completion completion) {
        return reading -> longReads.executorFor(replica, database).execute(() -> {
            if (completion.isWanted()) {
                reading.run();
            } else {
                completion.failed("the result is no longer needed");
            }
        });
    }

    /** The query as it is queued for a long-read thread now. */
    private Query charged() {
        long queuedNanos = longReads.environment().nanos();
        return keys -> longReads.isOverdue(database, queuedNanos) ? ScriptBudget.EXHAUSTED : runLong(keys);
    }

    /** Runs a long query and charges its time. An Error becomes the reply, so that the client is always answered. */
    private Reply runLong(KeyspaceView keys) {
        keys.scriptWork().limit(database, longReads.budgets().scriptSteps(database));
        long startNanos = longReads.environment().stopwatchNanos();
        try {
            return query.on(keys);
        } catch (Error broken) {
            return Reply.Failure.internalError(broken);
        } finally {
            LockPause pause = keys.pause();
            long nanos = longReads.environment().stopwatchNanos() - startNanos;
            longReads.budgets().charge(replica, database, nanos - (pause == null ? 0 : pause.nanos()));
        }
    }
}
