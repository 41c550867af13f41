// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.meridian.chaos.queue.check.Arrival;
import io.meridian.chaos.queue.check.Kind;
import io.meridian.chaos.queue.check.Requests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The destination of all messages: a server on loopback that records each request, and answers as its label says. */
final class Receiver implements AutoCloseable {
    /** This share of all messages fails its first attempt. */
    private static final int MESSAGES_PER_RETRY = 10;

    private static final int BACKLOG = 1_024;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;
    private final QueueEvents events;
    private final String signingKey;

    Receiver(QueueEvents events, String signingKey) throws IOException {
        this.events = events;
        this.signingKey = signingKey;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), BACKLOG);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String urlOf(String label) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + label;
    }

    static String labelOf(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            // A request that a kill has cut short throws here, and does not count.
            byte[] body = exchange.getRequestBody().readAllBytes();
            long startMillis = System.currentTimeMillis();
            String label = labelOf(exchange.getRequestURI().getPath());
            int retried = Integer.parseInt(header(exchange, "Upstash-Retried", "0"));
            boolean fails = Kind.FAILING.has(label)
                    || (retried == 0 && !Kind.TICK.has(label) && label.hashCode() % MESSAGES_PER_RETRY == 0);
            int status = fails ? 500 : 200;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(
                    Kind.of(label).map(Kind::holdMillis).orElse(0L)));
            String defect =
                    Requests.defectOf(label, urlOf(label), body, header(exchange, "Upstash-Signature", ""), signingKey);
            events.add(new Arrival(
                    label,
                    header(exchange, "Upstash-Message-Id", ""),
                    retried,
                    Long.parseLong(header(exchange, "Upstash-Schedule-Time", "0")),
                    startMillis,
                    System.currentTimeMillis(),
                    status,
                    defect));
            exchange.sendResponseHeaders(status, -1);
        }
    }

    private static String header(HttpExchange exchange, String name, String absent) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), absent);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.close();
    }
}
