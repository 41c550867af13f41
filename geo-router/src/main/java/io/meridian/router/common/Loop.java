// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop as the router uses it: tasks, timers, and actions that run at the end of an iteration.
 *
 * <p>{@link #run} and the timers may be used from any thread, everything else only on the loop's own.
 */
public final class Loop {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);

    private final ScheduledExecutorService executor;
    private final long origin;
    private List<Runnable> endActions = new ArrayList<>();
    private List<Runnable> spareActions = new ArrayList<>();
    private boolean endScheduled;
    private long iteration;

    /** @param origin unique across nodes and restarts */
    public Loop(ScheduledExecutorService executor, long origin) {
        this.executor = executor;
        this.origin = origin;
    }

    /**
     * Runs the action when the current iteration ends: after all commands read in it were executed, or after all
     * replies of one batch were delivered. An action that is added twice runs twice.
     */
    public void atIterationEnd(Runnable action) {
        endActions.add(action);
        if (!endScheduled) {
            endScheduled = true;
            executor.execute(this::endIteration);
        }
    }

    /** The number of the current iteration. */
    public long iteration() {
        return iteration;
    }

    /**
     * Starts a new iteration, so that later commands reuse nothing that was cached for earlier ones. An iteration
     * without an end action ends only here.
     */
    public void readEnded() {
        iteration++;
    }

    private void endIteration() {
        endScheduled = false;
        iteration++;
        List<Runnable> actions = endActions;
        endActions = spareActions;
        spareActions = actions;
        for (Runnable action : actions) {
            try {
                action.run();
            } catch (RuntimeException | Error failed) {
                // The other actions must still run, once each: they send other groups' batches and other replies.
                LOG.error("an action at the end of an event loop iteration failed", failed);
            }
        }
        actions.clear();
    }

    /** Runs the action on the loop's thread, or drops it if the loop has stopped, and its sessions with it. */
    public void run(Runnable action) {
        try {
            runOrReject(action);
        } catch (RejectedExecutionException rejected) {
            if (!executor.isShutdown()) {
                throw rejected;
            }
        }
    }

    /** Like {@link #run}, but a stopped loop throws RejectedExecutionException. */
    public void runOrReject(Runnable action) {
        executor.execute(action);
    }

    public void schedule(Runnable action, long delayMillis) {
        var _ = scheduleCancellable(action, delayMillis);
    }

    /** Schedules an action that is usually cancelled; cancelling it frees its memory immediately. */
    public Future<?> scheduleCancellable(Runnable action, long delayMillis) {
        return executor.schedule(action, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** The origin of this loop's batches to a group. It differs per group, so origin and sequence identify a batch. */
    public long origin(int routeOrdinal) {
        long own = origin ^ ((long) routeOrdinal << Integer.SIZE);
        return own == 0 ? 1 : own;
    }
}
