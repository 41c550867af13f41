// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.network;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** One direction of one connection: reads bytes, delays them as the link requires, and writes them. */
final class Pipe {
    private static final int CHUNK_BYTES = 32 * 1024;

    /** The maximum number of chunks in flight: 8 MiB, like the kernel's buffers on a long-distance link. */
    private static final int CHUNKS_MAX = 256;

    /** Bytes and their arrival time. An empty chunk marks the end of the stream. */
    private static final class Chunk {
        private final byte[] bytes;
        private final long arrivalNanos;

        private Chunk(byte[] bytes, long arrivalNanos) {
            this.bytes = bytes;
            this.arrivalNanos = arrivalNanos;
        }

        private boolean isEnd() {
            return bytes.length == 0;
        }
    }

    private final BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_MAX);
    private final Socket from;
    private final Socket to;
    private final Link link;

    private Pipe(Socket from, Socket to, Link link) {
        this.from = from;
        this.to = to;
        this.link = link;
    }

    /** Forwards all bytes, and then the end of the stream. Blocks. */
    static void run(Socket from, Socket to, Link link) {
        Pipe pipe = new Pipe(from, to, link);
        Thread reader = Thread.ofVirtual().name("pipe").start(pipe::read);
        try {
            pipe.write();
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void read() {
        try {
            byte[] buffer = new byte[CHUNK_BYTES];
            for (int count = receive(buffer); count >= 0; count = receive(buffer)) {
                inFlight.put(new Chunk(Arrays.copyOf(buffer, count), link.arrivalNanos(count)));
            }
            inFlight.put(new Chunk(new byte[0], 0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads bytes; returns -1 at the end of the stream or after a connection reset. */
    private int receive(byte[] buffer) {
        try {
            return from.getInputStream().read(buffer);
        } catch (IOException reset) {
            return -1;
        }
    }

    private void write() throws InterruptedException {
        boolean isWritable = true;
        for (Chunk chunk = inFlight.take(); !chunk.isEnd(); chunk = inFlight.take()) {
            for (long left = chunk.arrivalNanos - System.nanoTime();
                    left > 0;
                    left = chunk.arrivalNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            link.await();
            // Keep draining after a failed write. The sender learns of the close from the other direction.
            isWritable = isWritable && send(chunk.bytes);
        }
        link.await();
        try {
            to.shutdownOutput();
        } catch (IOException closed) {
            // The receiver has already closed the connection.
            return;
        }
    }

    private boolean send(byte[] bytes) {
        try {
            to.getOutputStream().write(bytes);
            return true;
        } catch (IOException closed) {
            return false;
        }
    }
}
