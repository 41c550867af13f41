// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import io.meridian.store.Replica;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs background tasks while this node leads a group. Thread-safe.
 *
 * <p>The owner calls {@link #runWhileLeader} on every tick of its timer. A task therefore starts within a tick of an
 * election, and starts again after it returns or fails. There is no thread while there is nothing to do.
 *
 * <p>The owner of work that may keep failing counts its {@link Attempts} under a {@link RetryPolicy}.
 *
 * <p>Losing leadership does not interrupt a task, which may have to finish a step: the task polls its {@link Tenure}.
 * A deposed leader's task can overlap with the new leader's, so its effects must be fenced or idempotent.
 */
public final class LeaderTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);

    private final NodeClock clock;
    /** By task name; guarded by the monitor. */
    private final Map<String, Thread> threads = new HashMap<>();

    private volatile boolean isStopped;

    public LeaderTasks(NodeClock clock) {
        this.clock = clock;
    }

    /** Work that only a group's leader does. */
    @FunctionalInterface
    public interface Task {
        /** Returns when the work is done, or soon after the tenure is lost. */
        void run(Tenure tenure) throws InterruptedException;
    }

    /** A task's view of this node's leadership. */
    @FunctionalInterface
    public interface Tenure {
        /** Whether the replica is still the leader and the tasks have not been stopped. */
        boolean isHeld();
    }

    /**
     * Starts a task if the replica is the leader and no task of this name is running. Does not block.
     *
     * @param name also names the thread; include the group in it to run one task per group
     */
    public void runWhileLeader(String name, Replica replica, Task task) {
        runWhile(name, replica::isLeader, task);
    }

    /** Like {@link #runWhileLeader}, for a task that depends on another condition. */
    public synchronized void runWhile(String name, BooleanSupplier isLeader, Task task) {
        Tenure tenure = () -> !isStopped && isLeader.getAsBoolean();
        if (!isRunning(name) && tenure.isHeld()) {
            threads.put(name, Thread.ofPlatform().daemon().name(name).start(() -> run(name, task, tenure)));
        }
    }

    private void run(String name, Task task, Tenure tenure) {
        try {
            task.run(tenure);
        } catch (InterruptedException _) {
            LOG.debug("leader task '{}' was interrupted: the node is stopping", name);
        } catch (RuntimeException | Error thrown) {
            LOG.error("leader task '{}' failed and will be retried", name, thrown);
        } finally {
            forget(name);
        }
    }

    /** A finished thread still references its task, and so would keep a dropped replica on the heap. */
    private synchronized void forget(String name) {
        threads.remove(name);
    }

    public synchronized boolean isRunning(String name) {
        return threads.containsKey(name);
    }

    /** Revokes all tenures and unparks the tasks without interrupting them; returns whether they finished in time. */
    public boolean stopGracefully(Duration timeout) throws InterruptedException {
        long deadline = clock.nanos() + timeout.toNanos();
        List<Thread> stopping = revoke();
        stopping.forEach(LockSupport::unpark);
        boolean haveFinished = true;
        for (Thread thread : stopping) {
            haveFinished &= thread.join(Duration.ofNanos(deadline - clock.nanos()));
        }
        return haveFinished;
    }

    /** Revokes all tenures and interrupts the tasks; does not wait for them. */
    @Override
    public void close() {
        revoke().forEach(Thread::interrupt);
    }

    private synchronized List<Thread> revoke() {
        isStopped = true;
        return List.copyOf(threads.values());
    }
}
