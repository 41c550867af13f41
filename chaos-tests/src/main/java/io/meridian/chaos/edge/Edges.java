// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.edge;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisException;

/** The edge nodes of a run. Each has several origins, so that it fails over to nodes that are ahead or behind. */
public final class Edges {
    private static final int ORIGINS_MAX = 3;
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    /** Each edge must serve at least one in this many of its reads from the cache. */
    private static final int READS_PER_HIT_MAX = 20;

    private final ProcessCluster cluster;
    private final List<Edge> edges;
    private final Hits hits;

    /** Adds two edges to a cluster that has not been started. One prefers a voter, and the other a learner, if any. */
    public Edges(ProcessCluster cluster) throws IOException {
        this.cluster = cluster;
        this.hits = new Hits(cluster);
        ClusterLayout layout = cluster.layout();
        this.edges = List.of(
                new Edge("edge-1", alternate(layout.voters(), layout.learners())),
                new Edge(
                        "edge-2",
                        alternate(layout.learners().reversed(), layout.voters().reversed())));
        for (Edge edge : edges) {
            cluster.addEdge(edge.name(), edge.origins());
            cluster.infrastructure().network().setLatency(edge.routes(), Edge.LATENCY);
        }
    }

    private static List<String> alternate(List<String> first, List<String> second) {
        List<String> origins = new ArrayList<>();
        for (int i = 0; i < ORIGINS_MAX; i++) {
            origins.addAll(first.stream().skip(i).limit(1).toList());
            origins.addAll(second.stream().skip(i).limit(1).toList());
        }
        return origins.stream().limit(ORIGINS_MAX).toList();
    }

    /** Adds the edges' faults to those of the cluster, twice, so that they are not outnumbered. */
    public List<Fault> faults(List<Fault> ofCluster) {
        List<Fault> own = Stream.of(EdgeFault.Kind.values())
                .<Fault>map(kind -> new EdgeFault(kind, edges, hits))
                .toList();
        return Stream.of(ofCluster, own, own).flatMap(List::stream).toList();
    }

    /** Starts the edges, and waits until they pass writes on. The cluster must be ready. */
    public Verdict start() {
        cluster.edges().forEach(cluster::start);
        return awaitReady();
    }

    private Verdict awaitReady() {
        List<String> violations = new ArrayList<>();
        for (String edge : cluster.edges()) {
            var _ = Await.holdsWithin(
                    READY_TIMEOUT, () -> !cluster.unexpectedExits().isEmpty() || isReady(edge));
            if (!isReady(edge)) {
                violations.add(edge + " was not ready within " + READY_TIMEOUT);
            }
        }
        return Verdict.of(violations, "all edges reach an origin");
    }

    /** Whether the edge passes a write on, and serves its metrics. */
    private boolean isReady(String edge) {
        try (RespConnection connection =
                RespConnection.open(cluster.resp(edge), cluster.layout().token(), REPLY_TIMEOUT)) {
            connection.require("SET", "ready", "yes");
            return hits.isAnswering(edge);
        } catch (JedisException unavailable) {
            return false;
        }
    }

    /** Checks the caches, and returns the verdicts by name. All faults must be healed, and all clients stopped. */
    public Map<String, Verdict> checkAtRest(List<Operation> history) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        Verdict ready = awaitReady();
        // Count first, because the check of convergence has hits of its own.
        verdicts.put("edge hits", checkHits(history));
        verdicts.put("edge convergence", ready.isBroken() ? ready : new Convergence(cluster, hits).check(history));
        return verdicts;
    }

    /** Without hits, the checks of the consistency levels would test only the origins. */
    private Verdict checkHits(List<Operation> history) {
        List<String> counts = new ArrayList<>();
        List<String> violations = new ArrayList<>();
        for (String edge : cluster.edges()) {
            long reads = history.stream()
                    .filter(operation -> operation.place().node().equals(edge))
                    .filter(operation -> operation.isOk() && operation.isRead())
                    .filter(read -> read.level() != Level.LINEARIZABLE && read.level() != Level.REGION)
                    .count();
            long served = hits.of(edge);
            String count = "%s had %d hits in %d reads".formatted(edge, served, reads);
            counts.add(count);
            if (served <= reads / READS_PER_HIT_MAX) {
                violations.add(count + ", which is too few to test its cache");
            }
        }
        return Verdict.of(violations, String.join("; ", counts));
    }
}
