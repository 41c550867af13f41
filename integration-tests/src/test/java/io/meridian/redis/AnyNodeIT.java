// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.FeatureLevels;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients on different nodes and regions see a single server: its subscribers, connections and eviction order. */
final class AnyNodeIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 3, 10, "")
            .with(cache("lru", 8))
            .with(cache("lfu", 9))
            .with("  mobile: {id: 10, home: us, users: {default: {token: token-mobile}}}"));

    private static final String PUBLISH_IN_SCRIPT = "EVAL \"return redis.call('PUBLISH', ARGV[1], 'm')\" 0 ";

    private final List<Client> clients = new ArrayList<>();

    private static String cache(String policy, int id) {
        return "  %s: {id: %d, home: us, maxmemory: 2MiB, maxmemory-policy: allkeys-%s, users: {default: {token: %s}}}"
                .formatted(policy, id, policy, LocalCluster.token(policy));
    }

    @BeforeEach
    void awaitLevel() {
        Await.until(
                "all replicas are at feature level 2",
                () -> CLUSTER.get().plan().nodes().stream()
                        .allMatch(node -> CLUSTER.get().replica(node, "us").featureLevel() >= FeatureLevels.LEVEL_2));
    }

    @AfterEach
    void disconnect() {
        clients.forEach(Client::close);
    }

    private Client at(String node) {
        return at(node, "us");
    }

    /** Connects to the database whose token is derived from this name. */
    private Client at(String node, String database) {
        Client client = Client.open(node, CLUSTER.get().resp(node), 3, "default", LocalCluster.token(database));
        clients.add(client);
        return client;
    }

    private static void awaitReply(Client client, String line, String expected) {
        Await.until(
                () -> line + " returns " + expected + ", not " + client.run(line),
                () -> client.run(line).equals(expected));
    }

    private static String next(Client client) {
        return Client.text(client.connection().receive());
    }

    @Test
    void subscribersOfAllNodesAreCounted() {
        Client leaving = at("eu-1");
        leaving.run("SUBSCRIBE all:news");
        at("us-2").run("SUBSCRIBE all:news");
        at("eu-2").run("PSUBSCRIBE all:*");
        at("us-3").run("PSUBSCRIBE all:*");
        at("eu-3").run("SSUBSCRIBE all:news");
        at("us-1", "eu").run("SUBSCRIBE all:news");

        for (String node : List.of("us-1", "us-2", "eu-3")) {
            Client client = at(node);
            awaitReply(client, "PUBLISH all:news m", "4");
            awaitReply(client, "SPUBLISH all:news m", "1");
            awaitReply(client, "PUBSUB NUMSUB all:news all:none", "[all:news, 2, all:none, 0]");
            awaitReply(client, "PUBSUB SHARDNUMSUB all:news", "[all:news, 1]");
            awaitReply(client, "PUBSUB NUMPAT", "1");
            assertThat(client.run("PUBSUB CHANNELS all:*")).isEqualTo("[all:news]");
            assertThat(client.run("PUBSUB SHARDCHANNELS all:*")).isEqualTo("[all:news]");
            assertThat(client.run(PUBLISH_IN_SCRIPT + "all:news")).isEqualTo("4");
            assertThat(client.pipeline(List.of("MULTI", "PUBLISH all:news m", "PUBSUB NUMSUB all:news", "EXEC")))
                    .endsWith("[4, [all:news, 2]]");
        }
        assertThat(at("us-1", "eu").run("PUBLISH all:news m")).isEqualTo("1");

        leaving.close();
        awaitReply(at("us-1"), "PUBLISH all:news m", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-1", "us-2", "eu-1"})
    void subscribersOfTheSameNodeAreCountedWithoutLag(String node) {
        Client subscriber = at(node);
        Client publisher = at(node);
        for (int i = 0; i < 10; i++) {
            String channel = "same:" + node + ":" + i;
            subscriber.run("SUBSCRIBE " + channel);
            assertThat(publisher.run(PUBLISH_IN_SCRIPT + channel)).isEqualTo("1");
            assertThat(next(subscriber)).startsWith("[message");
            subscriber.run("UNSUBSCRIBE " + channel);
            assertThat(publisher.run("PUBLISH " + channel + " m")).isEqualTo("0");
        }
    }

    /** Subscribes to more channels than fit into one report. */
    @Test
    void manyChannelsAreCounted() {
        Client subscriber = at("eu-2");
        List<String> channels =
                IntStream.range(0, 8_000).mapToObj(i -> "many:" + i).toList();
        subscriber.run("SUBSCRIBE " + String.join(" ", channels));
        Client observer = at("us-2");

        Await.until(
                "all channels are listed",
                () -> observer.send("PUBSUB CHANNELS many:*").items().size() == channels.size());
        subscriber.close();
        awaitReply(observer, "PUBSUB CHANNELS many:*", "[]");
    }

    @Test
    @Tag("long")
    void subscribersAreCountedAfterTheirDatabaseHasMoved() {
        at("eu-2", "mobile").run("SUBSCRIBE news");
        Client client = at("us-2", "mobile");
        awaitReply(client, "PUBLISH news m", "1");

        try (Operator operator = new Operator(CLUSTER.get())) {
            operator.runUntilDone("us-1", "move-database?pause-ms=20000&name=mobile&to=eu&run=1");
        }

        awaitReply(client, "PUBLISH news m", "1");
    }

    /** Kills a remote node first, and then the leader, which has its own subscribers. */
    @Test
    @Tag("long")
    void subscribersOfADeadNodeStopCounting() throws Exception {
        String leader = CLUSTER.get().awaitLeader("us");
        for (String node : List.of("eu-1", "eu-3", leader)) {
            at(node).run("SUBSCRIBE mortal");
        }
        Client client = at("eu-2");
        awaitReply(client, "PUBLISH mortal m", "3");
        try {
            CLUSTER.get().kill("eu-3");
            awaitReply(client, "PUBLISH mortal m", "2");
            CLUSTER.get().kill(leader);
            awaitReply(client, "PUBSUB NUMSUB mortal", "[mortal, 1]");
            String survivor = at("eu-1").run("CLIENT ID");
            assertThat(client.run("CLIENT LIST")).contains("id=" + survivor + " ");
        } finally {
            for (String node : List.of("eu-3", leader)) {
                if (!CLUSTER.get().isRunning(node)) {
                    CLUSTER.get().start(node);
                }
            }
            CLUSTER.get().awaitServing();
        }
        at("eu-3").run("SUBSCRIBE mortal");
        awaitReply(client, "PUBLISH mortal m", "2");
    }

    @Test
    void clientListShowsTheDatabasesClientsOnAllNodes() {
        List<String> ids = new ArrayList<>();
        for (String node : CLUSTER.get().plan().nodes()) {
            Client client = at(node);
            client.run("CLIENT SETNAME listed");
            ids.add(client.run("CLIENT ID"));
        }
        Client otherTenant = at("eu-1", "eu");
        otherTenant.run("CLIENT SETNAME listed");
        Client observer = at("us-2");

        assertThat(ids).doesNotHaveDuplicates();
        assertThat(observer.run("CLIENT LIST").lines().filter(line -> line.contains(" name=listed ")))
                .map(line -> line.substring(line.indexOf('=') + 1, line.indexOf(' ')))
                .containsExactlyInAnyOrderElementsOf(ids);
        assertThat(observer.run("CLIENT LIST ID " + ids.getFirst() + " " + ids.getLast()))
                .hasLineCount(2);
        assertThat(observer.run("CLIENT LIST ID " + otherTenant.run("CLIENT ID")))
                .isEqualTo("txt:");
    }

    @Test
    void aTransactionWaitsForOtherNodesAndKeepsItsOrder() {
        String id = at("eu-1").run("CLIENT ID");
        Client observer = at("us-2");

        List<String> replies = observer.pipeline(List.of(
                "MULTI", "SET order 1", "CLIENT LIST ID " + id, "CLIENT SETNAME in", "EXEC", "CLIENT SETNAME after"));

        assertThat(replies.get(4)).startsWith("[OK, txt:id=" + id + " ").endsWith(", OK]");
        assertThat(observer.run("CLIENT GETNAME")).isEqualTo("after");
    }

    @Test
    void clientKillReachesOtherNodesButNoOtherDatabase() {
        Client victim = at("eu-1");
        Client otherTenant = at("eu-1", "eu");
        Client killer = at("us-2");

        assertThat(killer.run("CLIENT KILL ID " + otherTenant.run("CLIENT ID"))).isEqualTo("0");
        assertThat(killer.run("CLIENT KILL ID " + victim.run("CLIENT ID"))).isEqualTo("1");
        assertThatThrownBy(() -> next(victim)).isNotNull();

        String address = at("eu-2").run("CLIENT INFO").split(" ", -1)[1].substring("addr=".length());
        assertThat(killer.run("CLIENT KILL " + address)).isEqualTo("OK");
        assertThat(killer.run("CLIENT KILL 127.0.0.1:1")).isEqualTo("-ERR No such client");
        assertThat(otherTenant.run("PING")).isEqualTo("PONG");
    }

    @Test
    void clientThatKillsItselfAndOthersGetsItsReplyFirst() {
        List<Client> readers = Stream.of("us-1", "us-3", "eu-2")
                .map(node -> Client.open(node, CLUSTER.get().resp(node), 3, "default/doomed", createUser(at(node))))
                .toList();
        clients.addAll(readers);

        assertThat(readers.getFirst().run("CLIENT KILL USER doomed SKIPME no")).isEqualTo("3");
        readers.forEach(reader -> assertThatThrownBy(() -> next(reader)).isNotNull());
    }

    /** Creates the user "doomed" through this client, so that its node knows the user. Returns the password. */
    private static String createUser(Client admin) {
        assertThat(admin.run("ACL SETUSER doomed on >secret +@all")).isEqualTo("OK");
        return "secret";
    }

    @Test
    void clientUnblockReachesAnotherNode() throws Exception {
        Client blocked = at("eu-1");
        String id = blocked.run("CLIENT ID");
        Client other = at("us-2");
        assertThat(other.run("CLIENT UNBLOCK " + id)).isEqualTo("0");
        CompletableFuture<String> reply =
                CompletableFuture.supplyAsync(() -> blocked.run("BLPOP never 0"), Thread::startVirtualThread);
        Await.until(
                "the client is blocked", () -> other.run("CLIENT LIST ID " + id).contains(" flags=b "));

        assertThat(at("us-2", "eu").run("CLIENT UNBLOCK " + id)).isEqualTo("0");
        assertThat(other.run("CLIENT UNBLOCK " + id + " ERROR")).isEqualTo("1");
        assertThat(reply.get()).startsWith("-UNBLOCKED");
    }

    @Test
    void invalidationsAreRedirectedToAnotherNode() {
        Client target = at("eu-1");
        String id = target.run("CLIENT ID");
        Client reader = at("us-2");
        Client writer = at("us-3");

        assertThat(at("us-2", "eu").run("CLIENT TRACKING ON REDIRECT " + id)).endsWith("does not exist");
        assertThat(reader.run("CLIENT TRACKING ON REDIRECT 5")).endsWith("does not exist");
        assertThat(reader.run("CLIENT TRACKING ON BCAST OPTIN REDIRECT " + id)).contains("not compatible");
        assertThat(reader.pipeline(List.of("CLIENT TRACKING ON REDIRECT " + id, "GET cached", "CLIENT GETREDIR")))
                .containsExactly("OK", "(nil)", id);
        writer.run("SET cached 1");
        assertThat(next(target)).isEqualTo("[invalidate, [cached]]");

        target.close();
        awaitReply(reader, "CLIENT LIST ID " + id, "txt:");
        reader.run("GET cached");
        writer.run("SET cached 2");
        assertThat(next(reader)).isEqualTo("[tracking-redir-broken, " + id + "]");
    }

    static Stream<String> policies() {
        return Stream.of("lfu", "lru").limit(Suite.scaled(1, 2));
    }

    @ParameterizedTest
    @MethodSource("policies")
    @Tag("scaled")
    void keysReadInAnotherRegionAreNotEvicted(String policy) {
        Client leader = at(CLUSTER.get().awaitLeader("us"), policy);
        Client remote = at("eu-1", policy);
        List<String> hot = keys("hot", 50);
        fill(leader, hot);
        fill(leader, keys("cold", 800));

        // Report reads twice, so that the hot keys are more recent than most others when eviction starts.
        awaitReadsReported(remote, leader, policy, hot, "cold799");
        fill(leader, keys("new", 300));
        awaitReadsReported(remote, leader, policy, hot, "new299");
        fill(leader, keys("newer", 300));

        assertThat(leader.number("DBSIZE")).isLessThan(1_100);
        // Eviction samples keys, so a few hot ones may be evicted. Without read reports they would be evicted first.
        assertThat(leader.number("EXISTS " + String.join(" ", hot))).isGreaterThanOrEqualTo(36);
    }

    /** Reads the hot keys at the remote node until the leader ranks each remaining one above the key written last. */
    private static void awaitReadsReported(Client remote, Client leader, String policy, List<String> hot, String last) {
        List<String> reads = hot.stream().map(key -> "STRLEN " + key).toList();
        Await.until("the leader knows that the hot keys are in use", () -> {
            remote.pipeline(reads);
            // Query this key first: idle time is counted in seconds, and may tick between two commands.
            long idleOfLast = numberOr(Long.MAX_VALUE, leader.run("OBJECT IDLETIME " + last));
            return hot.stream()
                    .allMatch(key -> policy.equals("lfu")
                            ? numberOr(Long.MAX_VALUE, leader.run("OBJECT FREQ " + key)) > 7
                            : numberOr(0, leader.run("OBJECT IDLETIME " + key)) < idleOfLast);
        });
    }

    /** Parses the reply as a number. Evicted keys give none, and neither does the idle time under LFU. */
    private static long numberOr(long fallback, String reply) {
        return reply.matches("[0-9]+") ? Long.parseLong(reply) : fallback;
    }

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static void fill(Client client, List<String> keys) {
        String value = "v".repeat(2_000);
        for (int from = 0; from < keys.size(); from += 25) {
            assertThat(client.pipeline(keys.subList(from, from + 25).stream()
                            .map(key -> "SET " + key + " " + value)
                            .toList()))
                    .containsOnly("OK");
        }
    }

    /** Runs the real Socket.IO adapters and BullMQ, each on two nodes of one region and one node of another. */
    @Test
    @Tag("long")
    void socketIoAndBullmqSpanNodesAndRegions() {
        List<String> ports = List.of("us-1", "us-2", "eu-1").stream()
                .map(node -> String.valueOf(CLUSTER.get().resp(node).getPort()))
                .toList();
        Program.requireNode()
                .runChecks(
                        "js/any-node.mjs",
                        4,
                        Map.of("PORTS", String.join(",", ports), "TOKEN", LocalCluster.token("us")));
    }
}
