// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.metadata.HostPort;
import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.Values;
import io.meridian.server.edge.EdgeConfig;
import io.meridian.server.edge.EdgeSchema;
import io.meridian.server.edge.EdgeServer;
import io.meridian.server.node.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The demo's edge node. Its origins are the nodes of the first region, behind a simulated wide-area network. */
public final class DemoEdge implements AutoCloseable {
    private static final long ROUND_TRIP_MILLIS = 80;
    private static final int PORT_MAX = 65_535;

    private final DemoSettings settings;
    private final List<DelayingProxy> links;
    private final EdgeServer server;

    private DemoEdge(DemoSettings settings, List<DelayingProxy> links, EdgeServer server) {
        this.settings = settings;
        this.links = links;
        this.server = server;
    }

    /** Starts the edge on the ports that the first node of one more region would have. */
    public static DemoEdge start(DemoCluster cluster) throws StartException, IOException {
        DemoSettings settings = cluster.settings();
        long oneWayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis(settings)) / 2;
        List<DelayingProxy> links = new ArrayList<>();
        try {
            for (DemoCluster.Member origin : cluster.in(settings.regions().getFirst())) {
                links.add(new DelayingProxy(0, () -> respAddress(cluster, origin.name()), () -> oneWayNanos));
            }
            return new DemoEdge(settings, links, EdgeServer.start(config(settings, links)));
        } catch (StartException | IOException | RuntimeException failed) {
            links.forEach(DelayingProxy::close);
            throw failed;
        }
    }

    private static long roundTripMillis(DemoSettings settings) {
        return settings.wideArea() == WideArea.NONE ? 0 : ROUND_TRIP_MILLIS;
    }

    /** Looked up for each connection, because a node that is started again may have another port. */
    private static Optional<InetSocketAddress> respAddress(DemoCluster cluster, String node) {
        return cluster.members().stream()
                .filter(member -> member.name().equals(node))
                .map(DemoCluster.Member::resp)
                .findFirst();
    }

    private static EdgeConfig config(DemoSettings settings, List<DelayingProxy> links) throws StartException {
        String origins =
                links.stream().map(link -> "redis://127.0.0.1:" + link.port()).collect(Collectors.joining(","));
        List<Values.RawValue> values = List.of(
                value(EdgeSchema.ORIGINS, origins),
                value(EdgeSchema.NAME, "edge-1"),
                value(EdgeSchema.CACHE_SIZE, "32MiB"));
        try {
            return EdgeConfig.load(Optional.empty(), Map.of(), values)
                    .listeningOn(new EdgeConfig.Addresses(
                            address(settings, settings.respPort()),
                            address(settings, settings.restPort()),
                            EdgeConfig.Addresses.LOOPBACK.admin()));
        } catch (ConfigException invalid) {
            throw ConfigOption.refusal(invalid);
        }
    }

    private static Values.RawValue value(Setting<?> setting, String text) {
        return new Values.RawValue(setting, text, "the demo");
    }

    private static HostPort address(DemoSettings settings, int firstPort) {
        int port = firstPort + DemoSettings.portOffset(settings.regions().size(), 0);
        return new HostPort("127.0.0.1", firstPort == 0 || port > PORT_MAX ? 0 : port);
    }

    /** Prints the edge's ports, and commands to try. */
    public void describe(PrintWriter out) {
        int resp = server.node().respAddress().getPort();
        int rest = server.node().restAddress().getPort();
        out.printf(
                "An edge node caches reads, a round trip of %d ms from %s: RESP 127.0.0.1:%d, REST http://127.0.0.1:%d%n",
                roundTripMillis(settings), settings.regions().getFirst(), resp, rest);
        out.println("Repeat a read to see 'Meridian-Cache: hit'. A write on any node invalidates it:");
        out.printf(
                "  curl -i -H 'Authorization: Bearer %s' http://127.0.0.1:%d/get/greeting%n", DemoCluster.TOKEN, rest);
        out.printf("  redis-cli -p %d GET greeting%n", resp);
        out.printf(
                "  curl http://127.0.0.1:%d/metrics%n%n", server.adminAddress().getPort());
    }

    @Override
    public void close() {
        server.close();
        links.forEach(DelayingProxy::close);
    }
}
