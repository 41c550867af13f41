// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.OriginAddress;
import io.meridian.router.edge.protocol.EdgeHello;
import io.meridian.time.NodeClock;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An edge's origins: probes them, and connects to the first that is healthy. Safe for any thread.
 *
 * <p>When an origin has been silent for the origin timeout, every connection that was dialed to it is closed, so that
 * no request waits for it any longer. Only probes decide this: a client cannot cause a failover.
 */
public final class Origins implements LinkDialer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Origins.class);
    private static final AttributeKey<Endpoint> ENDPOINT = AttributeKey.valueOf(Origins.class, "endpoint");

    /** The least time between two probes that failures ask for. */
    private static final long EXTRA_PROBE_MILLIS = 100;

    private final NodeClock clock;
    private final EdgeSettings settings;
    private final EdgeCounters counters;
    private final EventLoop probeLoop;
    private final Dialer dialer;
    private final List<Probe> probes;
    private final Future<?> ticking;
    private final long startNanos;
    private final CompletableFuture<@Nullable Void> probed = new CompletableFuture<>();
    private final AtomicBoolean isProbeRequested = new AtomicBoolean();
    /** The usable origins, the preferred one first. */
    private volatile List<Endpoint> usable = List.of();

    private volatile boolean wasAvailable;

    /**
     * Starts to probe.
     *
     * @param authorities the CAs that sign the origins' certificates; empty for the JDK's trust store
     */
    public Origins(
            EdgeSettings settings,
            List<X509Certificate> authorities,
            EdgeCounters counters,
            EventLoop probeLoop,
            NodeClock clock)
            throws SSLException {
        this.clock = clock;
        this.startNanos = clock.nanos();
        this.settings = settings;
        this.counters = counters;
        this.probeLoop = probeLoop;
        this.dialer = new Dialer(settings.origins(), authorities, settings.originTimeout());
        this.probes = settings.origins().stream()
                .map(origin -> new Probe(origin, dialer, probeLoop, this::hello, this::choose))
                .toList();
        this.ticking = probeLoop.scheduleWithFixedDelay(
                () -> probes.forEach(Probe::tick),
                0,
                settings.originTimeout().toMillis() / Probe.TIMEOUT_TICKS,
                TimeUnit.MILLISECONDS);
    }

    private List<String> hello() {
        Map<String, Long> totals = Map.of(
                "uptime-seconds", TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - startNanos),
                "connections", counters.value(EdgeGauge.RESP_CONNECTIONS) + counters.value(EdgeGauge.REST_CONNECTIONS),
                "hits", counters.total(EdgeEvent.HIT),
                "misses", counters.total(EdgeEvent.MISS),
                "stale-hits", counters.total(EdgeEvent.STALE),
                "pass-through", counters.total(EdgeEvent.RESP_PASSED) + counters.total(EdgeEvent.REST_PASSED),
                "invalidations", counters.total(EdgeEvent.INVALIDATION),
                "cache-entries", counters.value(EdgeGauge.CACHE_ENTRIES),
                "cache-bytes", counters.value(EdgeGauge.CACHE_BYTES));
        return new EdgeHello(settings.name(), settings.version(), totals).words();
    }

    /**
     * Orders the usable origins. Ready ones come first. An origin that has just recovered does not displace the
     * preferred one yet, because each change costs the cached entries.
     */
    private void choose() {
        Endpoint before = preferred();
        OriginAddress current = before == null ? null : before.origin();
        usable = probes.stream()
                .filter(probe -> probe.health().isUsable())
                .sorted(Comparator.comparing((Probe probe) -> probe.health() != Health.READY)
                        .thenComparing(
                                probe -> !probe.isStable() && !probe.origin().equals(current)))
                .map(Probe::endpoint)
                .toList();
        Endpoint after = preferred();
        if (after != null) {
            wasAvailable = true;
        }
        if (!Objects.equals(before, after)) {
            counters.count(EdgeEvent.ORIGIN_CHANGE);
            if (after == null) {
                LOG.warn("no origin is usable");
            } else {
                LOG.info(
                        "using origin {} at {}", after.origin(), after.address().getHostAddress());
            }
        }
        if (probes.stream()
                .takeWhile(probe -> probe.health() != Health.READY)
                .noneMatch(probe -> probe.health() == Health.UNKNOWN)) {
            probed.complete(null);
        }
    }

    private @Nullable Endpoint preferred() {
        List<Endpoint> now = usable;
        return now.isEmpty() ? null : now.getFirst();
    }

    /** Blocks until the first probes have found the preferred origin or none, which the origin timeout bounds. */
    public void awaitFirstProbes() {
        probed.join();
    }

    /**
     * Connects to the preferred origin, or else to the next one that accepts.
     *
     * @return completes on the loop, with a channel whose TLS handshake is done and on which nothing has been sent; or
     *     fails with a {@link NoOriginException}
     */
    @Override
    public Future<Channel> dial(EventLoop loop) {
        Promise<Channel> dialed = loop.newPromise();
        dial(usable, loop, dialed);
        return dialed;
    }

    /**
     * Connects like {@link #dial}, but to another origin than that of a dialed connection.
     *
     * @param attempt consecutive values try the other origins in turn
     */
    @Override
    public Future<Channel> dialOther(EventLoop loop, Channel current, int attempt) {
        Endpoint avoided = current.attr(ENDPOINT).get();
        List<Endpoint> others =
                usable.stream().filter(endpoint -> !endpoint.equals(avoided)).toList();
        if (others.isEmpty()) {
            return loop.newFailedFuture(new NoOriginException("this edge has no other usable origin"));
        }
        Promise<Channel> dialed = loop.newPromise();
        dial(List.of(others.get(Math.floorMod(attempt, others.size()))), loop, dialed);
        return dialed;
    }

    private void dial(List<Endpoint> candidates, EventLoop loop, Promise<Channel> dialed) {
        if (candidates.isEmpty()) {
            requestProbe();
            dialed.tryFailure(new NoOriginException(outageReason()));
            return;
        }
        Endpoint endpoint = candidates.getFirst();
        Future<Channel> connected = dialer.connect(endpoint.origin(), endpoint.address(), loop);
        var _ = connected.addListener(_ -> {
            if (connected.isSuccess()) {
                Channel channel = connected.getNow();
                channel.attr(ENDPOINT).set(endpoint);
                // This closes the channel if the origin has been given up meanwhile.
                endpoint.connections().add(channel);
                if (channel.isActive()) {
                    if (!dialed.trySuccess(channel)) {
                        var _ = channel.close();
                    }
                    return;
                }
            }
            requestProbe();
            dial(candidates.subList(1, candidates.size()), loop, dialed);
        });
    }

    /** Why no origin is usable, in words that may be shown to a client. */
    @Override
    public String outageReason() {
        List<Health> found = probes.stream().map(Probe::health).toList();
        if (found.contains(Health.FORBIDDEN)) {
            return "this edge's address is not in its origin's edges.allowed-ips";
        }
        return found.contains(Health.TOO_OLD)
                ? "this edge's origin runs a release without support for edge nodes"
                : "no origin of this edge answers";
    }

    /** Reports that a dialed connection has ended or fallen silent unexpectedly, which causes an early probe. */
    @Override
    public void reportFailure(Channel channel) {
        if (isPreferred(channel)) {
            requestProbe();
        }
    }

    private void requestProbe() {
        if (!ticking.isDone() && isProbeRequested.compareAndSet(false, true)) {
            probeLoop.execute(() -> probes.forEach(Probe::probeNow));
            var _ = probeLoop.schedule(() -> isProbeRequested.set(false), EXTRA_PROBE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Whether a new connection would go where this dialed one does. If not, it should be retired when it is idle. */
    @Override
    public boolean isPreferred(Channel channel) {
        return channel.attr(ENDPOINT).get().equals(preferred());
    }

    /** Whether any origin is usable. */
    @Override
    public boolean isAvailable() {
        return !usable.isEmpty();
    }

    /** Whether any origin has ever been usable. */
    public boolean wasAvailable() {
        return wasAvailable;
    }

    /** Whether this origin answers its probes and reports that it is ready. */
    public boolean isReady(OriginAddress origin) {
        return probes.stream().anyMatch(probe -> probe.origin().equals(origin) && probe.health() == Health.READY);
    }

    /** Whether new connections go to this origin. */
    public boolean isPreferred(OriginAddress origin) {
        Endpoint preferred = preferred();
        return preferred != null && preferred.origin().equals(origin);
    }

    /** Stops probing, and closes all dialed connections. Must not be called on an event loop. */
    @Override
    public void close() {
        ticking.cancel(false);
        probeLoop
                .submit(() -> {
                    usable = List.of();
                    probes.forEach(Probe::close);
                })
                .awaitUninterruptibly();
    }
}
