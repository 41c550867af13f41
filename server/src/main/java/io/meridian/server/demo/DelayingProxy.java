// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP proxy on a loopback port that delays the bytes in both directions, like a long cable. */
public final class DelayingProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayingProxy.class);

    private static final int BACKLOG = 1_024;
    private static final int CHUNK_BYTES = 16 * 1024;
    /** The bytes on the cable in one direction are bounded by this many reads. */
    private static final int CHUNKS_MAX = 256;
    /** How soon the bytes on the cable notice that the delay has been shortened. */
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ServerSocket listener;
    private final Supplier<Optional<InetSocketAddress>> target;
    private final LongSupplier oneWayNanos;
    // Virtual threads, so that an interrupt closes the socket that a thread is blocked on.
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** The bytes of one read; none mark the end of the stream. */
    private record Chunk(long sentNanos, ByteBuffer bytes) {}

    /**
     * Starts to listen.
     *
     * @param port 0 selects a free port
     * @param target where a new connection leads; if empty, the connection is closed
     */
    public DelayingProxy(int port, Supplier<Optional<InetSocketAddress>> target, LongSupplier oneWayNanos)
            throws IOException {
        this.listener = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
        this.target = target;
        this.oneWayNanos = oneWayNanos;
        threads.execute(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = listener.accept();
                try {
                    threads.execute(() -> connect(caller));
                } catch (RejectedExecutionException _) {
                    caller.close();
                    return;
                }
            }
        } catch (IOException ended) {
            LOG.debug("the proxy on port {} accepts no more connections", port(), ended);
        }
    }

    private void connect(Socket caller) {
        try (caller;
                Socket callee = new Socket()) {
            callee.connect(target.get().orElseThrow(() -> new ConnectException("there is no target")));
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            Future<?> replies = threads.submit(() -> forward(callee, caller));
            forward(caller, callee);
            replies.get();
        } catch (IOException | InterruptedException | ExecutionException | RejectedExecutionException ended) {
            LOG.debug("closing a connection to port {}", port(), ended);
        }
    }

    /** Forwards one direction until it ends. */
    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> cable = new ArrayBlockingQueue<>(CHUNKS_MAX);
        Thread reader = Thread.ofVirtual().start(() -> read(from, cable));
        try {
            for (Chunk chunk = awaitDue(cable.take()); chunk.bytes().hasRemaining(); chunk = awaitDue(cable.take())) {
                to.getOutputStream().write(chunk.bytes().array());
            }
            to.shutdownOutput();
        } catch (IOException ended) {
            LOG.debug("a connection to port {} broke", port(), ended);
            reader.interrupt();
        } catch (InterruptedException _) {
            reader.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    private Chunk awaitDue(Chunk chunk) throws InterruptedException {
        while (true) {
            long left = oneWayNanos.getAsLong() - (System.nanoTime() - chunk.sentNanos());
            if (left <= 0) {
                return chunk;
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(left, RECHECK_NANOS));
        }
    }

    private static void read(Socket from, BlockingQueue<Chunk> cable) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            int length;
            do {
                length = readOrEnd(from, buffer);
                cable.put(new Chunk(System.nanoTime(), ByteBuffer.wrap(Arrays.copyOf(buffer, length))));
            } while (length > 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns 0 if the connection was closed or reset. */
    private static int readOrEnd(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException _) {
            return 0;
        }
    }

    /** Closes the port and all connections; the bytes on the cable are lost. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        try {
            listener.close();
        } catch (IOException failed) {
            LOG.debug("cannot close port {}", port(), failed);
        }
    }
}
