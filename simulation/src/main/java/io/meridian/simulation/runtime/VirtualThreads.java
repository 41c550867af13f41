// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import io.meridian.simulation.patch.UnknownJdkException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Access to the internals of the JDK's virtual threads. */
final class VirtualThreads {
    private static final VarHandle STATE;
    private static final VarHandle IS_UNBLOCKABLE;
    private static final VarHandle NEXT;
    private static final VarHandle SCHEDULER;
    private static final VarHandle STAND_IN;
    private static final MethodHandle TAKE_UNBLOCKABLE;
    private static final MethodHandle UNBLOCK;
    private static final int BLOCKED;
    private static final int WAIT;
    private static final int TIMED_WAIT;

    static {
        try {
            Class<?> type = Class.forName("java.lang.VirtualThread");
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            STATE = lookup.findVarHandle(type, "state", int.class);
            IS_UNBLOCKABLE = lookup.findVarHandle(type, "onWaitingList", boolean.class);
            NEXT = lookup.findVarHandle(type, "next", type);
            SCHEDULER = lookup.findVarHandle(type, "scheduler", Executor.class);
            STAND_IN = lookup.findVarHandle(Thread.class, "standIn", Thread.class);
            TAKE_UNBLOCKABLE = lookup.findStatic(type, "takeVirtualThreadListToUnblock", MethodType.methodType(type));
            UNBLOCK = lookup.findVirtual(type, "unblock", MethodType.methodType(void.class));
            BLOCKED =
                    (int) lookup.findStaticVarHandle(type, "BLOCKED", int.class).get();
            WAIT = (int) lookup.findStaticVarHandle(type, "WAIT", int.class).get();
            TIMED_WAIT = (int)
                    lookup.findStaticVarHandle(type, "TIMED_WAIT", int.class).get();
        } catch (ReflectiveOperationException unknown) {
            throw new UnknownJdkException(unknown.toString());
        }
    }

    private VirtualThreads() {}

    /** Whether the thread waits to enter a monitor, or to be notified. */
    static boolean isAtMonitor(Thread thread) {
        int state = (int) STATE.getVolatile(thread);
        return state == BLOCKED || state == WAIT || state == TIMED_WAIT;
    }

    /** Whether the JVM has chosen the thread to enter a monitor next. */
    static boolean isUnblockable(Thread thread) {
        return (boolean) IS_UNBLOCKABLE.getVolatile(thread);
    }

    /** Makes all unblockable threads runnable. It would block for ever if there were none. */
    static void unblockAll() {
        try {
            Thread thread = (Thread) TAKE_UNBLOCKABLE.invoke();
            while (thread != null) {
                Thread next = (Thread) NEXT.getAndSet(thread, null);
                IS_UNBLOCKABLE.setVolatile(thread, false);
                UNBLOCK.invoke(thread);
                thread = next;
            }
        } catch (Throwable failed) {
            throw new IllegalStateException("cannot unblock virtual threads", failed);
        }
    }

    /** The simulator's state of a thread; empty for one that is real or has not started. */
    static Optional<SimulatedThread> stateOf(Thread thread) {
        Thread virtual = thread.isVirtual() ? thread : (Thread) STAND_IN.get(thread);
        return Optional.ofNullable(virtual).map(found -> (SimulatedThread) (Executor) SCHEDULER.get(found));
    }
}
