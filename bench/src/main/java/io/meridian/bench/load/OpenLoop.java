// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop load generator: it sends requests on a schedule, whether or not earlier ones were answered.
 *
 * <p>Latency counts from when a request was due. This avoids coordinated omission, where a one-second stall would count
 * as a single slow request.
 *
 * <p>One thread sends and another receives, because a selector cannot wait for less than a millisecond. A request's due
 * time and key are functions of its sequence number, so the threads share no queue and allocate nothing per request.
 */
public final class OpenLoop implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long FULL_SOCKET_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT_CHECK_MILLIS = 1000;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int QUOTED_BYTES_MAX = 200;

    /**
     * Requests of one kind, at a fixed rate. Each batch is due at a random time within its interval, so that flows do
     * not run in lockstep.
     *
     * @param connections they take the batches in turn
     * @param perSecond the requests per second of all connections together
     * @param batch the number of requests that are due, and sent, together
     */
    public record Flow(Target target, Exchange exchange, int connections, int perSecond, int batch) {}

    /**
     * The recorded times, in nanoseconds.
     *
     * @param flows for each flow, from when a request was due until its reply
     * @param sendDelays from when a request was due until the generator took it up; this is part of its latency
     */
    public record Latencies(List<Histogram> flows, Histogram sendDelays) {}

    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private final Latencies latencies;
    private final Thread sender = Thread.ofPlatform().daemon().unstarted(() -> run(this::send));
    private final Thread receiver = Thread.ofPlatform().daemon().unstarted(() -> run(this::receive));
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    // Set before the threads start. All other times are nanoseconds since then.
    private long originNanos;
    private volatile long from = Long.MAX_VALUE;
    private volatile long until = Long.MAX_VALUE;

    private OpenLoop(List<Flow> flows) throws IOException {
        this.selector = Selector.open();
        this.latencies = new Latencies(flows.stream().map(_ -> histogram()).toList(), histogram());
    }

    private static Histogram histogram() {
        return new Histogram(TIMEOUT_NANOS, 3);
    }

    /** Connects and starts sending; nothing is recorded until {@link #startRecording}. */
    public static OpenLoop start(List<Flow> flows) throws IOException {
        OpenLoop loop = new OpenLoop(flows);
        try {
            for (int i = 0; i < flows.size(); i++) {
                for (int position = 0; position < flows.get(i).connections; position++) {
                    loop.connections.add(loop.new Connection(flows.get(i), i, position));
                    loop.connections.getLast().open();
                }
            }
        } catch (IOException | RuntimeException e) {
            loop.close();
            throw e;
        }
        loop.originNanos = System.nanoTime();
        loop.sender.start();
        loop.receiver.start();
        return loop;
    }

    /** Starts recording, for requests that are due from now on. */
    public void startRecording() {
        from = now();
    }

    /** Throws IOException if there was an error reply or a wrong one, or a connection failed or timed out. */
    public void requireRunning() throws IOException {
        Exception failed = failure.get();
        if (failed != null) {
            throw new IOException("the open-loop load failed", failed);
        }
    }

    /** Stops once all requests already due are answered, and closes the connections. */
    public Latencies stop() throws IOException, InterruptedException {
        try {
            until = now();
            LockSupport.unpark(sender);
            selector.wakeup();
            sender.join();
            receiver.join();
            requireRunning();
            return latencies;
        } finally {
            close();
        }
    }

    /** Stops without waiting for replies. */
    @Override
    public void close() throws IOException {
        until = 0;
        selector.close();
        for (Connection connection : connections) {
            connection.channel.close();
        }
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    /** One pass of a thread's loop; returns whether more remains to be done. */
    private interface Step {
        boolean run() throws IOException;
    }

    private void run(Step step) {
        try {
            boolean hasMore = true;
            while (hasMore && failure.get() == null) {
                hasMore = step.run();
            }
        } catch (IOException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private boolean send() throws IOException {
        long next = Long.MAX_VALUE;
        // Indexed, because an iterator would be allocated.
        for (int i = 0; i < connections.size(); i++) {
            next = Math.min(next, connections.get(i).send());
        }
        if (next == Long.MAX_VALUE) {
            return false;
        }
        LockSupport.parkNanos(next - now());
        return true;
    }

    private boolean receive() throws IOException {
        long oldest = Long.MAX_VALUE;
        for (int i = 0; i < connections.size(); i++) {
            oldest = Math.min(oldest, connections.get(i).oldestDue);
        }
        if (oldest >= until) {
            return false;
        }
        if (now() - oldest > TIMEOUT_NANOS) {
            throw new IOException("no reply for " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS) + " s");
        }
        selector.select(key -> ((Connection) key.attachment()).receive(), TIMEOUT_CHECK_MILLIS);
        return true;
    }

    /** The finalizer of SplitMix64, without the sign bit. */
    private static long hash(long number) {
        long mixed = (number + 1) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return (mixed ^ (mixed >>> 31)) >>> 1;
    }

    /** One connection, whose requests are numbered from 0. */
    private final class Connection {
        private final Flow flow;
        private final int position;
        private final long seed;
        private final long intervalNanos;
        private final SocketChannel channel = SocketChannel.open();

        // Used only by the sender.
        private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
        private long sent;
        private long nextDue;

        // Used only by the receiver. Between reads, the buffer holds the start of an incomplete reply.
        private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
        private final ReplyCounter replies = new ReplyCounter();
        private final Histogram histogram;
        private long oldestDue;

        /** @param position its place among the connections of its flow */
        Connection(Flow flow, int flowIndex, int position) throws IOException {
            this.flow = flow;
            this.position = position;
            this.seed = hash(connections.size());
            this.intervalNanos = TimeUnit.SECONDS.toNanos(flow.batch) / flow.perSecond;
            this.histogram = latencies.flows.get(flowIndex);
            this.nextDue = due(0);
            this.oldestDue = due(0);
        }

        void open() throws IOException {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.connect(flow.target.address());
            RespClient.logIn(channel.socket(), flow.target, Duration.ofNanos(TIMEOUT_NANOS));
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ, this);
        }

        private long due(long request) {
            long interval = request / flow.batch * flow.connections + position;
            return interval * intervalNanos + hash(seed - interval - 1) % intervalNanos;
        }

        private long random(long request) {
            return hash(seed + request);
        }

        /** Sends what is due, and returns when to call again; Long.MAX_VALUE if everything is sent. */
        long send() throws IOException {
            long now = now();
            long end = until;
            while (nextDue <= now && nextDue < end && out.remaining() >= flow.exchange.requestBytes()) {
                flow.exchange.putRequest(out, random(sent));
                record(latencies.sendDelays, nextDue, now);
                nextDue = due(++sent);
            }
            if (out.position() > 0) {
                channel.write(out.flip());
                out.compact();
            }
            if (out.position() > 0) {
                return now + FULL_SOCKET_RETRY_NANOS;
            }
            return nextDue < end ? nextDue : Long.MAX_VALUE;
        }

        void receive() {
            int parsed = in.position();
            try {
                if (channel.read(in) < 0) {
                    throw new EOFException("the server closed a connection");
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            long now = now();
            in.flip().position(parsed);
            int start = 0;
            while (replies.readOne(in)) {
                check(start, in.position());
                record(histogram, oldestDue, now);
                oldestDue = due(replies.replies());
                start = in.position();
            }
            if (!in.position(start).compact().hasRemaining()) {
                throw new IllegalStateException("a reply exceeds " + BUFFER_BYTES + " bytes");
            }
        }

        private void check(int start, int end) {
            if (replies.errors() > 0) {
                throw new IllegalStateException("error reply: " + replies.firstError());
            }
            if (!flow.exchange.isRightReply(in, start, end, random(replies.replies() - 1))) {
                ByteBuffer reply = in.slice(start, Math.min(end - start, QUOTED_BYTES_MAX));
                throw new IllegalStateException("wrong reply: "
                        + StandardCharsets.ISO_8859_1.decode(reply).toString().replace("\r\n", " "));
            }
        }

        private void record(Histogram times, long due, long now) {
            if (due >= from && due < until) {
                times.recordValue(Math.clamp(now - due, 0, TIMEOUT_NANOS));
            }
        }
    }
}
