// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Event loops that serve a single connection each. Unlike a shared loop, such a loop may block on a lock or the disk,
 * since that delays only its own connection. Entries and their replies are therefore handled on the thread that reads
 * them (ADR 0049).
 *
 * <p>Loops are created on demand, up to a limit, and reused. Thread-safe.
 */
public final class DedicatedLoops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DedicatedLoops.class);

    private final int loopsMax;
    private final List<EventLoop> all = new ArrayList<>();
    private final Deque<EventLoop> free = new ArrayDeque<>();
    private boolean isClosed;

    private static final class LoopThread extends FastThreadLocalThread {
        private final EventLoop loop;
        // For this thread only.
        private boolean allowsSync;

        LoopThread(Runnable work, String name, EventLoop loop) {
            super(work, name);
            this.loop = loop;
            setDaemon(true);
        }
    }

    DedicatedLoops(int loopsMax) {
        this.loopsMax = loopsMax;
    }

    /** Whether the calling thread belongs to a dedicated loop. */
    public static boolean isCurrent() {
        return Thread.currentThread() instanceof LoopThread;
    }

    /** The calling thread's dedicated loop; null if it has none. */
    public static @Nullable EventLoop current() {
        return Thread.currentThread() instanceof LoopThread thread ? thread.loop : null;
    }

    /** Runs an action on the current loop, and allows the log to sync its entries there; see {@link #loopForSync}. */
    public static void runAllowingSync(Runnable action) {
        LoopThread thread = (LoopThread) Thread.currentThread();
        thread.allowsSync = true;
        try {
            action.run();
        } finally {
            thread.allowsSync = false;
        }
    }

    /**
     * The current loop if the caller runs within {@link #runAllowingSync}; otherwise null. Its tasks may block, and
     * run once it has handled the messages that it has read.
     */
    public static @Nullable Executor loopForSync() {
        return Thread.currentThread() instanceof LoopThread thread && thread.allowsSync ? thread.loop : null;
    }

    /** A loop for the caller's exclusive use until it is released; empty if none is left. */
    public synchronized Optional<EventLoop> acquire() {
        if (isClosed || (free.isEmpty() && all.size() == loopsMax)) {
            return Optional.empty();
        }
        if (!free.isEmpty()) {
            return Optional.of(free.pop());
        }
        String name = "meridian-link-" + (all.size() + 1);
        AtomicReference<EventLoop> created = new AtomicReference<>();
        // The thread is created with the loop's first task.
        ThreadFactory thread = work -> new LoopThread(work, name, Objects.requireNonNull(created.get()));
        try {
            all.add(new SingleThreadIoEventLoop(null, thread, NioIoHandler.newFactory()));
            created.set(all.getLast());
            return Optional.of(all.getLast());
        } catch (ChannelException noDescriptors) {
            LOG.warn("a connection between nodes gets no thread of its own: {}", noDescriptors.toString());
            return Optional.empty();
        }
    }

    /**
     * Releases a loop whose connection has closed. It is reused only after its pending tasks, which may be blocked,
     * have run.
     */
    public void release(EventLoop loop) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            loop.execute(() -> free(loop));
        }
    }

    private synchronized void free(EventLoop loop) {
        free.push(loop);
    }

    /** Starts shutting down all loops without waiting, because one may be blocked on a hung disk. */
    @Override
    public synchronized void close() {
        isClosed = true;
        for (EventLoop loop : all) {
            var _ = loop.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        }
    }
}
