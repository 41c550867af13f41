// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.server.config.ConfigException;
import io.meridian.server.edge.EdgeConfig;
import io.meridian.server.edge.EdgeServer;
import io.meridian.server.node.StartException;
import io.meridian.simulation.network.Host;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** An edge node in the last region, whose origins are the initial machines. Faults of links affect it too. */
public final class Edge {
    public static final String NAME = "edge";

    private final Host host;

    /** Starts it. */
    public Edge(Cluster cluster) {
        this.host = cluster.network().addHost(NAME, cluster.regions().getLast());
        String origins = cluster.initialMachines().reversed().stream()
                .map(node -> "redis://" + node.host().address().getHostAddress() + ":" + Machine.RESP_PORT)
                .collect(Collectors.joining(","));
        Path file = cluster.backupTarget().folder().resolveSibling("edge.yaml");
        Scheduler scheduler = cluster.scheduler();
        scheduler.spawn(scheduler.newProcess(NAME), "main", () -> {
            try {
                Files.writeString(file, "{name: %s, origins: '%s', threads.event-loops: 1}".formatted(NAME, origins));
                var _ = EdgeServer.start(EdgeConfig.load(Optional.of(file), Map.of(), List.of()));
            } catch (IOException | ConfigException | StartException failed) {
                throw Invariant.NO_CRASH.violated(
                        "the edge does not start: " + ViolationException.stackTraceOf(failed));
            }
        });
    }

    public InetSocketAddress address(int port) {
        return new InetSocketAddress(host.address(), port);
    }
}
