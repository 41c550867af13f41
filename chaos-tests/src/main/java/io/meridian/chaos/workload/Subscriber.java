// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisException;

/** A subscriber that reconnects from time to time, and reads at the same node the write that preceded a message. */
final class Subscriber {
    /** Longer than any pause or partition, so that the connection survives them and must deliver all messages. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(20);

    private static final int RECONNECT_MILLIS = 30;
    private static final int MESSAGES_PER_CONNECTION_MAX = 400;

    /** The client reads the counter after one in this many messages. */
    private static final int MESSAGES_PER_READ = 2;

    private final int process;
    private final List<String> nodes;
    private final String prefix;
    private final Connector connector;
    private final Recorder recorder;
    private final Duration replyTimeout;
    private final Random random;
    private final CountDownLatch stop;
    private volatile @Nullable RespConnection messages;
    private int connections;

    /**
     * Creates a subscriber that is not connected yet.
     *
     * @param nodes the nodes to connect to
     * @param replyTimeout the timeout of its reads
     * @param stop stops the subscriber once open, together with {@link #disconnect}
     */
    Subscriber(
            int process,
            List<String> nodes,
            String prefix,
            Connector connector,
            Recorder recorder,
            Duration replyTimeout,
            Random random,
            CountDownLatch stop) {
        this.process = process;
        this.nodes = nodes;
        this.prefix = prefix;
        this.connector = connector;
        this.recorder = recorder;
        this.replyTimeout = replyTimeout;
        this.random = random;
        this.stop = stop;
    }

    /** Listens until the workload stops or the history is full. */
    void run() throws InterruptedException {
        while (!stop.await(RECONNECT_MILLIS, TimeUnit.MILLISECONDS) && !recorder.isFull()) {
            String node = nodes.get(random.nextInt(nodes.size()));
            try (RespConnection opened = connector.openResp(node, IDLE_TIMEOUT)) {
                messages = opened;
                listen(opened, node);
            } catch (JedisException lost) {
                // Messages may have been missed, so the next connection gets its own history.
                messages = null;
            }
        }
    }

    /** Closes the connection, which would otherwise keep waiting for a message. Thread-safe. */
    void disconnect() {
        RespConnection open = messages;
        if (open != null) {
            open.close();
        }
    }

    private void listen(RespConnection opened, String node) {
        connections++;
        Place place = connector.placeOf(node);
        Call subscribe = new Call.Subscribe();
        Recorder.Pending pending = begin(subscribe, place);
        Answer answer = opened.pipeline(List.of(List.of("SUBSCRIBE", prefix + Publishers.CHANNEL)))
                .getFirst();
        boolean isSubscribed = Exchange.complete(pending, subscribe, answer).isOk();
        int left = random.nextInt(MESSAGES_PER_CONNECTION_MAX);
        while (isSubscribed && left > 0 && stop.getCount() > 0 && !recorder.isFull()) {
            left--;
            if (!(opened.awaitMessage() instanceof List<?> fields)) {
                throw new IllegalStateException("not a pub/sub message");
            }
            Recorder.Pending received = begin(new Call.Receive(), place);
            // The message text and the counter.
            List<String> elements =
                    new ArrayList<>(List.of(fields.getLast().toString().split(":", 2)));
            // At an edge, a message may overtake the invalidation of the counter, which has another connection.
            if (random.nextInt(MESSAGES_PER_READ) == 0 && !connector.edges().contains(node)) {
                elements.addAll(read(node));
            }
            received.ok(new Result.Elements(elements), 0);
        }
    }

    private Recorder.Pending begin(Call call, Place place) {
        return recorder.begin(
                process, "s" + process + "." + connections, call, prefix + Publishers.CHANNEL, place, Level.EVENTUAL);
    }

    /** Reads the counter on a new connection without a session token; empty if the node does not answer. */
    private List<String> read(String node) {
        try (NodeClient client = connector.open(node, replyTimeout, random)) {
            client.level(random.nextBoolean() ? Level.EVENTUAL : Level.SESSION);
            return switch (client.send(List.of(List.of("GET", prefix + Publishers.COUNTER)))
                    .getFirst()) {
                case Answer.Value shown -> List.of(shown.reply().toString());
                case Answer.Nil _ -> List.of("0");
                case Answer.Refused _, Answer.Lost _ -> List.of();
            };
        } catch (JedisException unavailable) {
            return List.of();
        }
    }
}
