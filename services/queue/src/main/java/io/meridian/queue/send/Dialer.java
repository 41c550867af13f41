// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.queue.destination.Destination;
import io.meridian.queue.destination.DestinationRules;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds a connection for one exchange, on its event loop. Every connection passes through here, and is checked
 * against the current rules. A name is resolved once and the checked address is used, which defeats DNS rebinding.
 */
final class Dialer {
    /**
     * Limit (dispatcher): Connecting to a destination | {ADDRESSES_MAX} addresses; {FALLBACK_MILLIS} each, and
     * {SenderSettings.CONNECT_MILLIS} for the last; {SenderSettings.CONNECT_MILLIS} for TLS | The attempt fails
     */
    private static final int ADDRESSES_MAX = 8;
    /** An address that drops packets gets only this long while others remain to be tried. */
    private static final int FALLBACK_MILLIS = 3_000;

    /** Gets one of these calls for each dial, unless that is canceled. */
    interface Listener {
        void connected(Connection connection);

        void refused(String error);

        void failed(String error);

        /** Runs a later step of the dial, unless the exchange has ended. */
        void proceed(Runnable step);
    }

    private final SendLoop loop;
    private final SendLoop.Shared shared;
    private final ConnectionPool.Key key;
    private final Destination destination;
    private final DestinationRules rules;
    private final Listener listener;
    private @Nullable Connection opening;

    Dialer(SendLoop loop, String database, Destination destination, DestinationRules rules, Listener listener) {
        this.loop = loop;
        this.shared = loop.shared();
        this.key = ConnectionPool.Key.of(database, destination);
        this.destination = destination;
        this.rules = rules;
        this.listener = listener;
    }

    void reuseOrDial() {
        for (Connection idle = loop.pool().take(key);
                idle != null;
                idle = loop.pool().take(key)) {
            if (rules.allows(destination, idle.address(), shared.cluster())) {
                listener.connected(idle);
                return;
            }
            idle.close();
        }
        dial();
    }

    void dial() {
        CompletableFuture<?> current = shared.cluster().whenCurrent(destination.port());
        if (current.isDone()) {
            resolve();
        } else {
            var _ = current.thenRun(() -> later(this::resolve));
        }
    }

    private void resolve() {
        if (!rules.needsLookup(destination)) {
            connectToAllowed(destination.fixedAddresses());
            return;
        }
        var _ = shared.lookups()
                .resolve(key.database(), destination.url().host())
                .whenComplete((addresses, failure) -> later(() -> {
                    if (failure == null) {
                        connectToAllowed(addresses);
                    } else {
                        listener.failed(NetworkErrors.ofLookup(destination.url().host(), failure));
                    }
                }));
    }

    void cancel() {
        if (opening != null) {
            opening.close();
        }
    }

    private void connectToAllowed(List<InetAddress> addresses) {
        List<InetAddress> allowed = rules.allowed(destination, addresses, shared.cluster());
        if (allowed.isEmpty()) {
            listener.refused(rules.refusal(destination));
        } else {
            connect(allowed.subList(0, Math.min(allowed.size(), ADDRESSES_MAX)));
        }
    }

    private void connect(List<InetAddress> addresses) {
        boolean isLast = addresses.size() == 1;
        int timeoutMillis = Math.min(shared.settings().connectMillis(), isLast ? Integer.MAX_VALUE : FALLBACK_MILLIS);
        Connection connection = new Connection(loop, key, addresses.getFirst(), timeoutMillis);
        opening = connection;
        // If no socket could be created, Netty calls this listener on a thread of its own.
        connection
                .connected()
                .addListener(result -> later(() -> {
                    if (result.isSuccess()) {
                        secure(connection);
                    } else if (isLast) {
                        listener.failed(NetworkErrors.ofConnect(destination.authority(), result.cause()));
                    } else {
                        connect(addresses.subList(1, addresses.size()));
                    }
                }));
    }

    private void secure(Connection connection) {
        if (!connection.isOpen()) {
            listener.failed("the connection to " + destination.authority() + " was closed before the request");
        } else if (destination.url().isTls()) {
            connection
                    .startTls(shared.tls(), destination, shared.settings().connectMillis())
                    .addListener(result -> listener.proceed(() -> {
                        if (result.isSuccess()) {
                            opened(connection);
                        } else {
                            listener.failed(NetworkErrors.ofHandshake(destination.authority(), result.cause()));
                        }
                    }));
        } else {
            opened(connection);
        }
    }

    /** Continues on the event loop, from any thread. */
    private void later(Runnable step) {
        loop.tryExecute(() -> listener.proceed(step));
    }

    private void opened(Connection connection) {
        opening = null;
        listener.connected(connection);
    }
}
