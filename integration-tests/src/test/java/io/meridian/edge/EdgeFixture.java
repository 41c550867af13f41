// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.cluster.Client;
import io.meridian.cluster.Rest;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.server.config.ConfigException;
import io.meridian.server.edge.EdgeConfig;
import io.meridian.server.edge.EdgeServer;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An edge in this process, on free loopback ports, with an {@link OriginLink} to each of its origins. */
public final class EdgeFixture implements AutoCloseable {
    private final List<OriginLink> links;
    private final EdgeConfig config;
    private final EdgeServer server;

    private EdgeFixture(List<OriginLink> links, EdgeConfig config, EdgeServer server) {
        this.links = links;
        this.config = config;
        this.server = server;
    }

    /** Starts an edge of these RESP ports, and waits until it uses the first. */
    public static EdgeFixture start(InetSocketAddress... origins) {
        return start(Map.of(), origins);
    }

    /** Also applies settings, by their dotted names such as {@code max-stale} or {@code timeouts.origin}. */
    public static EdgeFixture start(Map<String, String> settings, InetSocketAddress... origins) {
        EdgeFixture edge = startWithoutWaiting("redis://127.0.0.1", settings, origins);
        try {
            edge.awaitOrigin(0);
            return edge;
        } catch (AssertionError timedOut) {
            edge.close();
            throw timedOut;
        }
    }

    /** Starts an edge that reaches all origins under this URL, followed by the port of their link. */
    public static EdgeFixture startWithoutWaiting(
            String url, Map<String, String> settings, InetSocketAddress... origins) {
        List<OriginLink> links = Stream.of(origins).map(OriginLink::new).toList();
        Map<String, String> variables = new HashMap<>(Map.of(
                "MERIDIAN_NAME", "test-edge", "MERIDIAN_CACHE_SIZE", "32MiB", "MERIDIAN_THREADS_EVENT_LOOPS", "2"));
        variables.put(
                "MERIDIAN_ORIGINS",
                links.stream().map(link -> url + ":" + link.port()).collect(Collectors.joining(",")));
        settings.forEach((name, value) ->
                variables.put("MERIDIAN_" + name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));
        try {
            EdgeConfig config =
                    EdgeConfig.load(Optional.empty(), variables, List.of()).listeningOn(EdgeConfig.Addresses.LOOPBACK);
            return new EdgeFixture(links, config, EdgeServer.start(config));
        } catch (ConfigException | StartException failed) {
            links.forEach(OriginLink::close);
            throw new IllegalStateException("the edge cannot start", failed);
        }
    }

    public EdgeNode node() {
        return server.node();
    }

    /** The link to an origin, counted from 0. */
    public OriginLink link(int origin) {
        return links.get(origin);
    }

    /** Waits until new connections go to this origin, and it is ready. */
    public void awaitOrigin(int origin) {
        var address = config.settings().origins().get(origin);
        Await.until(
                "the edge uses origin " + origin,
                () -> node().origins().isPreferred(address) && node().origins().isReady(address));
    }

    /** Waits until the edge has given up all origins. */
    public void awaitOutage() {
        Await.until("the edge has no origin", () -> !node().origins().isAvailable());
    }

    public InetSocketAddress resp() {
        return node().respAddress();
    }

    public String restUrl() {
        return "http://127.0.0.1:" + node().restAddress().getPort();
    }

    public String adminUrl() {
        return "http://127.0.0.1:" + server.adminAddress().getPort();
    }

    /** Connects with RESP3 as the default user. */
    public Client client(String token) {
        return Client.open("edge", resp(), 3, "default", token);
    }

    public Rest rest(String token) {
        return Rest.open(restUrl(), token);
    }

    public long total(EdgeEvent event) {
        return node().counters().total(event);
    }

    public long value(EdgeGauge gauge) {
        return node().counters().value(gauge);
    }

    @Override
    public void close() {
        server.close();
        links.forEach(OriginLink::close);
    }
}
