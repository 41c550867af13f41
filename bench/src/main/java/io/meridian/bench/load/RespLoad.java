// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;

/**
 * A GET and SET load generator for what redis-benchmark cannot do: mixed pipelines and sequential keys.
 *
 * <p>One thread serves all connections, as in redis-benchmark by default. Each connection sends a batch and waits for
 * all its replies before it sends the next.
 */
public final class RespLoad {
    private static final int READ_BYTES = 256 * 1024;
    private static final int FILL_PIPELINE = 16;
    private static final long STALL_MILLIS = 30_000;
    private static final long LATENCY_NANOS_MAX = 3_600_000_000_000L;

    /** A command of the load. */
    public enum Verb {
        GET,
        SET
    }

    /** The order in which keys are used. */
    public enum KeyOrder {
        /** Uniformly random keys. */
        RANDOM,
        /** Sequential keys, starting at 0. */
        SEQUENTIAL
    }

    /**
     * The load to generate.
     *
     * @param verbs the commands of a batch, repeated cyclically
     * @param pipeline the number of commands in a batch
     * @param valueBytes the value size
     * @param keys the number of keys
     */
    public record Shape(List<Verb> verbs, int connections, int pipeline, int valueBytes, long keys, KeyOrder order) {}

    private final Shape shape;
    private final StopCondition until;
    private final Histogram latencies = new Histogram(LATENCY_NANOS_MAX, 3);
    private final SplittableRandom random = new SplittableRandom(1);
    private final ByteBuffer in = ByteBuffer.allocateDirect(READ_BYTES);
    private long nextKey;
    private long sent;
    private long answered;
    private int active;
    private long started;

    private RespLoad(Shape shape, StopCondition until) {
        this.shape = shape;
        this.until = until;
    }

    /** Runs the load; throws IOException on an error reply, a GET miss, or 30 s without a reply. */
    public static Result run(Target target, Shape shape, StopCondition until) throws IOException {
        return new RespLoad(shape, until).run(target);
    }

    /** Writes each key once. */
    public static void fill(Target target, int connections, long keys, int valueBytes) throws IOException {
        var _ = run(
                target,
                new Shape(List.of(Verb.SET), connections, FILL_PIPELINE, valueBytes, keys, KeyOrder.SEQUENTIAL),
                StopCondition.sent(keys));
    }

    /** One connection. Its batch is encoded once; only the digits of the keys are rewritten. */
    private final class Connection {
        private final SocketChannel channel;
        private final ByteBuffer out;
        private final int[] digitsAt = new int[shape.pipeline];
        private final ReplyCounter replies = new ReplyCounter();
        private long awaited;
        private long sentAt;

        private Connection(Target target) throws IOException {
            channel = SocketChannel.open();
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.connect(target.address());
            if (!target.token().isEmpty()) {
                channel.write(ByteBuffer.wrap(ReplyCounter.encode("AUTH", target.user(), target.token())));
            }
            List<byte[]> commands = new ArrayList<>();
            int length = 0;
            for (int i = 0; i < shape.pipeline; i++) {
                byte[] command = command(shape.verbs.get(i % shape.verbs.size()));
                digitsAt[i] = length + digitsIn(command);
                length += command.length;
                commands.add(command);
            }
            out = ByteBuffer.allocateDirect(length);
            commands.forEach(out::put);
        }

        private void awaitLogin() throws IOException {
            ByteBuffer reply = ByteBuffer.allocate(512);
            ReplyCounter counter = new ReplyCounter();
            while (counter.replies() == 0) {
                if (channel.read(reply.clear()) < 0) {
                    throw new IOException("connection closed in reply to AUTH");
                }
                counter.read(reply.flip());
            }
            requireNoError(counter);
        }

        private void send(Selector selector) throws IOException {
            for (int i = 0; i < shape.pipeline; i++) {
                long number = shape.order == KeyOrder.RANDOM ? random.nextLong(shape.keys) : nextKey++ % shape.keys;
                Payloads.putDigits(out, digitsAt[i], number);
            }
            sent += shape.pipeline;
            awaited += shape.pipeline;
            sentAt = System.nanoTime();
            out.clear();
            write(selector);
        }

        private void write(Selector selector) throws IOException {
            channel.write(out);
            // A socket usually accepts the whole batch; if not, the rest is sent when it becomes writable.
            channel.register(
                            selector,
                            out.hasRemaining() ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ)
                    .attach(this);
        }

        private void ready(SelectionKey key, Selector selector) throws IOException {
            if (key.isWritable()) {
                write(selector);
            }
            if (!key.isReadable()) {
                return;
            }
            if (channel.read(in.clear()) < 0) {
                throw new IOException("connection closed with " + (awaited - replies.replies()) + " replies missing");
            }
            replies.read(in.flip());
            requireNoError(replies);
            if (replies.replies() < awaited) {
                return;
            }
            long now = System.nanoTime();
            latencies.recordValue(Math.min(LATENCY_NANOS_MAX, now - sentAt));
            answered += shape.pipeline;
            if (shouldContinue(now)) {
                send(selector);
            } else {
                active--;
            }
        }
    }

    private byte[] command(Verb verb) {
        return switch (verb) {
            case GET -> ReplyCounter.encode("GET", Payloads.key(0));
            case SET -> ReplyCounter.encode("SET", Payloads.key(0), Payloads.value(shape.valueBytes));
        };
    }

    private static int digitsIn(byte[] command) {
        // "key:" occurs once: neither the verbs nor the values have a colon.
        int colon = 0;
        while (command[colon] != ':') {
            colon++;
        }
        return colon + 1;
    }

    private static void requireNoError(ReplyCounter replies) throws IOException {
        if (replies.errors() > 0) {
            throw new IOException("error reply: " + replies.firstError());
        }
        if (replies.nils() > 0) {
            throw new IOException("GET missed a key that was written");
        }
    }

    private boolean shouldContinue(long now) {
        return sent < until.requests() && now - started < until.nanos();
    }

    private Result run(Target target) throws IOException {
        List<Connection> connections = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < shape.connections; i++) {
                connections.add(new Connection(target));
            }
            // The logins overlap, because each takes a round trip to the origin at an edge.
            for (Connection connection : connections) {
                if (!target.token().isEmpty()) {
                    connection.awaitLogin();
                }
                connection.channel.configureBlocking(false);
            }
            started = System.nanoTime();
            for (Connection connection : connections) {
                if (sent < until.requests()) {
                    active++;
                    connection.send(selector);
                }
            }
            while (active > 0) {
                int served = selector.select(key -> serve(key, selector), STALL_MILLIS);
                if (served == 0) {
                    throw new IOException("no reply for " + STALL_MILLIS / 1000 + " s; " + active + " of "
                            + connections.size() + " connections are waiting");
                }
            }
        } catch (ConnectionException e) {
            throw e.cause;
        } finally {
            for (Connection connection : connections) {
                connection.channel.close();
            }
        }
        double seconds = (System.nanoTime() - started) / 1e9;
        return new Result(
                answered, seconds, latencies.getValueAtPercentile(50) / 1e6, latencies.getValueAtPercentile(99) / 1e6);
    }

    private static void serve(SelectionKey key, Selector selector) {
        Connection connection = (Connection) key.attachment();
        try {
            connection.ready(key, selector);
        } catch (IOException e) {
            throw new ConnectionException(e);
        }
    }

    /** Carries an IOException through the selector's callback. */
    private static final class ConnectionException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final IOException cause;

        private ConnectionException(IOException cause) {
            super(cause);
            this.cause = cause;
        }
    }
}
