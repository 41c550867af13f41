// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.HttpMessage;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Listener;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The destination of all messages of the queue, and the addresses on the simulated network to which none may go. */
final class Receiver {
    private static final int FORBIDDEN_PORT = Configuration.RECEIVER_PORT + 1;

    /** How it answers the attempts of a message. */
    enum Answers {
        AT_ONCE,
        /** So that faults meet attempts in flight. */
        SLOWLY,
        AFTER_AN_ERROR,
        AFTER_A_TIMEOUT,
        /** With errors. */
        NEVER,
        /** With an error that forbids a retry. */
        WITH_A_VETO,
        /** With a redirect to a forbidden address. */
        ELSEWHERE;

        boolean isDoomed() {
            return this == NEVER || this == WITH_A_VETO || this == ELSEWHERE;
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
        return "http://" + cluster.harnessHost().address().getHostAddress() + ":" + Configuration.RECEIVER_PORT + "/"
                + answers;
    }

    /** Another port of the receiver, its port on a node or on the sender itself, and a node's own port. */
    private List<InetSocketAddress> forbidden() {
        Machine node = cluster.machines().getFirst();
        return List.of(
                new InetSocketAddress(cluster.harnessHost().address(), FORBIDDEN_PORT),
                node.address(Configuration.RECEIVER_PORT),
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), Configuration.RECEIVER_PORT),
                node.address(Machine.ADMIN_PORT));
    }

    String forbiddenUrl() {
        InetSocketAddress address =
                forbidden().get(scheduler.random().nextInt(forbidden().size()));
        String host = address.getAddress().getHostAddress();
        return "http://" + (scheduler.random().nextInt(4) == 0 ? "[::ffff:" + host + "]" : host) + ":"
                + address.getPort() + "/";
    }

    void start() {
        cluster.network().onConnect(address -> {
            if (!scheduler.currentProcess().equals(scheduler.harness())
                    && forbidden().contains(address)
                    && (address.getPort() != Machine.ADMIN_PORT
                            || cluster.isMember(cluster.machines().getFirst()))) {
                scheduler.fail(
                        Invariant.DELIVERIES.violated(scheduler.currentProcess().name() + " connects to " + address));
            }
        });
        scheduler.spawn(scheduler.harness(), "receiver", () -> {
            try {
                Listener listener = cluster.network().listen(Configuration.RECEIVER_PORT);
                while (listener.isOpen()) {
                    BlockingSocket socket = new BlockingSocket(scheduler, listener.accept(), Duration.ofHours(1));
                    scheduler.spawn(scheduler.harness(), "delivery", () -> serve(socket));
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
                    case SLOWLY -> {
                        scheduler.sleep(scheduler.random().nextInt(1_200));
                        yield "200 OK";
                    }
                    case AFTER_AN_ERROR -> isFirst ? "500 Error" : "200 OK";
                    case AFTER_A_TIMEOUT -> isFirst ? "" : "200 OK";
                    case NEVER -> "500 Error";
                    case WITH_A_VETO -> "489 Error\r\nUpstash-NonRetryable-Error: true";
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
