// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.HttpMessage;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Edge;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Listener;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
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

    /** Most lie just outside the rules. Like all addresses here, they exist only in the simulated network. */
    String forbiddenUrl() {
        List<Machine> nodes = cluster.initialMachines();
        String node = nodes.get(scheduler.random().nextInt(nodes.size()))
                .host()
                .address()
                .getHostAddress();
        String own = cluster.harnessHost().address().getHostAddress();
        int port = Configuration.RECEIVER_PORT;
        List<String> all = List.of(
                own + ":" + (port + 1),
                own + ":" + (port - 1),
                node + ":" + port,
                node + ":" + Machine.ADMIN_PORT,
                "[::ffff:" + node + "]:" + Machine.ADMIN_PORT,
                "[::ffff:" + node + "]:" + port,
                "[64:ff9b::" + node + "]:" + port,
                "10.0.1.1:" + Machine.ADMIN_PORT,
                "127.0.0.1:" + port,
                "0.0.0.0:" + port,
                "[::1]:" + port,
                "192.168.0.1:" + port,
                "172.31.0.1:" + port);
        return "http://" + all.get(scheduler.random().nextInt(all.size())) + "/";
    }

    /** A rule opens the admin port of the machines that are no members. */
    private boolean isAllowed(InetSocketAddress address) {
        return address.getPort() == Machine.PEER_PORT
                || address.equals(new InetSocketAddress(cluster.harnessHost().address(), Configuration.RECEIVER_PORT))
                || cluster.machines().stream()
                        .anyMatch(node -> address.equals(node.address(Machine.ADMIN_PORT)) && !cluster.isMember(node));
    }

    void start() {
        cluster.network().onConnect(address -> {
            String process = scheduler.currentProcess().name();
            if (!scheduler.currentProcess().equals(scheduler.harness())
                    && !process.equals(Edge.NAME)
                    && !isAllowed(address)) {
                scheduler.fail(Invariant.DELIVERIES.violated(process + " connects to " + address));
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
