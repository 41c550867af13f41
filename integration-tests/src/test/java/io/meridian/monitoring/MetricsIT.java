// SPDX-License-Identifier: Apache-2.0
package io.meridian.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that metrics and INFO reflect the work that a cluster has done. */
final class MetricsIT {
    private static final int SETS = 7;
    private static final int GETS = 3;

    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, ""));

    @Test
    void leaderAndLearnerReportTheirWork() {
        Map<String, Double> before = scrape("us-1");
        try (Client client = CLUSTER.get().client("us-1")) {
            for (int i = 0; i < SETS; i++) {
                assertThat(client.run("SET k " + i)).isEqualTo("OK");
            }
            for (int i = 0; i < GETS; i++) {
                client.run("GET k");
            }
        }
        long written = CLUSTER.get().replica("us-1", "us").status().committedIndex();
        for (String node : List.of("us-1", "eu-1")) {
            Await.until(
                    node + " has applied the writes",
                    () -> CLUSTER.get().replica(node, "us").appliedIndex() >= written);
        }

        Map<String, Double> leader = awaitCaughtUp("us-1", 0);
        // The staleness is not NaN, so the learner has heard from its leader recently.
        Map<String, Double> learner = awaitCaughtUp("eu-1", 30);

        assertThat(increase(before, leader, "meridian_commands_total{cmd=\"get\",command=\"get\"}"))
                .isEqualTo(GETS);
        assertThat(increase(before, leader, "meridian_commands_total{cmd=\"set\",command=\"set\"}"))
                .isEqualTo(SETS);
        assertThat(learner.get("meridian_commands_total{cmd=\"get\",command=\"get\"}"))
                .isZero();
        String databaseLabel = "{database=\"default\"";
        assertThat(increase(before, leader, "meridian_database_commands_total" + databaseLabel + ",kind=\"read\"}"))
                .isEqualTo(GETS);
        assertThat(increase(before, leader, "meridian_database_commands_total" + databaseLabel + ",kind=\"write\"}"))
                .isEqualTo(SETS);
        for (String metric : List.of("received_bytes_total", "sent_bytes_total", "memory_bytes")) {
            assertThat(increase(before, leader, "meridian_database_" + metric + databaseLabel + "}"))
                    .isPositive();
        }
        // One client sends one command at a time, so each write is its own entry.
        assertThat(increase(before, leader, "meridian_group_batch_commands_count{group=\"us/0\"}"))
                .isGreaterThanOrEqualTo(SETS);
        assertThat(increase(before, leader, "meridian_group_batch_commands_sum{group=\"us/0\"}"))
                .isGreaterThanOrEqualTo(SETS);
        assertThat(increase(before, leader, "meridian_group_commit_seconds_count{group=\"us/0\"}"))
                .isGreaterThanOrEqualTo(SETS);
        assertThat(increase(before, leader, "meridian_group_commit_seconds_sum{group=\"us/0\"}"))
                .isPositive();
        for (Map<String, Double> seen : List.of(leader, learner)) {
            assertThat(seen.get("meridian_group_applied_index{group=\"us/0\"}"))
                    .isGreaterThanOrEqualTo((double) written);
        }
        assertThat(leader.get("meridian_server_is_leader{group=\"us/0\"}")).isEqualTo(1);
        assertThat(learner.get("meridian_server_is_leader{group=\"us/0\"}")).isZero();
    }

    @Test
    void clientKeyAndDiskMetricsFollowRedisAndEtcd() {
        String group = "{group=\"us/0\"}";
        try (Client client = CLUSTER.get().client("us-1")) {
            assertThat(client.run("SET there 1")).isEqualTo("OK");
            Map<String, Double> before = scrape("us-1");
            client.run("MGET there there absent");
            client.run("NOSUCH");
            assertThat(client.run("SET brief 1 PX 1")).isEqualTo("OK");
            Await.until(
                    "the key has expired",
                    () -> increase(before, scrape("us-1"), "meridian_expired_keys_total" + group) == 1);
            Map<String, Double> after = scrape("us-1");

            assertThat(increase(before, after, "meridian_keyspace_hits_total" + group))
                    .isEqualTo(2);
            assertThat(increase(before, after, "meridian_keyspace_misses_total" + group))
                    .isEqualTo(1);
            assertThat(increase(before, after, "meridian_errors_total{err=\"ERR\"}"))
                    .isEqualTo(1);
            assertThat(increase(before, after, "meridian_commands_processed_total"))
                    .isEqualTo(2);
            for (String metric : List.of(
                    "meridian_net_input_bytes_total",
                    "meridian_net_output_bytes_total",
                    "meridian_group_applied_bytes_total" + group,
                    "meridian_disk_wal_fsync_duration_seconds_sum" + group)) {
                assertThat(increase(before, after, metric)).as(metric).isPositive();
            }
            assertThat(after.get("meridian_connected_clients")).isPositive();
            assertThat(after.get("meridian_disk_free_bytes")).isBetween(1e6, 1e16);
        }
        Await.until("the learner has heard from its leader", () -> {
            Map<String, Double> learner = scrape("eu-1");
            return learner.getOrDefault("meridian_server_has_leader" + group, 0.0) == 1
                    && learner.getOrDefault("meridian_network_peer_received_bytes_total", 0.0) > 0;
        });
        assertThat(scrape("eu-1").get("meridian_server_is_learner" + group)).isEqualTo(1);
    }

    /**
     * Returns a node's metrics once they show that it has applied all committed entries and is fresh enough.
     *
     * <p>A single scrape may not show that. Gauges are read one by one while the group may write internal entries, and
     * on a busy machine the leader's lease may expire before it is renewed.
     */
    private static Map<String, Double> awaitCaughtUp(String node, double staleSecondsMax) {
        AtomicReference<Map<String, Double>> last = new AtomicReference<>(Map.of());
        Await.until(() -> node + " has caught up; last metrics: " + last.get(), () -> {
            Map<String, Double> seen = scrape(node);
            last.set(seen);
            double staleSeconds = groupMetric(seen, "staleness_seconds");
            return groupMetric(seen, "applied_index") == groupMetric(seen, "committed_index")
                    && groupMetric(seen, "lag_entries") == 0
                    && staleSeconds >= 0
                    && staleSeconds <= staleSecondsMax;
        });
        return Objects.requireNonNull(last.get());
    }

    private static double groupMetric(Map<String, Double> seen, String name) {
        return seen.getOrDefault("meridian_group_" + name + "{group=\"us/0\"}", Double.NaN);
    }

    /** Prometheus interprets a decreasing counter as a restart. */
    @Test
    void resetStatClearsInfoCountersButNotMetrics() {
        String echoes = "meridian_commands_total{cmd=\"echo\",command=\"echo\"}";
        Map<String, Double> before = scrape("us-1");
        try (Client client = CLUSTER.get().client("us-1")) {
            for (int i = 0; i < 20; i++) {
                client.run("ECHO e");
            }
            client.run("NOSUCH");
            assertThat(client.run("CONFIG RESETSTAT")).isEqualTo("OK");
            String stats = client.run("INFO stats");

            // At most RESETSTAT itself and this INFO have been counted since the reset.
            assertThat(stats)
                    .containsPattern("total_commands_processed:[012]\\b")
                    .contains("rejected_commands:0", "total_connections_received:0");
            assertThat(increase(before, scrape("us-1"), echoes)).isEqualTo(20);
        }
    }

    /** The columns of redis-cli --stat. */
    @Test
    void infoCountsConnections() {
        try (Client client = CLUSTER.get().client("us-1")) {
            client.run("CONFIG RESETSTAT");
            for (int i = 0; i < 3; i++) {
                try (Client another = CLUSTER.get().client("us-1")) {
                    another.run("PING");
                }
            }

            assertThat(client.run("INFO stats")).contains("total_connections_received:3\r\n");
            assertThat(client.run("INFO clients")).contains("blocked_clients:0\r\n");
        }
    }

    /** Connections to both the RESP and the REST port count, even when idle. */
    @Test
    void infoCountsClientsByTheirConnections() throws IOException {
        InetSocketAddress http = CLUSTER.get().node("us-1").restAddress();
        try (Client client = CLUSTER.get().client("us-1");
                Socket _ = new Socket(http.getAddress(), http.getPort());
                Socket _ = new Socket(http.getAddress(), http.getPort())) {
            Await.until(
                    "all clients are counted", () -> client.run("INFO clients").contains("connected_clients:3\r\n"));
        }
    }

    /** Every node accepts writes, whichever is the leader. Client libraries would send no writes to a replica role. */
    @Test
    void everyNodeReportsItselfAsAMaster() {
        for (String node : List.of("us-1", "eu-1")) {
            try (Client client = CLUSTER.get().client(node)) {
                assertThat(client.run("INFO replication"))
                        .as(node)
                        .contains("# Replication\r\nrole:master\r\nconnected_slaves:0\r\n");
                assertThat(client.run("ROLE")).as(node).startsWith("[master");
                assertThat(client.field("HELLO", "role")).as(node).isEqualTo("master");
            }
        }
        try (Client remote = CLUSTER.get().client("eu-1")) {
            assertThat(remote.run("INFO meridian")).containsPattern("name=us/0,role=learner,");
        }
    }

    private static double increase(Map<String, Double> before, Map<String, Double> after, String name) {
        return after.getOrDefault(name, Double.NaN) - before.getOrDefault(name, Double.NaN);
    }

    /** Returns a node's metrics, keyed by name and labels. */
    private static Map<String, Double> scrape(String node) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            String url = CLUSTER.get().adminUrl(node) + "/metrics";
            return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.toMap(
                            line -> line.substring(0, line.lastIndexOf(' ')),
                            line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }
}
