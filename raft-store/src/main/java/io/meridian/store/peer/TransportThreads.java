// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.meridian.store.timer.IdlePools;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of one node's transport ({@link #start}), or of all transports in a process ({@link #startForMany}).
 *
 * <p>Snapshots have two pools of their own: an InstallSnapshot occupies a thread until the whole snapshot has arrived,
 * and requests its chunks from the other node's file pool. With one pool for both, two nodes could deadlock.
 */
public final class TransportThreads implements AutoCloseable {
    private static final int CONTROL_THREADS = 4;
    private static final int FILE_THREADS = 4;
    private static final int INSTALL_THREADS = 64;
    private static final int QUEUED_MAX = 16_384;
    /**
     * Limit (peers): Peer connections with a dedicated thread | {DEDICATED_MAX} | They share threads, and entries take
     * slightly longer
     *
     * <p>Enough for a node with a dozen peers: one loop for the entries to each, and one for each incoming connection.
     */
    private static final int DEDICATED_MAX = 64;

    private final DedicatedLoops dedicated;
    private final EventLoopGroup eventLoops;
    private final ThreadPoolExecutor control;
    private final ThreadPoolExecutor files;
    private final ThreadPoolExecutor installs;
    private final FixedThreadsExecutorGroup acknowledgements;

    /** The shared loops, which hand an accepted connection to a dedicated loop if one is free. */
    private static final class SharedLoops extends MultiThreadIoEventLoopGroup {
        private final DedicatedLoops dedicated;

        SharedLoops(int threads, DedicatedLoops dedicated) {
            super(threads, new DefaultThreadFactory("meridian-peer-io", true), NioIoHandler.newFactory());
            this.dedicated = dedicated;
        }

        // Applies to every accepted connection: only its first frame shows whether it carries entries, and gRPC cannot
        // move it then.
        @Override
        public ChannelFuture register(Channel channel) {
            boolean isAccepted = channel.parent() != null;
            EventLoop loop = isAccepted ? dedicated.acquire().orElse(null) : null;
            if (loop == null) {
                return super.register(channel);
            }
            ChannelFuture registered = loop.register(channel);
            var _ = channel.closeFuture().addListener(_ -> dedicated.release(loop));
            return registered;
        }
    }

    private TransportThreads(int eventLoopThreads, int dedicatedMax) {
        dedicated = new DedicatedLoops(dedicatedMax);
        eventLoops = new SharedLoops(eventLoopThreads, dedicated);
        control = pool("meridian-peer-control", CONTROL_THREADS, QUEUED_MAX);
        files = pool("meridian-peer-files", FILE_THREADS, QUEUED_MAX);
        installs = pool("meridian-peer-install", INSTALL_THREADS, QUEUED_MAX);
        acknowledgements = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                Math.max(2, Runtime.getRuntime().availableProcessors()), "meridian-append", QUEUED_MAX, true);
    }

    /** Starts the threads of one node. Close them after every transport and server that uses them. */
    public static TransportThreads start(int eventLoopThreads) {
        return new TransportThreads(eventLoopThreads, DEDICATED_MAX);
    }

    /**
     * Starts the threads for many nodes in one process. They have hundreds of connections, so none gets a dedicated
     * thread.
     */
    public static TransportThreads startForMany(int eventLoopThreads) {
        return new TransportThreads(eventLoopThreads, 0);
    }

    public DedicatedLoops dedicated() {
        return dedicated;
    }

    /**
     * The event loops for both ends of peer connections. Accepted connections get dedicated loops while any are free.
     */
    public EventLoopGroup eventLoops() {
        return eventLoops;
    }

    /** Runs votes, read index and connection events: short tasks that may block on a group's lock or an fsync. */
    public Executor control() {
        return control;
    }

    public Executor files() {
        return files;
    }

    public Executor installs() {
        return installs;
    }

    /**
     * Handles replies to heartbeats, and replies to entries read by a shared loop. One pool, or every replica would
     * create its own.
     */
    public FixedThreadsExecutorGroup acknowledgements() {
        return acknowledgements;
    }

    @Override
    public void close() {
        control.shutdown();
        files.shutdown();
        installs.shutdownNow();
        acknowledgements.shutdownGracefully();
        dedicated.close();
        eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }

    /** Creates a serial executor whose thread exists only while it has work. Its owner must shut it down. */
    public static ExecutorService single(String name) {
        return pool(name, 1, QUEUED_MAX);
    }

    /**
     * Creates a pool whose threads exit when idle. When its queue is full, the sender is told that the node is busy.
     */
    private static ThreadPoolExecutor pool(String name, int threads, int queuedMax) {
        AtomicInteger number = new AtomicInteger();
        ThreadFactory factory = task -> {
            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
        return IdlePools.of(factory, threads, queuedMax);
    }
}
