// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.store.memory.MemoryRules;
import io.meridian.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests groups that have replicas on only some nodes. The other nodes must still serve their clients. */
final class LimitedReplicasIT {
    // An election or a move's switch may take a long time on a slow machine.
    private static final String LONG_TIMEOUTS =
            "timeouts: {request: 40s, session-patience: 5s}\nraft: {election: 500ms}";

    @TempDir
    private Path folder;

    @Test
    @Tag("scaled")
    void nodeWithoutAReplicaSupportsEveryFeature() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        new ClusterPlan(List.of("us", "eu"), 2, 20, "").with(LONG_TIMEOUTS), folder);
                Operator operator = new Operator(cluster);
                Appender one = new Appender(cluster, "eu-1", "one");
                Appender two = new Appender(cluster, "eu-2", "two");
                Client home = cluster.client("us-1")) {
            assertThat(operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&dry-run"))
                    .containsPattern("us/0 +us +us-1,? ?us-2 +eu-.\\n");
            operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            String upstream = group(cluster, "us/0").learners().getFirst().name();
            String withoutReplica = upstream.equals("eu-1") ? "eu-2" : "eu-1";
            Await.until("the replica's files are gone", () -> hasNoReplica(cluster, withoutReplica));
            awaitUpstream(cluster, withoutReplica, upstream);
            one.awaitMore();
            two.awaitMore();
            var _ = one.finish() + two.finish();

            readsAndTransactionsWork(cluster, withoutReplica, home);
            listenersMissNothing(cluster, withoutReplica, home);
            usersAreKnown(cluster, withoutReplica, home);
            try (Client client = cluster.client(withoutReplica)) {
                infoCountsTheSessionsWrites(client, 1);
            }
            try (Client client = cluster.client(upstream)) {
                infoCountsTheSessionsWrites(client, 2);
            }
            assertThat(operator.runUntilDone(withoutReplica, "verify?run=1&dry-run"))
                    .contains("would do that for group us/0");
            assertThat(operator.runUntilDone(withoutReplica, "verify?run=1&group=us/0"))
                    .contains("us-1", "us-2", upstream);
            assertThat(operator.runUntilDone(withoutReplica, "doctor")).doesNotContain("replica-missing");

            // The node finds an upstream after a restart too, and the region keeps serving reads without the home
            // region.
            cluster.stop(withoutReplica);
            cluster.ensureRunning(withoutReplica);
            awaitUpstream(cluster, withoutReplica, upstream);
            try (Client subscriber = cluster.client(withoutReplica)) {
                subscriber.run("SUBSCRIBE news");
                cluster.kill(upstream);
                Await.until("the subscriber is disconnected, which signals the gap", () -> isDisconnected(subscriber));
            }
            awaitUpstream(cluster, withoutReplica, "us-.");
            cluster.ensureRunning(upstream);
            awaitUpstream(cluster, withoutReplica, upstream);
            cluster.kill("us-1", "us-2");
            try (Client alone = cluster.client(withoutReplica)) {
                assertThat(alone.run("GET k")).isEqualTo("mine");

                cluster.kill(upstream);

                assertThat(alone.run("INFO"))
                        .contains("redis_version:", "# Keyspace\r\nsizes_unavailable:1\r\n")
                        .doesNotContain("used_memory_database");
                assertThat(alone.run("INFO memory")).contains("sizes_unavailable:1", "used_memory_rss:");
                assertThat(alone.pipeline(List.of("INFO keyspace", "MEMORY STATS", "MEMORY DOCTOR")))
                        .allSatisfy(reply -> assertThat(reply).contains("TRYAGAIN"));
            }
        }
    }

    /** Saving that memory is the purpose of the replica limit. */
    @Test
    @Tag("long")
    void droppedReplicaIsGarbageCollected() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(2)
                .with(LONG_TIMEOUTS)
                .with("anonymous-database: default")
                .with("backup: {folder: \"" + Files.createDirectory(folder.resolve("saved")) + "\"}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            operator.runUntilDone("us-1", "set-voters?group=us/0&voter=us-1&run=1");
            client.pipeline(List.of("CLIENT TRACKING ON NOLOOP", "GET k", "WATCH k", "UNWATCH", "BLPOP jobs 0.01"));
            operator.runUntilDone("us-1", "verify?run=2");
            operator.runUntilDone("us-1", "backup?run=3");
            assertThat(operator.post("us-1", "export-piece?run=e&piece=0").statusCode())
                    .isIn(200, 202);
            WeakReference<?> replica = new WeakReference<>(cluster.replica("us-1", "us"));

            operator.runUntilDone("us-2", "set-voters?group=us/0&voter=us-2&run=4");
            operator.runUntilDone("us-2", "limit-replicas?region=us&count=1&run=5");

            Await.until("the replica is garbage-collected", () -> {
                System.gc();
                return replica.refersTo(null);
            });
        }
    }

    private static void infoCountsTheSessionsWrites(Client client, int number) {
        client.run("SELECT " + number);
        for (int keys = 1; keys < 10; keys += 2) {
            assertThat(client.pipeline(List.of("MULTI", "SET in-" + keys + " v", "INFO keyspace", "EXEC"))
                            .getLast())
                    .contains("db" + number + ":keys=" + keys + ",");
            assertThat(client.pipeline(List.of("SET before-" + keys + " v", "INFO"))
                            .getLast())
                    .contains("db" + number + ":keys=" + (keys + 1) + ",");
        }
    }

    private static void readsAndTransactionsWork(LocalCluster cluster, String withoutReplica, Client home) {
        try (Client client = cluster.client(withoutReplica);
                Client next = cluster.client(withoutReplica)) {
            assertThat(client.pipeline(List.of("SET k 1", "GET k", "INCR k"))).containsExactly("OK", "1", "2");
            assertThat(next.run("GET k"))
                    .as("another connection to the same node")
                    .isEqualTo("2");
            assertThat(client.run("WAIT 1 0")).isEqualTo("1");
            home.run("SET k 3");
            assertThat(client.pipeline(List.of("MERIDIAN SYNC " + home.run("MERIDIAN TOKEN"), "GET k")))
                    .containsExactly("OK", "3");
            assertThat(client.field("MERIDIAN LAST", "region")).isEqualTo("eu");

            assertThat(client.run("WATCH k")).isEqualTo("OK");
            home.run("SET k 4");
            assertThat(client.pipeline(List.of("MULTI", "SET k lost", "EXEC"))).endsWith("(nil)");
            assertThat(client.pipeline(List.of("WATCH k", "GET k", "MULTI", "SET k mine", "EXEC")))
                    .containsExactly("OK", "4", "OK", "QUEUED", "[OK]");
            assertThat(client.pipeline(List.of("MERIDIAN CONSISTENCY linearizable", "GET k")))
                    .endsWith("mine");
            assertThat(client.field("MERIDIAN LAST", "region")).isEqualTo("us");
        }
    }

    private static void listenersMissNothing(LocalCluster cluster, String withoutReplica, Client home)
            throws Exception {
        try (Client subscriber = cluster.client(withoutReplica);
                Client tracker = cluster.client(withoutReplica);
                Client waiter = cluster.client(withoutReplica);
                Client reader = cluster.client(withoutReplica);
                HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<InputStream> response = http.send(
                    HttpRequest.newBuilder(URI.create(cluster.restUrl(withoutReplica) + "/subscribe/a/b"))
                            .header("Authorization", "Bearer " + LocalCluster.token("us"))
                            .build(),
                    HttpResponse.BodyHandlers.ofInputStream());
            try (BufferedReader events =
                    new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                assertThat(events.readLine()).startsWith("data: subscribe,a/b");
                home.run("PUBLISH a/b first");
                assertThat(events.lines()
                                .filter(line -> line.contains("message"))
                                .findFirst())
                        .hasValue("data: message,a/b,first");
            }
            assertThat(subscriber.run("SUBSCRIBE news __keyspace@0__:kept")).isEqualTo("[subscribe, news, 1]");
            assertThat(next(subscriber)).isEqualTo("[subscribe, __keyspace@0__:kept, 2]");
            assertThat(tracker.pipeline(List.of("CLIENT TRACKING ON", "GET kept")))
                    .containsExactly("OK", "(nil)");
            CompletableFuture<String> popped =
                    CompletableFuture.supplyAsync(() -> waiter.run("BLPOP jobs 0"), Thread::startVirtualThread);
            CompletableFuture<String> read = CompletableFuture.supplyAsync(
                    () -> reader.run("XREAD BLOCK 0 STREAMS events 0"), Thread::startVirtualThread);
            Await.until(
                    "both clients are blocked",
                    () -> tracker.run("INFO clients").contains("blocked_clients:2"));

            home.pipeline(List.of("PUBLISH news hello", "SET kept 1", "RPUSH jobs one", "XADD events 1-1 f v"));

            assertThat(next(subscriber)).isEqualTo("[message, news, hello]");
            assertThat(next(tracker)).isEqualTo("[invalidate, [kept]]");
            assertThat(popped.get(1, TimeUnit.MINUTES)).isEqualTo("[jobs, one]");
            assertThat(read.get(1, TimeUnit.MINUTES)).contains("1-1");
            home.run("SUBSCRIBE news");
            for (Client observer : List.of(home, reader)) {
                Await.until(
                        "both subscribers are counted",
                        () -> observer.run("PUBSUB NUMSUB news").equals("[news, 2]"));
            }
        }
    }

    private static void usersAreKnown(LocalCluster cluster, String withoutReplica, Client home) {
        try (Client client = cluster.client(withoutReplica)) {
            assertThat(client.pipeline(List.of("ACL SETUSER ada on >secret allkeys +@all", "AUTH default/ada secret")))
                    .containsExactly("OK", "OK");
            home.run("ACL DELUSER ada");
            Await.until("the deleted user's client is disconnected", () -> isDisconnected(client));
        }
    }

    @Test
    @Tag("long")
    void regionGrowsMovesADatabaseAndRestoresReplicasOnAllNodes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterPlan.oneRegion(3).withGroups(2).with(LONG_TIMEOUTS), folder);
                Operator operator = new Operator(cluster);
                Appender first = new Appender(cluster, "us-1", "first");
                Appender second = new Appender(cluster, "us-2", "second")) {
            operator.runUntilDone("us-1", "limit-replicas?region=us&count=3&run=1");
            cluster.startNew(true, "us-4");
            Await.until(
                    "the new node is ready",
                    () -> operator.read("us-4", "readyz").contains("[+]providers"));
            assertThat(cluster.node("us-4").store().replicas()).isEmpty();
            try (Appender fourth = new Appender(cluster, "us-4", "fourth")) {
                operator.runUntilDone("us-1", "set-voters?group=us/0&voter=us-2&voter=us-3&voter=us-4&run=2");
                Await.until("the former voter has no replica", () -> hasNoReplica(cluster, "us-1"));
                first.awaitMore();

                // us-1 is a voter of the target, and gets a replica of the source for the duration of the move.
                operator.runUntilDone("us-4", "move-database?pause-ms=20000&name=default&to=us/1&run=3");
                Await.until(
                        "the old keys are gone",
                        () -> cluster.replica("us-4", "us").memoryBytes() == 0);
                Await.until("the move's temporary replica is gone", () -> hasNoReplica(cluster, "us-1"));
                fourth.awaitMore();

                // One of the group's initial voters returns with an empty directory.
                operator.runUntilDone("us-1", "set-voters?group=us/0&voter=us-1&voter=us-2&voter=us-3&run=4");
                operator.runUntilDone("us-1", "limit-replicas?region=us&count=all&run=5");
                Await.until(
                        "the new node reads from its own replica",
                        () -> cluster.node("us-4").router().hasReplica("us/1"));
                fourth.awaitMore();
                List<String> lengths = List.of(first.finish(), second.finish(), fourth.finish());
                try (Client client = cluster.client("us-4")) {
                    client.run("MERIDIAN CONSISTENCY linearizable");
                    assertThat(client.pipeline(List.of("LLEN first", "LLEN second", "LLEN fourth")))
                            .isEqualTo(lengths);
                }
            }
            operator.runUntilDone("us-4", "verify?run=last");
        }
    }

    /** Otherwise the node that has both groups would hold twice its memory limit. */
    @Test
    @Tag("long")
    void leaderAccountsForItsFollowersMemoryUseInOtherGroups() throws Exception {
        ClusterPlan plan =
                ClusterPlan.oneRegion(3).withGroups(2).with(LONG_TIMEOUTS).with("limits: {maxmemory: 8MiB}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Client first = cluster.client("us-1");
                Client second = Client.open("us-3", cluster.resp("us-3"), 3, "default", LocalCluster.token("in-1"))) {
            operator.runUntilDone("us-1", "set-voters?group=us/0&voter=us-1&run=1");
            operator.runUntilDone("us-1", "set-voters?group=us/1&voter=us-3&run=2");
            operator.runUntilDone("us-1", "limit-replicas?region=us&count=2&run=3");
            // Depending on the replica counts, us-1 or us-3 may have been assigned both groups.
            String both = plan.nodes().stream()
                    .filter(node -> cluster.node("us-1")
                                    .topology()
                                    .groupsOn(new NodeId(node))
                                    .size()
                            == 2)
                    .findFirst()
                    .orElseThrow();
            Client earlier = both.equals("us-1") ? first : second;
            Client later = both.equals("us-1") ? second : first;
            for (int i = 0; i < 50; i++) {
                assertThat(earlier.run("SETRANGE key" + i + " 100000 x")).isEqualTo("100001");
            }
            for (int i = 0; i < 50; i++) {
                var _ = later.run("SETRANGE key" + i + " 100000 x");
            }

            Await.until(
                    "the leader refuses writes beyond the node's memory limit",
                    () -> later.pipeline(List.of("DEL more", "SETRANGE more 1000000 x"))
                            .getLast()
                            .startsWith("-OOM"));
            cluster.node("us-1").store().memoryRules(MemoryRules.of(4 << 20));
            assertThat(operator.refusal("us-1", "limit-replicas?region=us&count=all&run=4"))
                    .contains("would hold");
            cluster.node("us-1").store().memoryRules(MemoryRules.of(8 << 20));
            earlier.run("FLUSHALL");
            Await.until(
                    "writes succeed once memory is freed",
                    () -> later.run("SETRANGE more 1000000 x").equals("1000001"));
        }
    }

    @Test
    @Tag("long")
    void failoverUsesTheOnlyCopyAndFormerVotersKeepTheirLostWrites() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 2, 0, "").with(LONG_TIMEOUTS), folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            operator.runUntilDone("us-1", "limit-replicas?region=us&count=1&run=2");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.pipeline(List.of("SET k kept", "WAITAOF 1 1 0")))
                        .containsExactly("OK", "[1, 1]");
                cluster.kill("eu-1", "eu-2");
                assertThat(client.run("SET k lost")).isEqualTo("OK");
            }
            cluster.kill("us-1", "us-2");
            cluster.start("eu-1");
            cluster.start("eu-2");

            operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&accept-loss&run=3");
            cluster.start("us-1");
            cluster.start("us-2");

            for (String node : List.of("us-1", "us-2")) {
                Await.until(
                        node + " has kept its lost write",
                        () -> Files.isDirectory(folder.resolve(node + "/store/lost")));
                Await.until(node + " reads the surviving value", () -> reads(cluster, node, "kept"));
            }
            Await.until(
                    "one former voter has dropped its replica",
                    () -> group(cluster, "us/0").learners().size() == 1);
        }
    }

    private static boolean reads(LocalCluster cluster, String node, String value) {
        try (Client client = cluster.client(node)) {
            return client.run("GET k").equals(value);
        } catch (RuntimeException | AssertionError reopening) {
            // A node restarts its components when its replica is set aside.
            return false;
        }
    }

    private static Group group(LocalCluster cluster, String id) {
        return cluster.node("us-1").topology().group(GroupId.parse(id));
    }

    /** Returns whether a node has neither a replica of the first group nor its files. */
    private boolean hasNoReplica(LocalCluster cluster, String node) {
        try (Stream<Path> files = Files.list(folder.resolve(node).resolve("store/groups"))) {
            return !group(cluster, "us/0").isOn(new NodeId(node))
                    && files.count() == cluster.node(node).store().replicas().size()
                    && cluster.node(node).store().replica("us/0").isEmpty();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits until a node's reads are served by an upstream whose name matches the pattern. */
    private static void awaitUpstream(LocalCluster cluster, String node, String upstream) {
        Await.until(node + " uses the replica of " + upstream, () -> {
            if (cluster.node(node).router().leaderOf("us/0").isEmpty()) {
                return false;
            }
            try (Client client = cluster.client(node)) {
                client.run("GET k");
                return client.field("MERIDIAN LAST", "node").matches(upstream);
            }
        });
    }

    private static String next(Client client) {
        return Client.text(client.connection().receive());
    }

    private static boolean isDisconnected(Client client) {
        try {
            client.run("PING");
            return false;
        } catch (UncheckedIOException closed) {
            return true;
        }
    }
}
