// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.HttpMessage;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Listener;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The destination of all messages of the queue, and a port beside it to which none may go. */
final class Receiver {
    private static final int FORBIDDEN_PORT = Configuration.RECEIVER_PORT + 1;

    /** How it answers the attempts of a message. */
    enum Answers {
        AT_ONCE,
        AFTER_AN_ERROR,
        AFTER_A_TIMEOUT,
        /** With errors. */
        NEVER,
        /** With a redirect to the forbidden port. */
        ELSEWHERE;

        boolean isDoomed() {
            return this == NEVER || this == ELSEWHERE;
        }
    }

    /** The first attempt of a message that has arrived. */
    record Arrival(HttpMessage message, long nanos) {}

    private final Cluster cluster;
    private final Scheduler scheduler;
    // By message id.
    private final Map<String, Arrival> arrivals = new LinkedHashMap<>();
    private final Set<String> accepted = new LinkedHashSet<>();

    Receiver(Cluster cluster) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
    }

    String url(Answers answers) {
        return urlOf(Configuration.RECEIVER_PORT) + answers;
    }

    String forbiddenUrl() {
        return urlOf(FORBIDDEN_PORT);
    }

    private String urlOf(int port) {
        return "http://" + cluster.harnessHost().address().getHostAddress() + ":" + port + "/";
    }

    void start() {
        listen(Configuration.RECEIVER_PORT, this::serve);
        listen(FORBIDDEN_PORT, _ -> {
            throw Invariant.DELIVERIES.violated("a node connects to " + forbiddenUrl());
        });
    }

    private void listen(int port, Consumer<BlockingSocket> server) {
        scheduler.spawn(scheduler.harness(), "receiver", () -> {
            try {
                Listener listener = cluster.network().listen(port);
                while (listener.isOpen()) {
                    BlockingSocket socket = new BlockingSocket(scheduler, listener.accept(), Duration.ofHours(1));
                    scheduler.spawn(scheduler.harness(), "delivery", () -> server.accept(socket));
                }
            } catch (BindException impossible) {
                throw new UncheckedIOException(impossible);
            }
        });
    }

    private void serve(BlockingSocket socket) {
        try (socket) {
            while (true) {
                HttpMessage message = HttpMessage.read(socket);
                boolean isFirst = arrivals.putIfAbsent(
                                message.headers().getOrDefault("upstash-message-id", ""),
                                new Arrival(message, scheduler.nowNanos()))
                        == null;
                String status = switch (Answers.valueOf(message.firstLine().split("[ /]+", -1)[1])) {
                    case AT_ONCE -> "200 OK";
                    case AFTER_AN_ERROR -> isFirst ? "500 Error" : "200 OK";
                    case AFTER_A_TIMEOUT -> isFirst ? "" : "200 OK";
                    case NEVER -> "500 Error";
                    case ELSEWHERE -> "307 Moved\r\nLocation: " + forbiddenUrl();
                };
                if (status.startsWith("200")) {
                    accepted.add(message.body());
                }
                if (!status.isEmpty()) {
                    socket.write("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n");
                }
            }
        } catch (IOException _) {
            // The node has closed the connection, or has crashed.
        }
    }

    /** The bodies of all messages that it has accepted so far, each once. */
    List<String> accepted() {
        return List.copyOf(accepted);
    }

    /** A message may be delivered again, but with the same id. */
    void requireOneMessageEach(List<Write> writes) {
        Map<String, Long> counts = arrivals.values().stream()
                .collect(Collectors.groupingBy(arrival -> arrival.message().body(), Collectors.counting()));
        for (Write write : writes) {
            if (counts.getOrDefault(write.value(), 0L) > (write.outcome() == Outcome.FAIL ? 0 : 1)) {
                throw Invariant.DELIVERIES.violated(counts.get(write.value()) + " messages have arrived for " + write);
            }
        }
    }

    List<Arrival> arrivals() {
        return List.copyOf(arrivals.values());
    }
}
