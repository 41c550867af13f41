// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.edge.common.OriginAddress;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one origin, by sending it {@code MERIDIAN EDGE HELLO} at each tick. Confined to one event loop.
 *
 * <p>While a probe is unanswered, the next one uses a new connection, so that one lost connection or one silent node
 * behind a load balancer does not condemn the origin. Silence is counted in ticks, so that a pause of the edge itself
 * does not either.
 */
final class Probe {
    /** An origin is given up when a probe has been unanswered for this many ticks. */
    static final int TIMEOUT_TICKS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Probe.class);

    /** After a failure, an origin must be ready for this many ticks before it takes over from another one. */
    private static final int STABLE_TICKS = 3;

    private final OriginAddress origin;
    private final Dialer dialer;
    private final EventLoop loop;
    private final Supplier<List<String>> hello;
    private final Runnable onResult;
    private final HostAddresses addresses;
    private final Map<InetAddress, Heard> heard = new HashMap<>();
    private final Deque<HelloConnection> unanswered = new ArrayDeque<>();
    private @Nullable HelloConnection idle;
    private @Nullable Endpoint endpoint;
    private volatile Health health = Health.UNKNOWN;
    private String loggedReason = "";
    private long ticks;
    private long answeredTick;
    private long stableTick;
    private long answers;
    private int firstAddress;
    private boolean isProbing;
    private boolean isClosed;

    /** An endpoint, and the tick of its last answer. */
    private record Heard(Endpoint endpoint, long tick) {}

    /** @param onResult runs whenever the health or the endpoint may have changed */
    Probe(OriginAddress origin, Dialer dialer, EventLoop loop, Supplier<List<String>> hello, Runnable onResult) {
        this.origin = origin;
        this.dialer = dialer;
        this.loop = loop;
        this.hello = hello;
        this.onResult = onResult;
        this.addresses = new HostAddresses(origin.at().host(), loop);
    }

    OriginAddress origin() {
        return origin;
    }

    /** Safe for any thread. */
    Health health() {
        return health;
    }

    /** Where the origin last answered; only for an origin that is usable. */
    Endpoint endpoint() {
        return Objects.requireNonNull(endpoint);
    }

    boolean isStable() {
        return health == Health.READY && ticks >= stableTick;
    }

    void tick() {
        ticks++;
        if (ticks - answeredTick > TIMEOUT_TICKS && health != Health.DOWN) {
            report(Health.DOWN, "it does not answer");
        }
        // Connections outlive a refused probe: a node that is stopping still answers the commands that it has accepted.
        for (Heard last : List.copyOf(heard.values())) {
            if (ticks - last.tick() > TIMEOUT_TICKS) {
                heard.remove(last.endpoint().address());
                var _ = last.endpoint().connections().close();
            }
        }
        if (isProbing) {
            firstAddress++;
        }
        probe();
    }

    /** Probes without waiting for the next tick, unless a probe is in flight. */
    void probeNow() {
        if (!isProbing && !isClosed) {
            probe();
        }
    }

    private void probe() {
        isProbing = true;
        HelloConnection reused = idle;
        idle = null;
        long round = answers;
        if (reused != null && reused.channel().isActive()) {
            send(reused, endpoint().address(), round, _ -> reconnect(round));
        } else {
            reconnect(round);
        }
    }

    /** @param round the number of answers when the probe began; a later answer makes it obsolete */
    private void reconnect(long round) {
        Future<List<InetAddress>> resolved = addresses.resolve();
        var _ = resolved.addListener(_ -> {
            if (resolved.isSuccess()) {
                List<InetAddress> all = new ArrayList<>(resolved.getNow());
                Collections.rotate(all, -Math.floorMod(firstAddress, all.size()));
                connect(all, round);
            } else {
                failed(round, resolved.cause());
            }
        });
    }

    private void connect(List<InetAddress> candidates, long round) {
        if (isObsolete(round)) {
            return;
        }
        Consumer<Throwable> tryNext = cause -> {
            if (candidates.size() > 1) {
                connect(candidates.subList(1, candidates.size()), round);
            } else {
                failed(round, cause);
            }
        };
        Future<Channel> connected = dialer.connect(origin, candidates.getFirst(), loop);
        var _ = connected.addListener(_ -> {
            if (!connected.isSuccess()) {
                tryNext.accept(connected.cause());
            } else if (isObsolete(round)) {
                var _ = connected.getNow().close();
            } else {
                send(HelloConnection.on(connected.getNow()), candidates.getFirst(), round, tryNext);
            }
        });
    }

    private void send(HelloConnection connection, InetAddress address, long round, Consumer<Throwable> onFailure) {
        if (unanswered.size() > TIMEOUT_TICKS) {
            var _ = unanswered.removeFirst().channel().close();
        }
        unanswered.add(connection);
        Future<HelloConnection.Response> response = connection.send(hello.get());
        var _ = response.addListener(_ -> {
            if (!unanswered.remove(connection) || isObsolete(round)) {
                return;
            }
            if (response.isSuccess()) {
                answered(connection, address, response.getNow());
            } else {
                onFailure.accept(response.cause());
            }
        });
    }

    private boolean isObsolete(long round) {
        return isClosed || round != answers;
    }

    private void answered(HelloConnection connection, InetAddress address, HelloConnection.Response response) {
        answers++;
        answeredTick = ticks;
        isProbing = false;
        closeUnanswered();
        Heard earlier = heard.get(address);
        Endpoint answering = earlier != null
                ? earlier.endpoint()
                : new Endpoint(origin, address, new DefaultChannelGroup(loop, true));
        heard.put(address, new Heard(answering, ticks));
        endpoint = answering;
        if (response.health() == Health.READY) {
            idle = connection;
        } else {
            // Another address, or another node behind a load balancer, may be ready.
            firstAddress++;
            var _ = connection.channel().close();
        }
        report(response.health(), response.reason());
    }

    private void failed(long round, Throwable cause) {
        if (!isObsolete(round)) {
            isProbing = false;
            report(Health.DOWN, reasonOf(cause));
        }
    }

    private static String reasonOf(Throwable failure) {
        Throwable root = failure;
        boolean isTls = failure instanceof SSLException;
        while (root.getCause() != null) {
            root = root.getCause();
            isTls |= root instanceof SSLException;
        }
        String message = Objects.requireNonNullElse(root.getMessage(), "it closed the connection");
        if (root instanceof UnknownHostException) {
            return "its name cannot be resolved: " + message;
        }
        return isTls ? "the TLS handshake failed: " + message : message;
    }

    private void report(Health found, String reason) {
        if (found != Health.READY) {
            stableTick = ticks + 1 + STABLE_TICKS;
        }
        if (found == Health.READY && health != Health.READY) {
            LOG.info("origin {} is ready", origin);
        } else if (found != Health.READY && (found != health || !reason.equals(loggedReason))) {
            LOG.warn("origin {} is {}: {}", origin, found.isUsable() ? "not ready" : "unusable", reason);
        }
        health = found;
        loggedReason = reason;
        onResult.run();
    }

    private void closeUnanswered() {
        while (!unanswered.isEmpty()) {
            var _ = unanswered.removeFirst().channel().close();
        }
    }

    /** Closes all connections to the origin. */
    void close() {
        isClosed = true;
        closeUnanswered();
        if (idle != null) {
            var _ = idle.channel().close();
        }
        for (Heard last : heard.values()) {
            var _ = last.endpoint().connections().close();
        }
    }
}
