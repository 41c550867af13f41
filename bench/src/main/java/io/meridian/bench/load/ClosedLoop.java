// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** A single-threaded load generator for operations whose requests depend on earlier replies. */
public final class ClosedLoop {
    private static final int MESSAGE_BYTES_MAX = 64 << 10;
    private static final long IDLE_MILLIS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The operations of one connection. Replies are raw, in ISO 8859-1. */
    public interface Operations {
        /** The first request of a new operation. */
        byte[] first();

        /** The next request, or null if the operation is complete; throws IOException for an unexpected reply. */
        byte @Nullable [] after(String reply) throws IOException;

        /** The number of commands in the latest request; {@link #after} gets all their replies together. */
        default int commands() {
            return 1;
        }

        /** Runs on one of the clients whenever none has had a reply for two milliseconds. */
        default void idle() throws IOException {}

        /** What the report should say about this connection's work so far. */
        default Optional<String> remark() {
            return Optional.empty();
        }
    }

    private final Framing framing;
    private final Histogram latencies = new Histogram(3);
    private final ByteBuffer in = ByteBuffer.allocate(MESSAGE_BYTES_MAX);
    private long deadline;
    private int active;

    private ClosedLoop(Framing framing) {
        this.framing = framing;
    }

    /** Runs a connection for each client, and completes their last operations. The result counts operations. */
    public static Result run(Target target, Framing framing, List<Operations> clients, Duration time)
            throws IOException {
        return run(List.of(target), framing, clients, time);
    }

    /** The same, with the clients divided evenly among the targets. */
    public static Result run(List<Target> targets, Framing framing, List<Operations> clients, Duration time)
            throws IOException {
        return new ClosedLoop(framing).run(targets, clients, time);
    }

    private Result run(List<Target> targets, List<Operations> clients, Duration time) throws IOException {
        List<Connection> connections = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (Operations operations : clients) {
                Target target = targets.get(connections.size() % targets.size());
                SocketChannel channel = SocketChannel.open(target.address());
                connections.add(new Connection(channel, operations));
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                var _ = RespClient.logIn(channel.socket(), target, TIMEOUT);
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, connections.getLast());
            }
            long started = System.nanoTime();
            deadline = started + time.toNanos();
            for (Connection connection : connections) {
                connection.begin(started);
            }
            while (active > 0) {
                for (long waited = 0; selector.select(IDLE_MILLIS) == 0; waited += IDLE_MILLIS) {
                    if (waited > TIMEOUT.toMillis()) {
                        throw new IOException("no reply for " + TIMEOUT.toSeconds() + " s");
                    }
                    clients.getFirst().idle();
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    ((Connection) key.attachment()).read();
                }
                selector.selectedKeys().clear();
            }
            return new Result(
                    latencies.getTotalCount(),
                    (System.nanoTime() - started) / 1e9,
                    latencies.getValueAtPercentile(50) / 1e6,
                    latencies.getValueAtPercentile(99) / 1e6);
        } finally {
            for (Connection connection : connections) {
                connection.channel.close();
            }
        }
    }

    private final class Connection {
        private final SocketChannel channel;
        private final Operations operations;
        private String received = "";
        private long beganNanos;

        Connection(SocketChannel channel, Operations operations) {
            this.channel = channel;
            this.operations = operations;
        }

        void begin(long nowNanos) throws IOException {
            active++;
            beganNanos = nowNanos;
            send(operations.first());
        }

        private void send(byte[] request) throws IOException {
            if (channel.write(ByteBuffer.wrap(request)) < request.length) {
                throw new IOException("a request of " + request.length + " bytes does not fit the socket's buffer");
            }
        }

        @SuppressWarnings("ByteBufferBackingArray") // the buffer is allocated in this class
        void read() throws IOException {
            if (channel.read(in.clear()) < 0) {
                throw new IOException("connection closed before a reply");
            }
            String part = new String(in.array(), 0, in.position(), StandardCharsets.ISO_8859_1);
            received = received.isEmpty() ? part : received + part;
            if (!framing.isComplete(received, operations.commands())) {
                return;
            }
            byte[] next = operations.after(received);
            received = "";
            if (next != null) {
                send(next);
                return;
            }
            long now = System.nanoTime();
            latencies.recordValue(now - beganNanos);
            active--;
            if (now - deadline < 0) {
                begin(now);
            }
        }
    }
}
