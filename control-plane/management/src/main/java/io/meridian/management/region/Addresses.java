// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.region;

import io.meridian.http.Request;
import io.meridian.metadata.HostPort;
import io.meridian.proto.PlacementRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tells clients where to reach a database. Without settings that is the node that answers, because any node serves any
 * database.
 */
public final class Addresses {
    private static final int REDIS_PORT = 6379;

    private final RegionSettings settings;
    private final Listeners own;

    /**
     * This node's client ports.
     *
     * @param advertisedResp its address for cluster-mode clients, if it has one
     * @param advertisedKafka the configured addresses of brokers, given the home region of a database
     */
    public record Listeners(
            InetSocketAddress resp,
            InetSocketAddress rest,
            Optional<HostPort> advertisedResp,
            Optional<InetSocketAddress> kafka,
            Function<String, List<HostPort>> advertisedKafka,
            boolean hasTls) {}

    /** The addresses of one database. It has none for Kafka clients unless this node knows a broker. */
    public record Endpoints(
            HostPort resp, boolean isRespTls, String restUrl, List<HostPort> kafka, boolean isKafkaTls) {
        public String redisUrl() {
            return (isRespTls ? "rediss://" : "redis://") + resp;
        }
    }

    public Addresses(RegionSettings settings, Listeners own) {
        this.settings = settings;
        this.own = own;
    }

    /** The addresses for the client of a request, which shows under which name it knows this machine. */
    public Endpoints of(String database, PlacementRecord placement, Request request) {
        String home = placement.getHome();
        List<RegionSettings.Urls> homeFirst =
                List.of(settings.urlsByRegion().getOrDefault(home, settings.urls()), settings.urls());
        // The home's own URLs would be lost with it.
        List<RegionSettings.Urls> urls = placement.getSurvivesRegion() ? homeFirst.reversed() : homeFirst;
        Optional<URI> redis = urls.getFirst().redis().or(urls.getLast()::redis);
        Optional<URI> rest = urls.getFirst().rest().or(urls.getLast()::rest);
        Optional<String> named = settings.domain().map(domain -> database + "." + domain);

        HostPort resp = redis.map(url -> new HostPort(hostOf(url), url.getPort() < 0 ? REDIS_PORT : url.getPort()))
                .or(own::advertisedResp)
                .orElseGet(() -> reachable(own.resp(), request));
        boolean isRespTls = redis.map(url -> url.getScheme().equals("rediss")).orElse(own.hasTls());

        HostPort ownRest = reachable(own.rest(), request);
        String restHost = named.or(() -> rest.map(Addresses::hostOf)).orElse(ownRest.host());
        int restPort = rest.map(URI::getPort).orElse(ownRest.port());
        String restUrl = rest.map(URI::getScheme).orElse(own.hasTls() ? "https" : "http") + "://"
                + (restHost.contains(":") ? "[" + restHost + "]" : restHost) + (restPort < 0 ? "" : ":" + restPort);
        List<HostPort> advertised = own.advertisedKafka().apply(home);
        List<HostPort> kafka = advertised.isEmpty()
                ? own.kafka().map(bound -> reachable(bound, request)).stream().toList()
                : advertised;
        return new Endpoints(
                new HostPort(named.orElse(resp.host()), resp.port()), isRespTls, restUrl, kafka, own.hasTls());
    }

    private static String hostOf(URI url) {
        return url.getHost().replace("[", "").replace("]", "");
    }

    /** A listener that shares the console's interface has the name that the client used, which certificates cover. */
    private static HostPort reachable(InetSocketAddress listener, Request request) {
        InetAddress bound = listener.getAddress();
        InetSocketAddress console = request.peer().local();
        if (!bound.isAnyLocalAddress() && (bound.isLoopbackAddress() || !bound.equals(console.getAddress()))) {
            return new HostPort(bound.getHostAddress(), listener.getPort());
        }
        return new HostPort(requestedHost(request).orElse(console.getHostString()), listener.getPort());
    }

    private static Optional<String> requestedHost(Request request) {
        String header = Objects.requireNonNullElse(request.headers().get("Host"), "");
        try {
            return Optional.of(
                    HostPort.parse(header.replaceFirst("(:[0-9]+)?$", ":0")).host());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
