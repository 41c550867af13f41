// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.edge;

import io.meridian.edge.EdgeNode;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.OriginAddress;
import io.meridian.http.ErrorFormat;
import io.meridian.http.HttpListener;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.http.Routes;
import io.meridian.metadata.HostPort;
import io.meridian.server.metrics.Meters;
import io.meridian.server.tls.Certificates;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The admin port of an edge: {@code /livez}, {@code /readyz} and {@code /metrics}. */
final class EdgeAdmin implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;
    /** The idle timeout, which is longer than a typical scrape interval. */
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final Meters meters;
    private final HttpListener listener;

    /** @throws IOException if the address cannot be bound; the message names it */
    EdgeAdmin(HostPort address, EdgeSettings settings, EdgeNode node, Optional<Certificates> certificates)
            throws IOException {
        this.meters = meters(settings, node, certificates);
        Routes routes = Routes.of(
                Route.anonymous(
                        Route.GET, "/livez", _ -> node.health().liveness().now()),
                Route.anonymous(
                        Route.GET, "/readyz", _ -> node.health().readiness().now()),
                Route.anonymous(
                        Route.GET,
                        "/metrics",
                        _ -> Response.of(HttpResponseStatus.OK, PROMETHEUS_TEXT, meters.scrape())
                                .now()));
        this.listener = HttpListener.start(
                address.host(),
                address.port(),
                routes,
                new HttpListener.Options("admin", CONNECTIONS_MAX, TIMEOUT, ErrorFormat.TEXT, _ -> {}));
    }

    private static Meters meters(EdgeSettings settings, EdgeNode node, Optional<Certificates> certificates) {
        Meters meters = new Meters().withProcess();
        meters.gauge(
                "meridian.edge",
                "Always 1; its labels identify this edge.",
                Map.of("name", settings.name(), "version", settings.version()),
                () -> 1);
        for (EdgeEvent event : EdgeEvent.values()) {
            meters.count(
                    "meridian.edge." + event.metric(),
                    event.doc(),
                    Map.of(),
                    () -> node.counters().total(event));
        }
        for (EdgeGauge gauge : EdgeGauge.values()) {
            meters.gauge("meridian.edge." + gauge.metric(), gauge.doc(), Map.of(), () ->
                    (double) node.counters().value(gauge));
        }
        meters.gauge("meridian.edge.cache.limit.bytes", "The setting cache-size.", Map.of(), () ->
                (double) settings.cacheBytes());
        for (OriginAddress origin : settings.origins()) {
            Map<String, String> labels = Map.of("origin", origin.toString());
            meters.gauge(
                    "meridian.edge.origin.ready",
                    "1 if the origin answers its probes and is ready.",
                    labels,
                    () -> node.origins().isReady(origin) ? 1 : 0);
            meters.gauge(
                    "meridian.edge.origin.preferred",
                    "1 for the origin to which new connections go.",
                    labels,
                    () -> node.origins().isPreferred(origin) ? 1 : 0);
        }
        certificates.ifPresent(own -> meters.gauge(
                "meridian.certificate.end.seconds",
                "Unix time at which this node's certificate expires.",
                Map.of(),
                () -> own.expiryMillis() / 1_000.0));
        return meters;
    }

    InetSocketAddress address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
        meters.close();
    }
}
