// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.router.Router;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves databases and prefixes between groups while clients use them without errors. */
final class MoveIT {
    // An election or a move's switch may take a long time on a slow machine.
    private static final String LONG_TIMEOUT = "timeouts: {request: 40s}";
    private static final String MOVE = "move-database?pause-ms=20000&name=default&to=";
    private static final String PLACE = "place-prefix?pause-ms=20000&name=default&prefix=";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void movedDatabaseKeepsAllStateThatClientsRelyOn() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterPlan.threeRegions(1).withRoundTripMillis(20).with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Appender home = new Appender(cluster, "us-1", "home");
                Appender remote = new Appender(cluster, "ap-1", "far");
                Client client = cluster.client("eu-1");
                Client watcher = cluster.client("ap-1");
                Client subscriber = cluster.client("ap-1")) {
            fill(client, "key:", 3_000);
            client.run("SETRANGE large 1000000 x");
            client.run("SET lock 1 EX 1000");
            client.run("ACL SETUSER ada on >secret allkeys +@all");
            String expiry = client.run("PEXPIRETIME lock");
            String script = client.run("SCRIPT LOAD 'return 7'");
            String token = client.run("MERIDIAN TOKEN");
            Set<String> scanned = new HashSet<>();
            String cursor = scan(client, "0", scanned);
            watcher.run("WATCH lock");
            subscriber.run("SUBSCRIBE news");
            CompletableFuture<String> popped = blocked(cluster, "ap-1", "BLPOP jobs 0");
            CompletableFuture<String> read = blocked(cluster, "us-1", "XREAD BLOCK 0 STREAMS events $");
            assertThat(operator.runUntilDone("us-1", MOVE + "eu&dry-run")).contains("bytes would be copied");

            assertThat(operator.runUntilDone("us-1", MOVE + "eu&run=1")).containsPattern("default +- +eu/0 +eu");

            assertThat(client.pipeline(List.of("PEXPIRETIME lock", "EVALSHA " + script + " 0", "STRLEN large")))
                    .containsExactly(expiry, "7", "1000001");
            assertThat(watcher.pipeline(List.of("MULTI", "SET lock 2", "EXEC", "MERIDIAN SYNC " + token)))
                    .endsWith("(nil)", "OK");
            while (!cursor.equals("0")) {
                cursor = scan(client, cursor, scanned);
            }
            assertThat(scanned).hasSize(3_000);
            client.pipeline(List.of("RPUSH jobs one", "XADD events 1-1 f v", "PUBLISH news moved"));
            assertThat(popped.get()).isEqualTo("[jobs, one]");
            assertThat(read.get()).contains("1-1");
            assertThat(subscriber.run("PING")).isNotEmpty();
            Await.until(
                    "the old keys are gone", () -> cluster.replica("us-1", "us").memoryBytes() == 0);

            cluster.stop("eu-1");
            cluster.ensureRunning("eu-1");
            operator.runUntilDone("ap-1", MOVE + "us/0&run=2");

            home.awaitMore();
            remote.awaitMore();
            String lengths = List.of(home.finish(), remote.finish()).toString();
            try (Client ada = Client.open("ada", cluster.resp("eu-1"), 2, "default/ada+linearizable", "secret")) {
                assertThat(ada.pipeline(List.of("LLEN home", "LLEN far"))).hasToString(lengths);
            }
            operator.runUntilDone("us-1", "verify?run=last");
        }
    }

    @Test
    @Tag("scaled")
    void placedPrefixIsWrittenAtItsOwnHomeAndKeyspaceWideCommandsSeeIt() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Appender placed = new Appender(cluster, "eu-1", "eu:list");
                Client client = cluster.client("eu-1")) {
            fill(client, "key:eu:", 1_500);
            fill(client, "key:us:", 1_500);
            CompletableFuture<String> crossGroup = blocked(cluster, "us-1", "BLPOP eu:jobs us:jobs 0");

            operator.runUntilDone("us-1", PLACE + "eu:&to=eu&run=1");
            assertThat(operator.runUntilDone("us-1", PLACE + "key:eu:&to=eu&run=2"))
                    .containsPattern("default +key:eu: +eu/0");

            placed.awaitMore();
            assertThat(client.run("MERIDIAN CONSISTENCY linearizable")).isEqualTo("OK");
            String length = placed.finish();
            assertThat(client.run("LLEN eu:list")).isEqualTo(length);
            assertThat(client.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");
            assertThat(client.field("MERIDIAN LAST", "group")).isEqualTo("eu/0");
            assertThat(crossGroup.get()).startsWith("-CROSSREGION");
            assertThat(client.pipeline(List.of(
                            "SET eu:a 1", "SET us:a 2", "INCR eu:a", "MGET us:a none eu:a", "EXISTS eu:a us:a eu:a")))
                    .containsExactly("OK", "OK", "2", "[2, (nil), 2]", "3");
            for (String line : List.of(
                    "MSET eu:a 1 us:a 1",
                    "RENAME eu:a us:a",
                    "EVAL 'return 1' 2 eu:a us:a",
                    "WATCH eu:a us:a",
                    "SORT l GET *")) {
                assertThat(client.run(line)).as(line).startsWith("-CROSSREGION");
            }
            assertThat(client.pipeline(List.of("MULTI", "INCR eu:a", "INCR us:a", "EXEC"))
                            .getLast())
                    .contains("EXECABORT", "CROSSREGION");
            assertThat(client.pipeline(List.of("WATCH eu:a", "MULTI", "INCR eu:a", "INCR eu:b", "EXEC"))
                            .getLast())
                    .isEqualTo("[3, 1]");
            String script = client.run("SCRIPT LOAD 'return redis.call(\"GET\", KEYS[1])'");
            assertThat(client.pipeline(List.of(
                            "EVALSHA " + script + " 1 eu:a",
                            "EVALSHA " + script + " 1 us:a",
                            "KEYS ??:a",
                            "DEL eu:a us:a eu:b eu:list",
                            "WAIT 1 0")))
                    .containsExactly("3", "2", "[us:a, eu:a]", "4", "1");
            Set<String> scanned = new HashSet<>();
            String cursor = "0";
            do {
                cursor = scan(client, cursor, scanned);
            } while (!cursor.equals("0"));
            assertThat(scanned).hasSize(3_000);
            Await.until("the old keys are gone", () -> client.number("DBSIZE") == 3_000);
            assertThat(client.run("INFO keyspace")).contains("keys=3000");
            assertThat(operator.runUntilDone("eu-1", "databases?replicas"))
                    .containsPattern("default +eu/0 +2 +settled +1500 +eu:\\*.+key:eu:\\*");

            operator.runUntilDone("us-1", PLACE + "key:eu:&to=us&run=3");
            assertThat(client.pipeline(
                            List.of("MSET key:eu:1 1 key:us:1 1", "SET eu:a 1", "FLUSHALL", "RANDOMKEY", "GET eu:a")))
                    .containsExactly("OK", "OK", "OK", "(nil)", "(nil)");
        }
    }

    @Test
    @Tag("long")
    void repeatedRequestGetsItsFirstResponseAfterItsKeysMove() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterPlan.oneRegion(1).withGroups(2).with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1");
                Rest rest = Rest.open(cluster.restUrl("us-1") + "/multi-exec", LocalCluster.token("us"))) {
            Await.until(
                    "the groups are at the latest feature level",
                    () -> cluster.node("us-1").store().replicas().stream()
                            .allMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_3));
            String request = "[[\"INCR\", \"p:a\"], [\"INCR\", \"q:b\"]]";
            Map<String, String> key = Map.of("Idempotency-Key", "first");
            Rest.Response first = rest.send(request, key);
            assertThat(first.status()).isEqualTo(200);

            for (String operation :
                    List.of(PLACE + "p:&to=us/1&run=1", MOVE + "us/1&run=2", PLACE + "p:&to=us/0&run=3")) {
                operator.runUntilDone("us-1", operation);
                assertThat(rest.send(request, key).body()).as(operation).isEqualTo(first.body());
            }

            // A new request is still refused, and its idempotency key stays unused.
            Map<String, String> other = Map.of("Idempotency-Key", "second");
            assertThat(rest.send(request, other).body()).contains("EXECABORT", "CROSSREGION");
            assertThat(rest.send("[[\"INCR\", \"p:a\"]]", other).status()).isEqualTo(200);
            assertThat(client.run("MGET p:a q:b")).isEqualTo("[2, 1]");
        }
    }

    @Test
    @Tag("long")
    void anotherMoverTakesOverIfOneDiesWhileNoGroupServesTheKeys() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 3, 0, "").with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            fill(client, "key:", 100);
            String mover = cluster.awaitLeader("eu");
            Replica source = cluster.replica(cluster.awaitLeader("us"), "us");
            // The mover learns that the source released the keys half a second after this test does.
            cluster.roundTripMillis(1_000);
            Await.until(
                    "the move is accepted",
                    () -> operator.post("us-1", MOVE + "eu&run=1").statusCode() == 202);
            Await.until(
                    "the source has released the keys",
                    () -> source.ownerships().values().stream()
                            .anyMatch(now -> now.stage() == KeyOwnership.Stage.LEFT));

            cluster.kill(mover);
            cluster.roundTripMillis(0);

            operator.runUntilDone("us-1", MOVE + "eu&run=1");
            assertThat(client.pipeline(List.of("INCR key:1", "DBSIZE"))).containsExactly("2", "100");
        }
    }

    @Test
    @Tag("long")
    void leftoversOfAMoverLoseNoKeys() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            fill(client, "key:", 100);
            Layout first = Layout.first("us/0");
            Layout next = first.moved(Bytes.EMPTY, "eu/0");
            Router router = cluster.node("us-1").router();
            InternalProposer proposer = router.newProposer();

            // The source has released its keys for a move that is no longer in the metadata.
            proposer.run("us/0", 0, MoveCommands.line(Step.ADOPT, "us/0", 0, first));
            assertThat(proposer.run("us/0", 0, MoveCommands.line(Step.LEAVE, "us/0", 1, next))
                            .reply())
                    .isInstanceOf(Reply.Bulk.class);
            Await.until(
                    "the source serves the keys again",
                    () -> client.run("DBSIZE").equals("100"));

            // The source's node is notified of an opening step that the target has lost.
            router.layouts().switchTo(0, next, 0);
            // Meanwhile another database is moved to a group that already has keys of it, and so refuses permanently.
            proposer.run("us/0", 1, Args.of("SET", "stray", "1"));
            Await.until(
                    "that move is aborted",
                    () -> operator.post("us-1", "move-database?name=eu&to=us&run=1")
                            .body()
                            .contains("could not move"));
            operator.runUntilDone("us-1", "add-group?region=eu&run=2");

            assertThat(cluster.replica("us-1", "us").ownerships())
                    .extractingByKey(0)
                    .extracting(KeyOwnership::layout)
                    .isEqualTo(first);
        }
    }

    /** This state arises when the source is restored from before the move and the target from after it. */
    @Test
    @Tag("long")
    void sourceUnawareOfAMoveYieldsToTheTarget() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterPlan.oneRegion(1).withGroups(2).with(LONG_TIMEOUT), folder);
                Client client = cluster.client("us-1")) {
            client.run("MSET gone:1 1 stays 1");
            Layout first = Layout.first("us/0");
            InternalProposer proposer = cluster.node("us-1").router().newProposer();

            proposer.run("us/1", 0, MoveCommands.line(Step.ADOPT, "us/1", 0, first));
            proposer.run("us/1", 0, MoveCommands.line(Step.EXPECT, "us/1", 1, first));
            proposer.run("us/1", 0, MoveCommands.line(Step.OPEN, "us/1", 2, first.moved(Bytes.of("gone:"), "us/1")));

            Await.until("the old keys are gone", () -> client.run("KEYS *").equals("[stays]"));
        }
    }

    @Test
    @Tag("long")
    void aLargeKeyThatKeepsChangingNeedsALongerPause() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(LONG_TIMEOUT), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            client.run("RPUSH list " + "x".repeat(1 << 20));
            // Now each chunk of the key takes a round trip, however fast the machine is.
            operator.runUntilDone("us-1", "set-voters?group=eu/0&voter=eu-1&voter=us-1");
            cluster.roundTripMillis(30);
            AtomicBoolean shouldStop = new AtomicBoolean();
            CompletableFuture<Integer> pushed = CompletableFuture.supplyAsync(
                    () -> {
                        int length = 1;
                        while (!shouldStop.get()) {
                            assertThat(client.number("RPUSH list x")).isEqualTo(++length);
                        }
                        return length;
                    },
                    task -> Thread.ofPlatform().daemon().start(task));
            try {
                String shortPause = "move-database?pause-ms=100&name=default&to=eu&run=";
                Await.until(
                        "the move is aborted",
                        () -> operator.post("us-1", shortPause + 1).body().contains("Allow more with --pause-ms"));

                Await.until(
                        "the move is retried",
                        () -> operator.post("us-1", shortPause + 2).statusCode() == 202);
                operator.runUntilDone("us-1", "cancel-move?run=3");
                assertThat(operator.runUntilDone("us-1", "databases")).containsPattern("default +- +us/0");

                operator.runUntilDone("us-1", MOVE + "eu&run=4");
            } finally {
                shouldStop.set(true);
            }

            assertThat((long) pushed.get()).isEqualTo(client.number("LLEN list"));
        }
    }

    private static void fill(Client client, String prefix, int keys) {
        client.run("MSET"
                + IntStream.range(0, keys)
                        .mapToObj(i -> " " + prefix + i + " 1")
                        .collect(Collectors.joining()));
    }

    /** Scans the next page of the keys created by {@link #fill}, and returns the next cursor. */
    private static String scan(Client client, String cursor, Set<String> found) {
        List<RespValue> reply =
                client.send("SCAN " + cursor + " COUNT 1000 MATCH key:*").items();
        reply.getLast().items().forEach(key -> found.add(Client.text(key)));
        return Client.text(reply.getFirst());
    }

    /** Sends a command, waits until it blocks, and returns its future reply. */
    private static CompletableFuture<String> blocked(LocalCluster cluster, String node, String line) {
        CompletableFuture<String> reply = CompletableFuture.supplyAsync(
                () -> {
                    try (Client client = cluster.client(node)) {
                        return client.run(line);
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task));
        try (Client other = cluster.client(node)) {
            Await.until("the client is blocked", () -> other.run("INFO clients").contains("blocked_clients:1"));
        }
        return reply;
    }
}
