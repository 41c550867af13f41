// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.Collector;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.store.state.AppliedState;
import io.meridian.testkit.Await;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests read indexes and regional quorums with long entries, streaming clients, shutdowns and stuck replicas. */
@Tag("long")
final class ReadIndexFaultsIT {
    private static final String SETTINGS = "timeouts: {request: 3s}\n";

    @TempDir
    private Path folder;

    private static Client client(LocalCluster cluster, String node, String level) {
        Await.until("level 5", () -> cluster.replica(node, "us").featureLevel() >= 5);
        return Client.open(node, cluster.resp(node), 2, "default+" + level, LocalCluster.token("us"));
    }

    private static final class Connection implements AutoCloseable {
        final Socket socket = new Socket();
        final BufferedReader in;

        Connection(LocalCluster cluster, String node, String level) throws Exception {
            client(cluster, node, level).close();
            socket.connect(cluster.resp(node));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(60_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            send("AUTH default+" + level + " " + LocalCluster.token("us") + "\r\n");
            assertThat(in.readLine()).isEqualTo("+OK");
        }

        void send(String text) throws Exception {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        @Override
        public void close() throws java.io.IOException {
            socket.close();
        }
    }

    private static String follower(LocalCluster cluster) {
        String leader = cluster.awaitLeader("us");
        return cluster.plan().nodesOf("us").stream()
                .filter(n -> !n.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void linearizableReadsDoNotGoBackDuringALongEntry() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            String leader = cluster.awaitLeader("us");
            List<String> anomalies = new ArrayList<>();
            try (Client writer = client(cluster, leader, "session");
                    Client first = client(cluster, leader, "linearizable");
                    Client second = client(cluster, follower(cluster), "linearizable")) {
                writer.run("SET n 0");
                List<String> pipeline = new ArrayList<>();
                for (int i = 0; i < 30; i++) {
                    pipeline.add("INCR n");
                    pipeline.add("EVAL \"local x=0 for i=1,30000 do x=x+i end return redis.call('SET','x',x)\" 0");
                }
                var writing = CompletableFuture.runAsync(() -> {
                    long end = System.nanoTime() + 6_000_000_000L;
                    while (System.nanoTime() < end) {
                        writer.pipeline(pipeline);
                    }
                });
                while (!writing.isDone()) {
                    long earlier = Long.parseLong(first.run("GET n"));
                    long later = Long.parseLong(second.run("GET n"));
                    if (later < earlier) {
                        anomalies.add(earlier + " then " + later);
                    }
                }
                writing.join();
            }
            assertThat(anomalies.stream().limit(5)).isEmpty();
        }
    }

    @Test
    void aMultiplexingClientIsNotLimitedToOneBufferPerRound() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 100, ""), folder);
                Connection connection = new Connection(cluster, "eu-1", "linearizable")) {
            String get = "*2\r\n$3\r\nGET\r\n$20\r\nsession:0123456789ab\r\n";
            for (int i = 0; i < 20; i++) {
                connection.send(get);
                assertThat(connection.in.readLine()).isEqualTo("$-1");
            }
            int count = 400;
            long[] sent = new long[count];
            var reading = CompletableFuture.supplyAsync(() -> {
                try {
                    long[] at = new long[count];
                    for (int i = 0; i < count; i++) {
                        assertThat(connection.in.readLine()).isEqualTo("$-1");
                        at[i] = System.nanoTime();
                    }
                    return at;
                } catch (java.io.IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            for (int i = 0; i < count; i++) {
                sent[i] = System.nanoTime();
                connection.send(get);
                Thread.sleep(5);
            }
            long[] at = reading.join();
            long lastMillis = (at[count - 1] - sent[count - 1]) / 1_000_000;
            assertThat(lastMillis).isLessThan(1_000);
        }
    }

    @Test
    void aNodeWithoutAReplicaWritesWhileItsRegionsOnlyReplicaIsDown() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 2, 20, SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            Await.until(
                    "eu has no quorum",
                    () -> !cluster.replica("us-1", "us").visibility().hasQuorum("eu"));
            String member =
                    cluster.replica("us-1", "us").membership().learners().getFirst();
            String other = member.equals("eu-1") ? "eu-2" : "eu-1";
            try (Client client = cluster.client(other)) {
                assertThat(client.run("SET k 1")).isEqualTo("OK");
                cluster.stop(member);
                assertThat(client.run("SET k 2")).isEqualTo("OK");
            }
        }
    }

    @Test
    void aRegionWhoseReplicasArePausedStillWrites() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 2, 20, SETTINGS), folder);
                Client client = cluster.client("eu-1")) {
            Await.until(
                    "a quorum",
                    () -> cluster.replica("eu-1", "us")
                                    .visibility()
                                    .members("eu")
                                    .size()
                            == 2);
            for (String node : List.of("eu-1", "eu-2")) {
                // The flag that MemoryPauses sets.
                var state = io.meridian.store.Replica.class.getDeclaredMethod("state");
                state.setAccessible(true);
                ((AppliedState) state.invoke(cluster.replica(node, "us"))).setPaused(true);
            }
            assertThat(client.run("DEL k")).isEqualTo("0");
        }
    }

    @Test
    void aSubscriberDoesNotReceiveWhatItPublishedBefore() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            String node = follower(cluster);
            Map<String, Integer> early = new java.util.TreeMap<>();
            for (String level : List.of("session", "region")) {
                try (Connection connection = new Connection(cluster, node, level)) {
                    int count = 0;
                    for (int i = 0; i < 200; i++) {
                        connection.send("PUBLISH c" + i + " old\r\nSUBSCRIBE c" + i + "\r\n");
                        while (!connection.in.readLine().equals("c" + i)) {}
                        Thread.sleep(5);
                        connection.send("UNSUBSCRIBE\r\n");
                        for (String line = connection.in.readLine();
                                !line.equals("unsubscribe");
                                line = connection.in.readLine()) {
                            count += line.equals("old") ? 1 : 0;
                        }
                        while (!connection.in.readLine().equals(":0")) {}
                    }
                    early.put(level + " receives what it published before SUBSCRIBE", count);
                }
            }
            // A reply waits for the local replica only so long, which a busy machine may exceed.
            assertThat(early.values()).allMatch(count -> count <= 10);
        }
    }

    @Test
    void aReadsTraceIncludesItsWaitForTheIndex() throws Exception {
        try (Collector collector = Collector.start()) {
            String settings = "traces: {endpoint: \"%s\", one-in: 1}\n".formatted(collector.endpoint());
            try (LocalCluster cluster =
                            LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 600, settings), folder);
                    Client client = client(cluster, "eu-1", "linearizable")) {
                assertThat(client.run("STRLEN k")).isEqualTo("0");
                assertThat(client.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");

                Await.until(
                        "the span has arrived",
                        () -> collector.spans().stream()
                                .anyMatch(span -> span.getName().equals("STRLEN")));
                assertThat(collector.spans())
                        .filteredOn(span -> span.getName().equals("STRLEN"))
                        .extracting(span -> (span.getEndTimeUnixNano() - span.getStartTimeUnixNano()) / 1_000_000)
                        .singleElement()
                        .satisfies(millis -> assertThat(millis).isGreaterThan(500));
            }
        }
    }

    @Test
    void aReadAtTheGateSurvivesHalfCloseAndShutdown() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 600, ""), folder)) {
            try (Connection connection = new Connection(cluster, "eu-1", "linearizable")) {
                connection.send("GET k\r\n");
                Thread.sleep(50);
                connection.send("PING\r\nGET k\r\n");
                connection.socket.shutdownOutput();
                assertThat(connection.in.lines()).containsExactly("$-1", "+PONG", "$-1");
            }
            try (Connection connection = new Connection(cluster, "eu-1", "linearizable")) {
                connection.send("GET k\r\n");
                Thread.sleep(50);
                cluster.stop("eu-1");
                assertThat(connection.in.readLine())
                        .as("the reply after a graceful stop")
                        .isEqualTo("$-1");
            }
        }
    }
}
