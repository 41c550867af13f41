// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Puts the databases of random nodes to sleep, and counts how often replicas have woken one. Thread-safe. */
final class SleepDriver {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern WAKES = Pattern.compile("(?m)^meridian_sleep_wake_seconds_count\\S* (\\d+)");

    private final ProcessCluster cluster;
    private final Operator operator;
    private final EventLog log;

    /** By process id, because a node's counter starts again when it restarts. */
    private final Map<Long, Long> wakes = new ConcurrentHashMap<>();

    SleepDriver(ProcessCluster cluster, Operator operator, EventLog log) {
        this.cluster = cluster;
        this.operator = operator;
        this.log = log;
    }

    void step(Random random) {
        String node = Tenants.oneOf(cluster.layout().nodes(), random);
        if (cluster.state(node) == Cluster.State.RUNNING) {
            var _ = operator.send(node, "sleep?all");
            count(node);
        }
    }

    /** Reads a node's counter, if it answers. */
    void count(String node) {
        long process = log.processOf(node);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + cluster.admin(node) + "/metrics"))
                .timeout(TIMEOUT)
                .build();
        try {
            Matcher counter = WAKES.matcher(
                    HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body());
            if (counter.find() && process == log.processOf(node)) {
                wakes.merge(process, Long.parseLong(counter.group(1)), Math::max);
            }
        } catch (IOException _) {
            // A fault has hit the node. Its wakes since the last reading may go uncounted.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A lower bound for the wakes of all nodes. */
    long wakes() {
        return wakes.values().stream().mapToLong(Long::longValue).sum();
    }
}
