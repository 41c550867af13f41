// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import io.meridian.testkit.Link.Action;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** One direction of one connection: reads bytes, delays them as the link requires, and writes them. */
final class Pipe {
    private static final int CHUNK_BYTES = 32 * 1024;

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

    private final BlockingQueue<Chunk> inFlight;
    private final Socket from;
    private final Socket to;
    private final Link link;

    /** Why the stream has ended; {@code FORWARD} if the sender ended it. */
    private volatile Action action = Action.FORWARD;

    private Pipe(Socket from, Socket to, Link link) {
        this.from = from;
        this.to = to;
        this.link = link;
        this.inFlight = new LinkedBlockingQueue<>(link.chunksMax());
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
                byte[] bytes = Arrays.copyOf(buffer, count);
                action = link.actionFor(bytes);
                if (action != Action.FORWARD) {
                    break;
                }
                inFlight.put(new Chunk(bytes, link.admit(count)));
            }
            inFlight.put(new Chunk(new byte[0], link.admit(0)));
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
        for (Chunk chunk = nextArrival(); !chunk.isEnd(); chunk = nextArrival()) {
            // Keep draining after a failed write. The sender learns of the close from the other direction.
            isWritable = isWritable && send(chunk.bytes);
        }
        try {
            if (action == Action.FORWARD) {
                to.shutdownOutput();
            } else {
                disconnect();
            }
        } catch (IOException _) {
            // The other end has already closed the connection.
        }
    }

    private Chunk nextArrival() throws InterruptedException {
        Chunk chunk = inFlight.take();
        while (chunk.arrivalNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(chunk.arrivalNanos - System.nanoTime());
        }
        link.await();
        return chunk;
    }

    /** Closes the sender's side first, so that the sender has been told by the time the receiver notices. */
    private void disconnect() throws IOException {
        try (to;
                from) {
            if (action == Action.RESET) {
                // Java would otherwise send a FIN before it closes the socket.
                from.setSoLinger(true, 0);
            } else if (action == Action.DRAIN) {
                from.shutdownOutput();
                from.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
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
