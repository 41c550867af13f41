// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.handoff;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.dsl.Disruptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.locks.Lock;

/**
 * Puts a {@link CallerRunsQueue} in the place of one of JRaft's disruptors, with JRaft's own events and handler. These
 * are private, so every method throws IllegalStateException if an upgrade has changed them.
 */
public final class RaftQueues {
    private RaftQueues() {}

    /** Replaces the queue of proposed tasks. Call it while the node starts, before it can be given a task. */
    public static CallerRunsQueue<?> replaceTaskQueue(NodeImpl node) {
        try {
            return replace(node, NodeImpl.class, "applyDisruptor", "applyQueue", "LogEntryAndClosure", () -> {});
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of JRaft queues its tasks differently", changed);
        }
    }

    /** Replaces the queue of changes to the log's storage. Call it right after the log manager has started. */
    public static CallerRunsQueue<?> replaceDiskQueue(LogManagerImpl log) {
        try {
            Method report =
                    LogManagerImpl.class.getDeclaredMethod("reportError", int.class, String.class, Object[].class);
            report.setAccessible(true);
            return replace(log, LogManagerImpl.class, "disruptor", "diskQueue", "StableClosureEvent", () -> {
                try {
                    report.invoke(log, -1, "a change to the log has failed", new Object[0]);
                } catch (ReflectiveOperationException failed) {
                    throw new IllegalStateException("the log could not be stopped", failed);
                }
            });
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of JRaft queues its log's changes differently", changed);
        }
    }

    /** The reentrant lock that an append takes. Other threads may hold it while they read from the disk. */
    public static Lock writeLockOf(LogManagerImpl log) {
        try {
            return (Lock) field(LogManagerImpl.class, "writeLock").get(log);
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of JRaft locks its log differently", changed);
        }
    }

    // The factory and the handler are for the same private type of event.
    @SuppressWarnings("unchecked")
    private static CallerRunsQueue<?> replace(
            Object owner, Class<?> type, String disruptorName, String ringName, String eventName, Runnable onFailure)
            throws ReflectiveOperationException {
        Field ring = field(type, ringName);
        RingBuffer<?> original = (RingBuffer<?>) ring.get(owner);
        if (original == null || original.getCursor() >= 0) {
            throw new IllegalStateException("this version of JRaft uses " + ringName + " at another time");
        }
        var events =
                (EventFactory<Object>) constructor(type, eventName + "Factory").newInstance();
        var handler = (EventHandler<Object>)
                constructor(type, eventName + "Handler", type).newInstance(owner);
        // Ends its thread. JRaft shuts it down once more with the node, which has no effect.
        ((Disruptor<?>) field(type, disruptorName).get(owner)).halt();
        CallerRunsQueue<Object> queue = new CallerRunsQueue<>(
                "JRaft-" + type.getSimpleName(), original.getBufferSize(), events, handler, onFailure);
        ring.set(owner, queue.ring());
        return queue;
    }

    private static Field field(Class<?> type, String name) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Constructor<?> constructor(Class<?> outer, String name, Class<?>... parameters)
            throws ReflectiveOperationException {
        Constructor<?> constructor = Class.forName(outer.getName() + "$" + name).getDeclaredConstructor(parameters);
        constructor.setAccessible(true);
        return constructor;
    }
}
