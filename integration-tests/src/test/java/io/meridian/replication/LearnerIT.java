// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.engine.Bytes;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how learners in a remote region catch up and how they receive large values. */
final class LearnerIT {
    @TempDir
    private Path folder;

    /** With a single voter and no writes, JRaft sends a restarted learner nothing that would make it apply its log. */
    @Test
    @Tag("long")
    void learnerOfASingleVoterRestartsWithoutANewWrite() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            cluster.awaitLeader("us");
            try (Client client = cluster.client("us-1");
                    Client remote = cluster.client("eu-1")) {
                client.run("SET before restart");
                remote.run("MERIDIAN SYNC " + client.run("MERIDIAN TOKEN"));
            }

            cluster.stop("eu-1");
            cluster.start("eu-1");

            Await.until(
                    "the learner is serving",
                    () -> cluster.replica("eu-1", "us").isServing());
            try (Client remote = cluster.client("eu-1")) {
                remote.run("MERIDIAN CONSISTENCY eventual");
                assertThat(remote.run("GET before")).isEqualTo("restart");
                assertThat(remote.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");
            }
        }
    }

    @Test
    void learnerThatWasDownInstallsASnapshot() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 150, "raft: {retained-log-bytes: 0}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            cluster.stop("eu-1");
            try (Client client = cluster.client("us-1")) {
                fill(client, 3_000);
                // Take two snapshots, because the log is retained back to the second-to-last one.
                for (int i = 0; i < 2; i++) {
                    client.run("SET turn " + i);
                    assertThat(snapshot(cluster.replica("us-1", "us"))).isTrue();
                }
                client.run("SET after snapshot");
            }

            cluster.start("eu-1");

            Replica learner = cluster.replica("eu-1", "us");
            try (Client remote = cluster.client("eu-1")) {
                // Until the learner has the snapshot, it forwards reads to the home region.
                assertThat(remote.run("GET after")).isIn("snapshot", "(nil)");
                remote.run("MERIDIAN CONSISTENCY linearizable");
                assertThat(remote.run("GET after")).isEqualTo("snapshot");
                Await.until(
                        "the learner has installed the snapshot",
                        () -> learner.counters().snapshotsLoaded() == 1);
                remote.run("MERIDIAN CONSISTENCY session");
                assertThat(remote.run("SET late yes")).isEqualTo("OK");
                Await.until(
                        "the learner has caught up",
                        () -> learner.digest()
                                .equals(cluster.replica("us-1", "us").digest()));
                assertThat(remote.run("GET k2999")).hasSize(1_000);
                assertThat(remote.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");
                assertThat(remote.number("DBSIZE")).isEqualTo(3_003);
            }
            String metrics = metricsOf(cluster, "us-1");
            assertThat(bytesToEu(metrics, "uncompressed")).isGreaterThan(3_000_000);
            assertThat(bytesToEu(metrics, "sent")).isBetween(1.0, 1_000_000.0);
        }
    }

    private static String metricsOf(LocalCluster cluster, String node) throws IOException {
        try (InputStream page =
                URI.create(cluster.adminUrl(node) + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static double bytesToEu(String metrics, String kind) {
        String series = "meridian_wan_" + kind + "_bytes_total{to_region=\"eu\"} ";
        return metrics.lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    private static void fill(Client client, int keys) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            lines.add("SET k" + i + " " + String.valueOf(i % 10).repeat(1_000));
        }
        assertThat(client.pipeline(lines)).containsOnly("OK");
    }

    private static boolean snapshot(Replica replica) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        replica.snapshot(saved::complete);
        return saved.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 64})
    @Tag("long")
    void largeValuesWorkThroughARemoteRegion(int mebibytes) throws Exception {
        byte[] value = new byte[mebibytes << 20];
        new Random(mebibytes).nextBytes(value);
        ClusterPlan plan = new ClusterPlan(
                List.of("us", "eu"),
                1,
                10,
                "limits: {request-bytes: 70MiB, reply-bytes: 70MiB}\ntimeouts: {request: 60s}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client remote = cluster.client("eu-1");
                Client home = cluster.client("us-1")) {
            assertThat(Client.text(remote.send(Bytes.of("SET"), Bytes.of("large"), Bytes.of(value))))
                    .isEqualTo("OK");

            assertThat(home.send("GET large")).isEqualTo(new RespValue.Bulk(Bytes.of(value)));
            assertThat(remote.send("GET large")).isEqualTo(new RespValue.Bulk(Bytes.of(value)));
            assertThat(remote.number("WAIT 1 60000")).isEqualTo(1);
            remote.run("MERIDIAN CONSISTENCY eventual");
            assertThat(remote.send("GET large")).isEqualTo(new RespValue.Bulk(Bytes.of(value)));
            remote.run("MERIDIAN CONSISTENCY linearizable");
            assertThat(remote.send("GET large")).isEqualTo(new RespValue.Bulk(Bytes.of(value)));
            // Small commands still work afterwards.
            assertThat(remote.run("APPEND small x")).isEqualTo("1");
            assertThat(remote.run("STRLEN large")).isEqualTo(String.valueOf(value.length));
        }
    }

    @Test
    void oversizedRequestsAreRefusedAndNotApplied() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "limits: {request-bytes: 1MiB}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client home = cluster.client("us-1");
                Rest rest = Rest.open(cluster.restUrl("eu-1"), LocalCluster.token("us"))) {
            Rest.Response refused = rest.send("[\"SET\",\"large\",\"" + "v".repeat(2 << 20) + "\"]");

            assertThat(refused.status()).isIn(400, 413);
            assertThat(refused.body()).contains("max request size exceeded");
            assertThat(home.run("EXISTS large")).isEqualTo("0");
            assertThat(home.run("SET " + "k".repeat(40_000) + " v")).contains("max key size exceeded");
        }
    }
}
