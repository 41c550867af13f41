// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Pace;
import io.meridian.cluster.Rest;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what happens to writes and reads when nodes die or a region is down. */
final class FailoverIT {
    private static final int KILLS = Suite.scaled(2, 3);

    @TempDir
    private Path folder;

    /**
     * Kills the leader repeatedly while clients on surviving local and remote nodes increment and append.
     *
     * <p>A request with an Idempotency-Key is repeated from the remote region and after each kill, and must apply once.
     */
    @Test
    @Tag("scaled")
    void writesApplyExactlyOnceWhileLeadersDie() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(List.of("us", "eu"), 3, 10, "timeouts: {request: 40s}\nraft: {election: 600ms}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            String survivor = "us-1";
            AtomicBoolean shouldStop = new AtomicBoolean();
            AtomicInteger acknowledged = new AtomicInteger();
            List<Future<Integer>> writers = new ArrayList<>();
            for (String node : List.of(survivor, "eu-1", "eu-2", "eu-3")) {
                writers.add(threads.submit(writer(cluster, node, shouldStop, acknowledged)));
            }
            try {
                killLeaders(cluster, survivor, acknowledged);
            } finally {
                shouldStop.set(true);
            }
            int written = 0;
            for (Future<Integer> writer : writers) {
                written += writer.get();
            }
            check(cluster, written);
        }
    }

    private static void killLeaders(LocalCluster cluster, String survivor, AtomicInteger acknowledged)
            throws Exception {
        for (int kill = 0; kill < KILLS; kill++) {
            int before = acknowledged.get();
            Await.until("writes make progress", () -> acknowledged.get() > before + 100);
            String key = "request-" + kill;
            String first = "{\"result\":" + (kill + 1) + "}";
            assertThat(increment(cluster, survivor, key)).isEqualTo(first);
            assertThat(increment(cluster, "eu-1", key)).isEqualTo(first);
            String leader = cluster.awaitLeader("us");
            while (leader.equals(survivor)) {
                // A client is connected to this node, so it must survive. Transfer leadership before the kill.
                Await.until(
                        "leadership is transferred",
                        () -> cluster.replica(survivor, "us")
                                .transferLeadership(java.util.Optional.empty(), java.time.Duration.ofSeconds(2)));
                leader = cluster.awaitLeader("us");
            }
            cluster.kill(leader);
            int after = acknowledged.get();
            Await.until("writes resume after the kill", () -> acknowledged.get() > after + 100);
            assertThat(increment(cluster, survivor, key)).isEqualTo(first);
            assertThat(increment(cluster, "eu-2", key)).isEqualTo(first);
            cluster.start(leader);
        }
    }

    private static String increment(LocalCluster cluster, String node, String idempotencyKey) {
        try (Rest rest = Rest.open(cluster.restUrl(node), LocalCluster.token("us"))) {
            return rest.send("[\"INCR\",\"keyed\"]", Map.of("Idempotency-Key", idempotencyKey))
                    .body();
        }
    }

    private static Callable<Integer> writer(
            LocalCluster cluster, String node, AtomicBoolean shouldStop, AtomicInteger acknowledged) {
        return () -> {
            try (Client client = cluster.client(node)) {
                int count = 0;
                while (!shouldStop.get()) {
                    List<String> replies = client.pipeline(List.of("INCR count", "RPUSH list:" + node + " " + count));
                    assertThat(replies.get(0)).containsOnlyDigits();
                    assertThat(replies.get(1)).isEqualTo(String.valueOf(count + 1));
                    count++;
                    acknowledged.incrementAndGet();
                    // Remote writers are paced by their round trips, and always have a write in flight at a kill.
                    if (node.startsWith("us-")) {
                        Pace.pause();
                    }
                }
                return count;
            }
        };
    }

    private static void check(LocalCluster cluster, int written) {
        try (Client client = cluster.client("eu-1")) {
            client.run("MERIDIAN CONSISTENCY linearizable");
            assertThat(client.run("GET count")).isEqualTo(String.valueOf(written));
            assertThat(client.run("GET keyed")).isEqualTo(String.valueOf(KILLS));
            int listed = 0;
            for (String node : List.of("us-1", "eu-1", "eu-2", "eu-3")) {
                int length = Math.toIntExact(client.number("LLEN list:" + node));
                listed += length;
                assertThat(client.run("LRANGE list:" + node + " 0 -1"))
                        .isEqualTo(IntStream.range(0, length).boxed().toList().toString());
            }
            assertThat(listed).isEqualTo(written);
        }
        awaitEqualDigests(cluster, "us");
    }

    private static void awaitEqualDigests(LocalCluster cluster, String region) {
        Await.until("all replicas are equal", () -> {
            List<ReplicaDigest> digests = cluster.plan().nodes().stream()
                    .filter(cluster::isRunning)
                    .map(node -> cluster.replica(node, region).digest())
                    .distinct()
                    .toList();
            return digests.size() == 1;
        });
    }

    @Test
    @Tag("long")
    void dataOfADownRegionIsStillReadableElsewhere() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "timeouts: {request: 1500ms}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client remote = cluster.client("eu-1")) {
            remote.run("SET k before");
            assertThat(remote.number("WAIT 1 20000")).isEqualTo(1);

            cluster.kill("us-1");

            // The local replica has everything that this session has seen, so it serves the read.
            assertThat(remote.run("GET k")).isEqualTo("before");
            remote.run("MERIDIAN CONSISTENCY eventual");
            assertThat(remote.run("GET k")).isEqualTo("before");
            Await.until(
                    "the staleness is reported",
                    () -> remote.run("GET k").equals("before")
                            && Long.parseLong(remote.field("MERIDIAN LAST", "staleness-ms")) > 500);
            assertThat(remote.run("SET k meanwhile")).startsWith("-CLUSTERDOWN").contains("nothing was applied");
            assertThat(remote.pipeline(List.of("MULTI", "SET k meanwhile", "EXEC"))
                            .getLast())
                    .startsWith("-CLUSTERDOWN");
            remote.run("MERIDIAN CONSISTENCY linearizable");
            assertThat(remote.run("GET k")).startsWith("-CLUSTERDOWN");
            try (Client own = Client.open("eu", cluster.resp("eu-1"), 2, "default", LocalCluster.token("eu"))) {
                // A database whose home is this region does not depend on any other region.
                assertThat(own.run("SET here 1")).isEqualTo("OK");
                assertThat(own.run("GET here")).isEqualTo("1");
            }

            cluster.start("us-1");

            Await.until("the home region is back", () -> remote.run("GET k").equals("before"));
            assertThat(remote.run("SET k after")).isEqualTo("OK");
            assertThat(remote.run("GET k")).isEqualTo("after");
        }
    }

    /** A write that is waiting for a leader is applied once there is one, rather than failed. */
    @Test
    @Tag("long")
    void writesAreHeldUntilThereIsALeader() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "timeouts: {request: 60s}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                ExecutorService threads = Executors.newCachedThreadPool();
                Client remote = cluster.client("eu-1")) {
            remote.run("SET k before");
            cluster.kill("us-1");
            Future<List<String>> held =
                    threads.submit(() -> remote.pipeline(List.of("INCR n", "GET n", "INCR n", "SET k held", "GET k")));
            Future<String> read = threads.submit(() -> {
                try (Client reader = cluster.client("eu-1")) {
                    reader.run("MERIDIAN CONSISTENCY linearizable");
                    return reader.run("GET k");
                }
            });

            cluster.start("us-1");

            assertThat(held.get()).containsExactly("1", "1", "2", "OK", "held");
            assertThat(read.get()).isIn("before", "held");
        }
    }

    /** Each reply must be truthful: OK was applied, CLUSTERDOWN was not, and UNKNOWN may have been. */
    @Test
    @Tag("long")
    void writeOutcomesAreTruthful() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 20, "timeouts: {request: 1s}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            AtomicInteger answered = new AtomicInteger();
            List<Future<List<String>>> writers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                int writer = i;
                writers.add(threads.submit(() -> writeUntilRefused(cluster, writer, answered)));
            }
            Await.until("writes make progress", () -> answered.get() > 200);
            cluster.kill("us-1");
            List<List<String>> outcomes = new ArrayList<>();
            for (Future<List<String>> writer : writers) {
                outcomes.add(writer.get());
            }
            cluster.start("us-1");

            try (Client client = cluster.client("us-1")) {
                Await.until(
                        "the home region is back",
                        () -> client.run("EXISTS w0:0").equals("1"));
                client.run("MERIDIAN CONSISTENCY linearizable");
                for (int writer = 0; writer < outcomes.size(); writer++) {
                    List<String> replies = outcomes.get(writer);
                    for (int i = 0; i < replies.size(); i++) {
                        String exists = client.run("EXISTS w" + writer + ":" + i);
                        // On a busy machine a read may exceed this cluster's one-second request timeout.
                        for (int again = 0; again < 30 && exists.startsWith("-CLUSTERDOWN"); again++) {
                            exists = client.run("EXISTS w" + writer + ":" + i);
                        }
                        switch (replies.get(i).split(" ", 2)[0]) {
                            case "OK" -> assertThat(exists).isEqualTo("1");
                            case "-CLUSTERDOWN" -> assertThat(exists).isEqualTo("0");
                            case "-UNKNOWN" -> assertThat(exists).isIn("0", "1");
                            default -> throw new AssertionError(replies.get(i));
                        }
                    }
                }
            }
            assertThat(outcomes.stream().flatMap(List::stream)).contains("OK").anyMatch(reply -> reply.startsWith("-"));
        }
    }

    private static List<String> writeUntilRefused(LocalCluster cluster, int writer, AtomicInteger answered) {
        List<String> replies = new ArrayList<>();
        try (Client client = cluster.client("eu-1")) {
            while (replies.stream().filter(reply -> reply.startsWith("-")).count() < 2) {
                replies.add(client.run("SET w" + writer + ":" + replies.size() + " v"));
                answered.incrementAndGet();
            }
        }
        return replies;
    }

    @Test
    @Tag("long")
    void fullRestartKeepsAllData() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 3, 0, "");
        int keys = 3_000;
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client client = cluster.client("eu-2")) {
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < keys; i++) {
                lines.add("SET k" + i + " " + "v".repeat(i % 200) + i);
            }
            assertThat(client.pipeline(lines)).containsOnly("OK");
            client.run("SET ends v PX 600000");
        }
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client client = cluster.client("eu-3")) {
            client.run("MERIDIAN CONSISTENCY linearizable");
            for (int i = 0; i < keys; i += 50) {
                assertThat(client.run("GET k" + i)).isEqualTo("v".repeat(i % 200) + i);
            }
            assertThat(client.number("DBSIZE")).isEqualTo(keys + 1);
            assertThat(client.number("PTTL ends")).isBetween(1L, 600_000L);
            awaitEqualDigests(cluster, "us");
        }
    }
}
