// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.management.json.Doc;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.EdgeProbe;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An edge node, as its latest probe describes it. A counter is absent if the edge did not report it. */
record ClusterEdge(
        @Doc("The edge's own claim, like its version and counters: a probe needs no login.")
        String name,

        @Doc("The IP address that its probes come from.") String address,
        String version,
        @Doc("The time since its latest probe.") long silentMillis,
        @Doc("The nodes that it probes.") List<String> origins,
        @Nullable Long uptimeSeconds,
        @Doc("Its connected clients.") @Nullable Long connections,

        @Doc("The reads that it has served from its cache since it started.") @Nullable
        Long hits,

        @Doc("The reads that it has fetched for its cache.") @Nullable
        Long misses,

        @Doc("The reads that it has served from its cache while no origin answered.") @Nullable
        Long staleHits,

        @Doc("The commands and requests that it has passed on.") @Nullable
        Long passThrough,

        @Nullable Long invalidations,
        @Nullable Long cacheEntries,
        @Nullable Long cacheBytes) {

    private record Identity(String name, String address) {
        static final Comparator<Identity> ORDER =
                Comparator.comparing(Identity::name).thenComparing(Identity::address);
    }

    /** Merges the edges in the nodes' reports, which are keyed by node. */
    static List<ClusterEdge> allOf(Map<String, Diagnostics> reports) {
        SortedMap<Identity, SortedMap<String, EdgeProbe>> probes = new TreeMap<>(Identity.ORDER);
        reports.forEach((node, report) -> {
            for (EdgeProbe probe : report.getEdgesList()) {
                probes.computeIfAbsent(new Identity(probe.getName(), probe.getAddress()), _ -> new TreeMap<>())
                        .put(node, probe);
            }
        });
        return probes.values().stream().map(ClusterEdge::of).toList();
    }

    private static ClusterEdge of(SortedMap<String, EdgeProbe> byNode) {
        EdgeProbe latest = Collections.min(byNode.values(), Comparator.comparingLong(EdgeProbe::getAgeMillis));
        Map<String, Long> counters = latest.getCountersMap();
        return new ClusterEdge(
                latest.getName(),
                latest.getAddress(),
                latest.getVersion(),
                latest.getAgeMillis(),
                List.copyOf(byNode.keySet()),
                counters.get("uptime-seconds"),
                counters.get("connections"),
                counters.get("hits"),
                counters.get("misses"),
                counters.get("stale-hits"),
                counters.get("pass-through"),
                counters.get("invalidations"),
                counters.get("cache-entries"),
                counters.get("cache-bytes"));
    }
}
