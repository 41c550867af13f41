// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests blocked clients on any node of any region, including leader changes and node shutdown. */
final class BlockedClientsIT {
    private static final ClusterPlan TWO_REGIONS = new ClusterPlan(List.of("us", "eu"), 3, 0, "");
    /** An HTTP request blocks for at most the request timeout. */
    private static final String LONG_TIMEOUT = "timeouts: {request: 60s}";

    @TempDir
    private Path folder;

    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
    }

    private CompletableFuture<String> runAsync(LocalCluster cluster, String node, String line) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Client client = cluster.client(node)) {
                        return client.run(line);
                    }
                },
                clients);
    }

    /**
     * A client counts as blocked once its command is accepted, possibly before it checks a key or contacts the leader.
     */
    private static void awaitBlocked(LocalCluster cluster, int count) {
        Await.until(
                count + " clients are blocked",
                () -> cluster.plan().nodes().stream()
                                .filter(cluster::isRunning)
                                .mapToInt(node ->
                                        cluster.node(node).router().counters().blocked())
                                .sum()
                        == count);
    }

    /** Returns the voters' total keyspace misses. */
    private static long misses(LocalCluster cluster) {
        return cluster.plan().nodesOf("us").stream()
                .mapToLong(node -> cluster.replica(node, "us").counters().misses())
                .sum();
    }

    @Test
    void blockedClientsAreServedFirstComeFirstServedAcrossNodes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder)) {
            cluster.awaitLeader("us");
            List<String> nodes = List.of("us-1", "eu-1", "us-2", "eu-3", "us-3");
            List<CompletableFuture<String>> waiting = new ArrayList<>();
            for (String node : nodes) {
                long before = misses(cluster);
                waiting.add(runAsync(cluster, node, "BLPOP q 0"));
                awaitBlocked(cluster, waiting.size());
                // The leader reads the key before and after queuing a client, so after two misses the client is queued.
                Await.until("the client at " + node + " is queued", () -> misses(cluster) >= before + 2);
            }

            try (Client client = cluster.client("eu-2")) {
                // At a weaker level this client might not yet see the other clients' pops.
                client.run("MERIDIAN CONSISTENCY linearizable");
                for (int i = 0; i < nodes.size(); i++) {
                    client.run("RPUSH q " + i);
                    assertThat(waiting.get(i).get()).isEqualTo("[q, " + i + "]");
                }
                assertThat(client.run("EXISTS q")).isEqualTo("0");
            }
            awaitBlocked(cluster, 0);
        }
    }

    @Test
    @Tag("long")
    void blockedStreamReaderIsServedInItsOwnRegion() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder)) {
            cluster.awaitLeader("us");
            try (Client writer = cluster.client("us-1");
                    Client reader = cluster.client("eu-1")) {
                writer.run("XADD s 1-0 f old");
                String sync = "MERIDIAN SYNC " + writer.run("MERIDIAN TOKEN") + " 60000";
                assertThat(reader.run(sync)).isEqualTo("OK");
                ReplicaCounters near = cluster.replica("eu-1", "us").counters();
                long before = near.hits();
                CompletableFuture<String> read =
                        CompletableFuture.supplyAsync(() -> reader.run("XREAD BLOCK 0 STREAMS s $"), clients);
                awaitBlocked(cluster, 1);
                // The first lookup resolves $, and the second finds nothing newer. An entry added earlier would count
                // as old.
                Await.until("the reader has found nothing new", () -> near.hits() >= before + 2);

                writer.run("XADD s 2-0 f new");

                assertThat(read.get()).isEqualTo("[s, [[2-0, [f, new]]]]");
                assertThat(reader.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");
            }
        }
    }

    /** Each job is popped exactly once, whichever node is the leader at the time. */
    @Test
    @Tag("long")
    void noJobIsLostOrDoneTwiceWhileTheLeaderChanges() throws Exception {
        int jobs = 600;
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            List<CompletableFuture<List<String>>> workers = new ArrayList<>();
            for (String node : List.of("us-1", "us-2", "us-3", "us-1")) {
                workers.add(CompletableFuture.supplyAsync(() -> work(cluster, node), clients));
            }
            try (Client client = cluster.client("us-2")) {
                for (int i = 0; i < jobs; i++) {
                    client.run("RPUSH jobs " + i);
                    if (i % 200 == 100) {
                        String leader = cluster.awaitLeader("us");
                        clients.execute(() -> cluster.replica(leader, "us")
                                .transferLeadership(java.util.Optional.empty(), java.time.Duration.ofSeconds(5)));
                    }
                }
                for (int i = 0; i < workers.size(); i++) {
                    client.run("RPUSH jobs end");
                }
            }

            List<String> done = new ArrayList<>();
            for (CompletableFuture<List<String>> worker : workers) {
                done.addAll(worker.get());
            }

            assertThat(done)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, jobs).mapToObj(String::valueOf).toList());
        }
    }

    private static List<String> work(LocalCluster cluster, String node) {
        List<String> done = new ArrayList<>();
        try (Client client = cluster.client(node)) {
            while (true) {
                String job = client.run("BLPOP jobs 0");
                if (!job.startsWith("[jobs, ")) {
                    throw new AssertionError("expected a job, got: " + job);
                }
                String name = job.substring(7, job.length() - 1);
                if (name.equals("end")) {
                    return done;
                }
                done.add(name);
            }
        }
    }

    @Test
    @Tag("long")
    void blockedClientsStayBlockedWhenTheLeaderIsLost() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            String lost = cluster.awaitLeader("us");
            List<String> others = cluster.plan().nodes().stream()
                    .filter(node -> !node.equals(lost))
                    .toList();
            CompletableFuture<String> first = runAsync(cluster, others.get(0), "BLPOP q 0");
            awaitBlocked(cluster, 1);
            CompletableFuture<String> second = runAsync(cluster, others.get(1), "BLPOP q 0");
            awaitBlocked(cluster, 2);

            cluster.kill(lost);
            cluster.awaitLeader("us");
            try (Client client = cluster.client(others.get(1))) {
                client.run("RPUSH q a");
                client.run("RPUSH q b");
            }

            assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder("[q, a]", "[q, b]");
        }
    }

    @Test
    @Tag("long")
    void shutdownDisconnectsBlockedRespClientsAndAnswersBlockedHttpRequests() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3).with(LONG_TIMEOUT), folder);
                Rest rest = Rest.open(cluster.restUrl("us-1"), LocalCluster.token("us"))) {
            cluster.awaitLeader("us");
            CompletableFuture<String> waiting = runAsync(cluster, "us-1", "BLPOP q 0");
            CompletableFuture<Rest.Response> held =
                    CompletableFuture.supplyAsync(() -> rest.send("[\"BLPOP\", \"q\", 0]"), clients);
            awaitBlocked(cluster, 2);

            cluster.stop("us-1");

            // A client library would now reconnect and repeat the command.
            assertThat(waiting).failsWithin(Duration.ofMinutes(1));
            assertThat(held.get().status()).isEqualTo(503);
            assertThat(held.get().body()).contains("the blocked command had no effect");
        }
    }

    /** A blocking command over HTTP is an ordinary request that takes longer. */
    @Test
    void httpRequestBlocksUntilAnElementArrives() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(LONG_TIMEOUT), folder);
                Rest rest = Rest.open(cluster.restUrl("us-1"), LocalCluster.token("us"))) {
            CompletableFuture<Rest.Response> held =
                    CompletableFuture.supplyAsync(() -> rest.send("[\"BLPOP\", \"q\", 0]"), clients);
            awaitBlocked(cluster, 1);

            try (Client client = cluster.client("us-1")) {
                client.run("RPUSH q a");
            }

            assertThat(held.get().body()).isEqualTo("{\"result\":[\"q\",\"a\"]}");
            assertThat(rest.send("[\"BLPOP\", \"q\", 0.01]").body()).isEqualTo("{\"result\":null}");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void blockingCommandRepliesMatchRedis(int protocol) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(protocol);
                RespConnection node = RespConnection.open(
                        "node", cluster.resp("us-1"), protocol, "AUTH", "default", LocalCluster.token("us"))) {
            for (String line : List.of(
                    "BLPOP none 0.01",
                    "BRPOP none other 0.01",
                    "BLMOVE none to LEFT RIGHT 0.01",
                    "BRPOPLPUSH none to 0.01",
                    "BLMPOP 0.01 2 none other LEFT",
                    "BZPOPMIN none 0.01",
                    "BZPOPMAX none 0.01",
                    "BZMPOP 0.01 1 none MIN COUNT 2",
                    "XREAD BLOCK 10 STREAMS none $",
                    "XREAD BLOCK 10 STREAMS none 0-0",
                    "XREADGROUP GROUP g c BLOCK 10 STREAMS none >",
                    "RPUSH l a b c d e f g h",
                    "ZADD z 1 a 2.5 b 3 c 4 d 5 e",
                    "XADD x 1-1 f v",
                    "XGROUP CREATE x g 0",
                    "SET s v",
                    "BLPOP none l 0",
                    "BRPOP l none 0",
                    "BLMOVE l to LEFT RIGHT 0",
                    "BLMOVE l l LEFT RIGHT 0",
                    "BRPOPLPUSH l to 0",
                    "BLMPOP 0 2 none l RIGHT COUNT 2",
                    "BZPOPMIN none z 0",
                    "BZPOPMAX z 0",
                    "BZMPOP 0 1 z MAX",
                    "BZMPOP 0 1 z MIN COUNT 9",
                    "XREAD BLOCK 0 STREAMS x 0",
                    "XREAD COUNT 1 BLOCK 10 STREAMS x $",
                    "XREAD BLOCK 0 STREAMS x +",
                    "XREADGROUP GROUP g c BLOCK 0 STREAMS x >",
                    "XREADGROUP GROUP g c BLOCK 10 STREAMS x >",
                    "XREADGROUP GROUP g c BLOCK 0 STREAMS x 0",
                    "BLPOP s 0",
                    "BLPOP none s 0",
                    "BZPOPMIN s l 0",
                    "BLMOVE s to LEFT LEFT 0",
                    "BLMOVE l s LEFT LEFT 0",
                    "XREAD BLOCK 0 STREAMS s $",
                    "XREAD BLOCK 0 STREAMS s 0",
                    "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
                    "BLPOP l",
                    "BLPOP l x",
                    "BLPOP l -1",
                    "BLPOP l -0.0001",
                    "BLPOP l inf",
                    "BLPOP l nan",
                    "BLPOP l 1e400",
                    "BLPOP l 9223372036854775807",
                    "BLMOVE l to UP LEFT 0",
                    "BLMOVE l to LEFT LEFT x",
                    "BLMPOP x 1 l LEFT",
                    "BLMPOP 0 0 l LEFT",
                    "BLMPOP 0 1 l UP",
                    "BLMPOP 0 1 l LEFT COUNT 0",
                    "BZMPOP -1 1 z MIN",
                    "XREAD BLOCK x STREAMS x $",
                    "XREAD BLOCK 1.5 STREAMS x $",
                    "XREAD BLOCK 0 STREAMS x >",
                    "MULTI",
                    "BLPOP none 0",
                    "BLMOVE none to LEFT LEFT 0",
                    "BLMPOP 0 1 none LEFT",
                    "BZPOPMIN none 0",
                    "XREAD BLOCK 0 STREAMS none $",
                    "EXEC",
                    "EVAL \"return redis.call('BLPOP', 'none', 0)\" 0",
                    "EVAL \"return redis.call('BLPOP', 'l', 0)\" 0",
                    "CLIENT UNBLOCK x",
                    "CLIENT UNBLOCK 999999",
                    "CLIENT UNBLOCK 999999 NOW")) {
                assertThat(node.send(List.of(CommandLine.split(line))))
                        .as(line)
                        .isEqualTo(redis.send(List.of(CommandLine.split(line))));
            }
        }
    }
}
