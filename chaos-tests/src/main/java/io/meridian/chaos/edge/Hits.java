// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.edge;

import io.meridian.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Counts the cache hits of each edge from its metrics, across restarts. Not thread-safe. */
final class Hits {
    private static final Pattern METRIC = Pattern.compile("(?m)^meridian_edge_hits_total(?:\\{.*})? (\\S+)$");
    private static final int TIMEOUT_MILLIS = 3_000;

    private final ProcessCluster cluster;
    private final Map<String, Long> ofKilledProcesses = new HashMap<>();

    Hits(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns false if the edge does not answer, so that a kill would lose its count. */
    boolean saveBeforeKill(String edge) {
        OptionalLong count = ofRunningProcess(edge);
        count.ifPresent(hits -> ofKilledProcesses.merge(edge, hits, Long::sum));
        return count.isPresent();
    }

    boolean isAnswering(String edge) {
        return ofRunningProcess(edge).isPresent();
    }

    /** The hits so far. A process that does not answer adds none. */
    long of(String edge) {
        return ofKilledProcesses.getOrDefault(edge, 0L) + ofRunningProcess(edge).orElse(0);
    }

    private OptionalLong ofRunningProcess(String edge) {
        try {
            URLConnection connection = URI.create("http://" + cluster.admin(edge) + "/metrics")
                    .toURL()
                    .openConnection();
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (InputStream body = connection.getInputStream()) {
                return METRIC.matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                        .results()
                        .mapToLong(line -> (long) Double.parseDouble(line.group(1)))
                        .findFirst();
            }
        } catch (IOException startingOrBusy) {
            return OptionalLong.empty();
        }
    }
}
