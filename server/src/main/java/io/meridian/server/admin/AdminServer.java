// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import io.meridian.control.operation.OperationRegistry;
import io.meridian.http.HttpListener;
import io.meridian.http.Routes;
import io.meridian.metadata.HostPort;
import io.meridian.router.listener.ClientTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The HTTP server of the admin port: {@code /livez}, {@code /readyz}, {@code /metrics} and the admin operations.
 *
 * <p>It has its own event loop, so it responds while the frontends are busy; longer work runs on a few virtual threads.
 */
public final class AdminServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;
    /**
     * Limit (diagnostics): Admin client: unread responses | One | Its socket is not read, and it is disconnected after
     * {TIMEOUT} to {TIMEOUT * 2} without progress
     *
     * <p>The idle timeout, which is longer than a typical scrape interval.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    private final HttpListener listener;

    private AdminServer(HttpListener listener) {
        this.listener = listener;
    }

    /** Starts the server without TLS. */
    public static AdminServer start(
            HostPort address, Health health, Supplier<String> metrics, OperationRegistry operations)
            throws IOException {
        return start(address, ClientTls.NONE, health, metrics, operations);
    }

    /**
     * Starts the server.
     *
     * @param tls offered in addition to plaintext, which probes and scrapers use; operations from other machines
     *     require it
     * @param metrics renders all metrics; called on a virtual thread
     * @throws IOException if the address cannot be bound; the message names it
     */
    public static AdminServer start(
            HostPort address, ClientTls tls, Health health, Supplier<String> metrics, OperationRegistry operations)
            throws IOException {
        return start(address, tls, health, metrics, operations, TIMEOUT);
    }

    /** @param timeout for receiving a request, and again for sending its response */
    static AdminServer start(
            HostPort address,
            ClientTls tls,
            Health health,
            Supplier<String> metrics,
            OperationRegistry operations,
            Duration timeout)
            throws IOException {
        Routes routes = new AdminEndpoints(health, metrics, operations, !tls.equals(ClientTls.NONE)).routes();
        HttpListener.Options options =
                new HttpListener.Options("admin", CONNECTIONS_MAX, timeout, AdminEndpoints.ERRORS, channel -> {
                    var _ = tls.offer(channel);
                });
        return new AdminServer(HttpListener.start(address.host(), address.port(), routes, options));
    }

    /** The bound address, with the actual port if port 0 was requested. */
    public HostPort address() {
        InetSocketAddress local = listener.address();
        return new HostPort(local.getHostString(), local.getPort());
    }

    /** The number of connected clients. */
    int connections() {
        return listener.connections();
    }

    /** Stops immediately; a response in flight may be lost. */
    @Override
    public void close() {
        listener.close();
    }
}
