// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.geo;

import io.meridian.bench.system.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** A TCP proxy that delays traffic in each direction and counts its bytes. */
final class DelayProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 * 1024;
    /** Far more than senders keep in flight, because a full queue would add to the delay. */
    private static final int CHUNKS_MAX = 4096;

    /** An edge opens a connection for each of its clients, hundreds at once. */
    private static final int BACKLOG = 1024;

    private final ServerSocket listener;
    private final int targetPort;
    private final long oneWayNanos;
    private final LongAdder bytes = new LongAdder();
    // Virtual threads, so that an interrupt closes the socket that a thread is blocked on.
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** The bytes of one read; an empty array marks the end of the stream. */
    private static final class Chunk {
        final long dueNanos;
        final byte[] bytes;

        Chunk(long dueNanos, byte[] bytes) {
            this.dueNanos = dueNanos;
            this.bytes = bytes;
        }
    }

    DelayProxy(int targetPort, Duration oneWay) {
        this.targetPort = targetPort;
        this.oneWayNanos = oneWay.toNanos();
        try {
            listener = new ServerSocket(Ports.next(), BACKLOG, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The TCP payload bytes so far, excluding TCP and IP headers. */
    long bytes() {
        return bytes.sum();
    }

    private void accept() {
        try (listener) {
            while (true) {
                Socket caller = listener.accept();
                threads.execute(() -> connect(caller));
            }
        } catch (IOException | RejectedExecutionException e) {
            if (!threads.isShutdown()) {
                throw new IllegalStateException("the proxy cannot accept connections", e);
            }
        }
    }

    private void connect(Socket caller) {
        try (caller;
                Socket callee = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            threads.execute(() -> forward(callee, caller));
            forward(caller, callee);
        } catch (IOException | RejectedExecutionException down) {
            // The node is down or the proxy was closed; the caller sees its connection close.
            return;
        }
    }

    /** Forwards one direction until it ends, then closes the destination socket. */
    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_MAX);
        Thread reader = Thread.ofVirtual().start(() -> read(from, inFlight));
        try (to) {
            Chunk chunk;
            do {
                chunk = inFlight.take();
                TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime()); // the simulated latency
                to.getOutputStream().write(chunk.bytes);
            } while (chunk.bytes.length > 0);
        } catch (IOException | InterruptedException ended) {
            reader.interrupt();
        }
    }

    private void read(Socket from, BlockingQueue<Chunk> inFlight) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            int length;
            do {
                length = readOrEnd(from, buffer);
                bytes.add(length);
                inFlight.put(new Chunk(System.nanoTime() + oneWayNanos, Arrays.copyOf(buffer, length)));
            } while (length > 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns 0 if the connection was closed or reset. */
    private static int readOrEnd(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException broken) {
            return 0;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
