// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.hooks;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The simulator's side of the hooks for threads, time and randomness. Only simulated threads call it. */
public interface ThreadHandler {
    long nanoTime();

    /** The calling process's wall clock, in nanoseconds since 1970. */
    long wallNanos();

    long randomLong();

    /** The thread that the calling code takes itself to be: the platform thread, if it runs on a stand-in. */
    Thread currentThread();

    /** An id that does not depend on earlier scenarios. */
    long threadId(Thread thread);

    /** Lets other threads run while the caller spins. */
    void spin();

    /** May let other threads run, because the caller has just released a lock or handed something over. */
    void preemptionPoint(int site);

    /** Starts a stand-in for a platform thread, and returns it; null for the JDK's own threads, which stay real. */
    @Nullable
    Thread startStandIn(Thread thread);

    /** Returns the scheduler of a virtual thread that is being created. */
    Executor schedulerFor(Thread virtual);

    /** Runs the timeout of a thread that has just parked. Unlike the other methods, this runs on the carrier. */
    Future<?> scheduleTimeout(Runnable timeout, long nanos);

    /** Runs a task on a new thread of the calling process. */
    Future<?> runAfter(Runnable task, long nanos);

    /** Never returns if the caller's process was killed while it waited on a monitor. */
    void afterWait();

    /** The calling process's copy of the static fields of a class. */
    Object[] statics(int classNumber, int length);

    void beginInitializer(String className);

    void endInitializer();

    /** Ends the scenario, because simulated code has done something that the simulator cannot control. */
    void escaped(String what);
}
