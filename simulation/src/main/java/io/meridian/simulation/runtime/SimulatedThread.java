// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import java.util.concurrent.Executor;

/** The scheduler's state of one virtual thread. The JDK passes it the thread's continuation whenever that can run. */
final class SimulatedThread implements Executor {
    final int id;
    final Thread virtual;
    final SimulatedProcess process;
    private final Scheduler scheduler;

    /** What {@code Thread.currentThread()} returns outside the JDK. */
    Thread visible;

    Runnable continuation = () -> {};
    long notBeforeNanos;
    boolean isSlow;
    int spins;

    SimulatedThread(int id, Thread virtual, SimulatedProcess process, Scheduler scheduler) {
        this.id = id;
        this.virtual = virtual;
        this.visible = virtual;
        this.process = process;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable next) {
        continuation = next;
        scheduler.wake(this);
    }

    @Override
    public String toString() {
        return "thread '" + visible.getName() + "' of " + process.name();
    }
}
