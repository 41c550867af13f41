// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.engine.FeatureLevels;
import io.meridian.queue.common.QueueToken;
import io.meridian.testkit.Await;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue's API through other nodes than the leader, under faults, and with other settings. */
@Tag("long")
final class GatewayClusterIT {
    private static final ClusterPlan ONE_NODE = ClusterPlan.oneRegion(1).with(QueueFixture.SETTINGS);

    @AutoClose
    private final Receiver receiver = Receiver.start();

    private static QueueClient client(LocalCluster cluster, String node) {
        return new QueueClient(cluster.restUrl(node), LocalCluster.token("us"), "");
    }

    private Answer publishDelayed(QueueClient client) {
        return client.post("/v2/publish/" + receiver.url("/hook"), "Hello", "Upstash-Delay", "1h");
    }

    private static void awaitQueue(QueueClient client) {
        Await.until("the group is at level 3", () -> client.get("/v2/keys").status() == 200);
    }

    @Test
    void everyNodeSeesWhatAnyNodeHasAcceptedAndErrorsTellTheOutcome(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 2, 20, QueueFixture.SETTINGS + "\n")
                .with("timeouts: {request: 2s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            List<QueueClient> clients =
                    plan.nodes().stream().map(node -> client(cluster, node)).toList();
            clients.forEach(GatewayClusterIT::awaitQueue);
            for (QueueClient writer : clients) {
                for (QueueClient reader : clients) {
                    String id = publishDelayed(writer).ok().get("messageId").asText();
                    assertThat(reader.get("/v2/messages/" + id).ok().get("body").asText())
                            .isEqualTo("Hello");
                }
            }

            cluster.cut("us", "eu");
            publishDelayed(client(cluster, "eu-1")).fails(504, "may have been applied");
            client(cluster, "eu-1").get("/v2/dlq").fails(503, "");

            String leader = cluster.awaitLeader("us");
            cluster.kill(leader.equals("us-1") ? "us-2" : "us-1");
            Await.until("the leader steps down", () -> cluster.leader("us").isEmpty());
            // The last node of a region counts as cut off, and closes its connections at growing intervals.
            Await.retry("a request is answered", Duration.ofMinutes(1), () -> {
                publishDelayed(client(cluster, leader)).fails(503, "nothing was applied");
                return true;
            });
        }
    }

    @Test
    void aStoppingNodeAnswersEveryMessageThatItStores(@TempDir Path folder) throws Exception {
        Queue<String> accepted = new ConcurrentLinkedQueue<>();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder)) {
            QueueClient before = client(cluster, "us-1");
            awaitQueue(before);
            AtomicBoolean isStopped = new AtomicBoolean();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 16; i++) {
                    threads.execute(() -> publishUntil(isStopped, before, accepted));
                }
                Await.until("messages are being accepted", () -> accepted.size() > 100);
                cluster.stop("us-1");
                isStopped.set(true);
            }
            cluster.ensureRunning("us-1");
            assertThat(client(cluster, "us-1")
                            .delete("/v2/messages")
                            .ok()
                            .get("cancelled")
                            .asInt())
                    .isEqualTo(accepted.size());
        }
    }

    private void publishUntil(AtomicBoolean isStopped, QueueClient client, Queue<String> accepted) {
        try {
            while (!isStopped.get()) {
                Answer answer = publishDelayed(client);
                if (answer.status() == 200) {
                    accepted.add(answer.body());
                }
            }
        } catch (UncheckedIOException _) {
            // The node has closed the connection.
        }
    }

    @Test
    void aPausedWriteIsNotRunOnceItsUserHasLostTheRight(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3).with(QueueFixture.SETTINGS), folder);
                Client paused = cluster.client("us-1");
                Client other = cluster.client("us-2")) {
            awaitQueue(client(cluster, "us-1"));
            assertThat(paused.run("ACL SETUSER app on >secret ~* +@all")).isEqualTo("OK");
            QueueClient app = client(cluster, "us-1").withToken(paused.run("ACL RESTTOKEN app secret"));
            assertThat(paused.run("CLIENT PAUSE 60000 WRITE")).isEqualTo("OK");
            CompletableFuture<Answer> held =
                    CompletableFuture.supplyAsync(() -> publishDelayed(app), Thread::startVirtualThread);
            Await.until("the write is paused", () -> paused.run("INFO clients").contains("blocked_clients:1"));

            assertThat(other.run("ACL SETUSER app -queue.publish")).isEqualTo("OK");
            Await.until("the node knows the rule", () -> app.get("/v2/keys").status() == 403);
            assertThat(paused.run("CLIENT UNPAUSE")).isEqualTo("OK");

            held.join().fails(503, "changed during the request");
            assertThat(client(cluster, "us-1")
                            .delete("/v2/messages")
                            .ok()
                            .get("cancelled")
                            .asInt())
                    .isZero();
        }
    }

    @Test
    void aGroupBelowLevel3IsUnavailable(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE.with("raft: {level-max: 2}"), folder)) {
            publishDelayed(client(cluster, "us-1")).fails(503, "needs feature level 3");
            client(cluster, "us-1").get("/v2/dlq").fails(503, "needs feature level 3");
        }
    }

    @Test
    void theSwitchClosesTheApiAndTheCommands(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE.with("  enabled: false"), folder)) {
            publishDelayed(client(cluster, "us-1")).fails(501, "queue.enabled");
            String line = "[\"QUEUE.PUBLISH\",\"http://127.0.0.1/\",\"job\",\"DELAY\",\"1d\"]";
            client(cluster, "us-1").post("/", line).fails(400, "queue.enabled");
            String script = "return redis.call('QUEUE.PUBLISH', 'http://127.0.0.1/', 'job', 'DELAY', '1d')";
            Await.until(
                    "the group has the level for the queue",
                    () -> cluster.replica("us-1", "us").featureLevel() >= FeatureLevels.LEVEL_3);
            client(cluster, "us-1").post("/", "[\"EVAL\",\"" + script + "\",0]").fails(400, "queue.enabled");
        }
    }

    @Test
    void aConfiguredDatabaseHasItsKeysUserIdAndQuota(@TempDir Path folder) throws Exception {
        String own =
                "    queue: {user-id: defaultUser, current-signing-key: sig_current0123456789, next-signing-key: sig_next0123456789}\n";
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE.with("  messages-per-day: 1"), folder, List.of())) {
            cluster.editConfiguration("us-1", yaml -> yaml.replace("    home: us\n", "    home: us\n" + own));
            cluster.ensureRunning("us-1");
            QueueClient client =
                    client(cluster, "us-1").withToken(new QueueToken("defaultUser", LocalCluster.token("us")).text());
            awaitQueue(client);
            assertThat(client.get("/v2/keys").body())
                    .isEqualTo("{\"current\":\"sig_current0123456789\",\"next\":\"sig_next0123456789\"}");

            Await.until("the quota is used up", () -> publishDelayed(client).status() != 200);
            Answer refused = publishDelayed(client);
            refused.fails(429, "daily quota");
            assertThat(refused.headers().firstValue("RateLimit-Limit")).hasValue("1");
        }
    }
}
