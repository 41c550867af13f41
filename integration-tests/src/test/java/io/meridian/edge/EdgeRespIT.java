// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RespSteps.awaitHit;
import static io.meridian.edge.RespSteps.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.engine.FeatureLevels;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The RESP port of an edge whose origin is healthy. */
class EdgeRespIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final String AUTH = "AUTH " + TOKEN;

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with("""
              other: {id: 7, home: us, users: {default: {token: the-token-of-the-other-database-0123456789}}}
              regional: {id: 9, home: us, consistency: {resp: region, rest: region}, users: {default: {token: the-token-of-the-regional-database-0123456789}}}
              far: {id: 8, home: us, allowed-ips: 192.0.2.7, users: {default: {token: the-token-of-the-far-database-0123456789}}}
            """));

    private static @Nullable EdgeFixture started;
    private final EdgeFixture edge = Objects.requireNonNull(started);

    @BeforeAll
    static void start() {
        started = EdgeFixture.start(
                Map.of("timeouts.origin", "30s"), CLUSTER.get().resp(NODE));
    }

    @AfterAll
    static void stop() {
        Objects.requireNonNull(started).close();
    }

    @Test
    void aReadIsCachedUntilAWriteElsewhere() {
        try (Client client = edge.client(TOKEN);
                Client direct = CLUSTER.get().client(NODE)) {
            direct.run("SET city Lima");
            awaitHit(client, "GET city", "Lima");
            assertThat(client.field("MERIDIAN LAST", "node")).isEqualTo(NODE);
            assertThat(client.field("MERIDIAN LAST", "group")).isEqualTo("us/0");

            direct.run("SET city Quito");

            awaitHit(client, "GET city", "Quito");
            assertThat(client.run("TTL city")).isEqualTo("-1");
            assertThat(source(client)).isEqualTo("bypass");
        }
    }

    @Test
    void aPoolReadsItsOwnWritesAndTransactions() {
        try (Client writer = edge.client(TOKEN);
                Client reader = edge.client(TOKEN)) {
            writer.run("SELECT 3");
            reader.run("SELECT 3");
            for (int i = 1; i < 20; i += 2) {
                writer.run("INCR pooled");
                assertThat(reader.run("GET pooled")).isEqualTo(Integer.toString(i));
                writer.pipeline(List.of("MULTI", "INCR pooled", "EXEC"));
                assertThat(reader.run("GET pooled")).isEqualTo(Integer.toString(i + 1));
            }
        }
    }

    @Test
    @Tag("long")
    void aReadInAPipelineSeesTheWritesBeforeItAndNoneAfterIt() {
        List<String> lines = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            lines.addAll(List.of("GET mixed", "GET absent:" + i, "INCR mixed"));
            expected.addAll(List.of(i == 0 ? "(nil)" : Integer.toString(i), "(nil)", Integer.toString(i + 1)));
        }
        try (Client client = edge.client(TOKEN)) {
            assertThat(client.pipeline(lines)).isEqualTo(expected);
        }
    }

    @Test
    void theDefaultLevelRegionIsCachedAsSessionAndAChosenOnePassesThrough() {
        String token = "the-token-of-the-regional-database-0123456789";
        Await.until(
                "the group has level 5",
                () -> CLUSTER.get().replica(NODE, "us").featureLevel() >= FeatureLevels.LEVEL_5);
        try (Client client = edge.client(token)) {
            client.pipeline(List.of("SET k v", "ACL SETUSER ada on >secret ~* +@all consistency=region"));
            for (String choice : List.of(
                    "MERIDIAN CONSISTENCY region", "AUTH default+region " + token, "AUTH regional/ada secret")) {
                client.run("AUTH " + token);
                awaitHit(client, "GET k", "v");
                assertThat(client.field("MERIDIAN LAST", "level")).isEqualTo("session");

                assertThat(client.pipeline(List.of(choice, "GET k", "GET k"))).containsExactly("OK", "v", "v");
                assertThat(source(client)).as(choice).isEqualTo("bypass");
                assertThat(client.field("MERIDIAN LAST", "level")).as(choice).isEqualTo("region");
            }
        }
        try (Rest rest = Rest.open(edge.restUrl(), token)) {
            String read = "[\"GET\",\"k\"]";
            Await.until("a hit", () -> "hit".equals(rest.send(read).headers().get("meridian-cache")));
            assertThat(rest.send(read).headers()).containsEntry("meridian-consistency", "session");
            assertThat(rest.send(read, Map.of("Meridian-Consistency", "region")).headers())
                    .containsEntry("meridian-cache", "miss")
                    .containsEntry("meridian-consistency", "region");
        }
    }

    @Test
    void aConnectionFollowsItsLoginLevelAndDatabaseNumber() {
        try (Client client = Client.open("edge", edge.resp(), 2, "default+linearizable", TOKEN)) {
            client.pipeline(List.of("SET where zero", "SELECT 1", "SET where one"));
            assertThat(client.pipeline(List.of("GET where", "GET where"))).containsOnly("one");
            assertThat(source(client)).isEqualTo("bypass");

            client.run("MERIDIAN CONSISTENCY bounded 60000");
            awaitHit(client, "GET where", "one");
            assertThat(client.field("MERIDIAN LAST", "level")).isEqualTo("bounded=60000");

            client.pipeline(List.of("MULTI", "SELECT 0", "SELECT 99", "EXEC"));
            awaitHit(client, "GET where", "zero");

            client.pipeline(List.of("SELECT 1", "AUTH wrong", AUTH));
            awaitHit(client, "GET where", "one");
            assertThat(client.field("MERIDIAN LAST", "level")).isEqualTo("session");

            client.run("AUTH the-token-of-the-other-database-0123456789");
            client.run("SET where other");
            awaitHit(client, "GET where", "other");

            client.run("RESET");
            assertThat(client.run("GET where")).startsWith("-NOAUTH");
        }
    }

    @Test
    @Tag("long")
    void pipelinedHitsAndMissesNeverGoBackInTime() throws Exception {
        List<String> reads =
                IntStream.range(0, 40).mapToObj(i -> "GET clock:" + i % 8).toList();
        try (Client client = edge.client(TOKEN);
                Client direct = CLUSTER.get().client(NODE)) {
            direct.run(setClocks(0));
            client.run("MERIDIAN SYNC " + direct.run("MERIDIAN TOKEN"));
            var writing = CompletableFuture.runAsync(
                    () -> IntStream.rangeClosed(1, 300).forEach(time -> direct.run(setClocks(time))),
                    Thread::startVirtualThread);
            List<Integer> seen = new ArrayList<>();
            do {
                client.pipeline(reads).forEach(time -> seen.add(Integer.valueOf(time)));
                assertThat(client.pipeline(List.of("GET absent:at:" + seen.size(), "PING")))
                        .endsWith("PONG");
            } while (!writing.isDone());
            writing.get();

            assertThat(seen).isSorted();
        }
    }

    private static String setClocks(int time) {
        return IntStream.range(0, 8).mapToObj(i -> " clock:" + i + " " + time).reduce("MSET", String::concat);
    }

    @Test
    @Tag("long")
    void aTokenCarriesASessionToAndFromTheEdge() {
        try (Client client = edge.client(TOKEN);
                Client direct = CLUSTER.get().client(NODE)) {
            client.run("MERIDIAN CONSISTENCY eventual");
            awaitHit(client, "GET synced", "(nil)");
            direct.run("SET synced yes");

            assertThat(client.run("MERIDIAN SYNC " + direct.run("MERIDIAN TOKEN")))
                    .isEqualTo("OK");

            assertThat(client.run("GET synced")).isEqualTo("yes");
            assertThat(direct.run("MERIDIAN SYNC " + client.run("MERIDIAN TOKEN")))
                    .isEqualTo("OK");
        }
    }

    @Test
    void aClientCannotSpeakForTheEdge() throws IOException {
        try (RawResp client = RawResp.connect(edge.resp())) {
            client.send("MERIDIAN EDGE CLIENT 192.0.2.7:1", "AUTH the-token-of-the-far-database-0123456789");

            assertThat(client.line()).isEqualTo("-ERR MERIDIAN EDGE is not available through an edge");
            assertThat(client.line()).startsWith("-WRONGPASS");
        }
    }

    @Test
    @Tag("long")
    void clusterRepliesNameOnlyTheEdge() {
        try (Client client = edge.client(TOKEN)) {
            String id = client.run("CLUSTER MYID");
            int port = edge.resp().getPort();

            assertThat(client.pipeline(List.of("SET k v", "CLUSTER SLOTS")).getLast())
                    .isEqualTo("[[0, 16383, [127.0.0.1, " + port + ", " + id + ", []]]]");
            assertThat(client.run("CLUSTER NODES")).contains(":" + port + "@").hasLineCount(1);
            assertThat(client.pipeline(List.of("MULTI", "CLUSTER SLOTS", "EXEC"))
                            .getLast())
                    .startsWith("-EXECABORT");
        }
    }

    /** Each script ends with a read, which fails if the edge has lost track of the replies. */
    @Test
    @Tag("long")
    void unusualSequencesGetTheSameBytesAsFromTheOrigin() throws IOException {
        List<String> scripts = List.of(
                "SUBSCRIBE a b;PSUBSCRIBE p*;SSUBSCRIBE s;PING;GET k;UNSUBSCRIBE;UNSUBSCRIBE;PUNSUBSCRIBE x p*;SUNSUBSCRIBE",
                "SUBSCRIBE a;RESET;GET k;" + AUTH,
                "RPUSH l message a b;LRANGE l 0 -1;SUBSCRIBE;UNSUBSCRIBE a b;LRANGE l 0 -1",
                "CLIENT REPLY OFF;SET k 1;GET k;NOPE;CLIENT REPLY SKIP;GET k;CLIENT REPLY ON;CLIENT REPLY WHAT",
                "CLIENT REPLY SKIP;GET k;GET k;CLIENT REPLY SKIP;SET k 2;CLIENT REPLY SKIP;CLIENT REPLY SKIP;PING",
                "CLIENT REPLY OFF;SUBSCRIBE a;PING;UNSUBSCRIBE;RESET;" + AUTH,
                "MULTI;SUBSCRIBE a b;UNSUBSCRIBE;EXEC;SET k 3",
                "MULTI;CLIENT REPLY SKIP;EXEC;SET k 3",
                "MULTI;SET k 4;GET k;NOPE;EXEC;EXEC;DISCARD;MULTI;MULTI;SELECT 2;DISCARD",
                "WATCH k;SET k 5;MULTI;SELECT 2;EXEC;MULTI;WATCH k;SELECT 2;SET k 6;EXEC",
                "SET k 7;GET;GET a b;HGETALL k;SELECT x;SELECT;AUTH a b c;HELLO 4;MERIDIAN CONSISTENCY never",
                "SET \"a b\" 'c d';;GET \"a b\";MERIDIAN;MERIDIAN LAST x;CLUSTER SLOTS x;BLPOP none 0.01",
                "EVAL \"return redis.status_reply('QUEUED')\" 0;SET k 8");
        for (String script : scripts) {
            String[] lines = (AUTH + ";FLUSHALL;" + script + ";GET k;ECHO end").split(";", -1);
            String expected = repliesTo(CLUSTER.get().resp(NODE), lines, false);

            assertThat(repliesTo(edge.resp(), lines, false)).as(script).isEqualTo(expected);
            assertThat(repliesTo(edge.resp(), lines, true)).as(script).isEqualTo(expected);
        }
    }

    private static String repliesTo(InetSocketAddress port, String[] lines, boolean isBytewise) throws IOException {
        try (RawResp client = RawResp.connect(port)) {
            String all = String.join("\r\n", lines) + "\r\n";
            for (String part : isBytewise ? all.split("", -1) : new String[] {all}) {
                client.write(part);
            }
            return client.readThrough("$3\r\nend\r\n");
        }
    }

    @Test
    @Tag("long")
    void monitorLinesAreNotTakenForReplies() throws IOException {
        try (RawResp monitor = RawResp.connect(edge.resp());
                Client direct = CLUSTER.get().client(NODE)) {
            monitor.send(AUTH, "MONITOR").readThrough("+OK\r\n+OK\r\n");
            direct.run("SET monitored seen");
            assertThat(monitor.readThrough("\"seen\"\r\n")).endsWith("\"monitored\" \"seen\"\r\n");

            monitor.send("RESET", AUTH, "GET monitored").readThrough("+RESET\r\n");

            assertThat(monitor.readThrough("seen\r\n")).isEqualTo("+OK\r\n$4\r\nseen\r\n");
        }
    }

    @Test
    @Tag("long")
    void aTrackingClientGetsInvalidationsForKeysThatTheEdgeHasCached() throws IOException {
        try (RawResp tracking = RawResp.connect(edge.resp());
                Client client = edge.client(TOKEN)) {
            awaitHit(client, "GET tracked", "(nil)");
            tracking.send("HELLO 3 AUTH default " + TOKEN, "CLIENT TRACKING ON").readThrough("+OK\r\n");
            assertThat(tracking.send("GET tracked").line()).isEqualTo("_");

            client.run("SET tracked now");

            assertThat(tracking.readThrough("tracked\r\n")).startsWith(">2\r\n$10\r\ninvalidate");
        }
    }

    @Test
    @Tag("long")
    void badInputGetsAnErrorAfterTheEarlierReplies() throws IOException {
        assertThat(outputFor(AUTH + "\r\nSET k v\r\nGET k\r\n*1\r\n:1\r\nSET k never\r\n"))
                .isEqualTo("+OK\r\n+OK\r\n$1\r\nv\r\n-ERR Protocol error: expected '$', got ':'\r\n");
        assertThat(outputFor("*2\r\n$4\r\nAUTH\r\n$100000\r\n"))
                .startsWith("-ERR Protocol error: unauthenticated bulk length. Limit: 16384 bytes");
        assertThat(outputFor(AUTH + "\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$99999999\r\n"))
                .startsWith("+OK\r\n-ERR max request size exceeded");
        assertThat(outputFor("GET \"open\r\n")).contains("unbalanced quotes");
        assertThat(outputFor("POST / HTTP/1.1\r\n\r\nPING\r\n")).isEmpty();
        assertThat(outputFor(AUTH + "\r\nQUIT\r\nPING\r\n")).isEqualTo("+OK\r\n+OK\r\n");
    }

    private String outputFor(String input) throws IOException {
        try (RawResp client = RawResp.connect(edge.resp())) {
            return client.write(input).rest();
        }
    }

    @Test
    @Tag("long")
    void aClientThatHalfClosesGetsItsRepliesButPopsNothing() throws IOException {
        try (RawResp piped = RawResp.connect(edge.resp());
                RawResp blocked = RawResp.connect(edge.resp());
                Client direct = CLUSTER.get().client(NODE)) {
            piped.send(AUTH, "GET piped", "SET piped yes", "GET piped").socket().shutdownOutput();
            assertThat(piped.rest()).isEqualTo("+OK\r\n$-1\r\n+OK\r\n$3\r\nyes\r\n");

            blocked.send(AUTH, "BLPOP jobs 0", "MERIDIAN LAST");
            Await.until("the client is blocked", () -> direct.run("CLIENT LIST").contains("cmd=blpop"));
            blocked.socket().shutdownOutput();

            assertThat(blocked.rest()).isEqualTo("+OK\r\n");
            Await.until("the client is gone", () -> !direct.run("CLIENT LIST").contains("cmd=blpop"));
        }
    }

    @Test
    @Tag("long")
    void aClientMayWriteALongPipelineBeforeItReadsAnything() throws IOException {
        String value = "v".repeat(200_000);
        String echo = "*2\r\n$4\r\nECHO\r\n$200000\r\n" + value + "\r\n";
        String reply = "$200000\r\n" + value + "\r\n";
        try (RawResp client = RawResp.connect(edge.resp())) {
            client.write(AUTH + "\r\n*3\r\n$3\r\nSET\r\n$5\r\nlarge\r\n" + reply);
            for (int i = 0; i < 150; i++) {
                client.write(i < 100 ? echo : "GET large\r\n");
            }
            client.socket().shutdownOutput();

            assertThat(client.rest().equals("+OK\r\n+OK\r\n" + reply.repeat(150)))
                    .isTrue();
        }
    }

    @Test
    @Tag("long")
    void theMissesOfAPipelineAreFetchedTogether() {
        List<String> keys =
                IntStream.range(0, 200).mapToObj(i -> "together:" + i).toList();
        try (Client direct = CLUSTER.get().client(NODE);
                Client client = edge.client(TOKEN)) {
            direct.pipeline(keys.stream().map(key -> "SET " + key + " " + key).toList());
            for (int i = 0; i < keys.size(); i += 2) {
                awaitHit(client, "GET " + keys.get(i), keys.get(i));
            }
            long hits = edge.total(EdgeEvent.HIT);
            // With a round trip for each miss, the client would time out.
            edge.link(0).roundTripMillis(1_000);

            assertThat(client.pipeline(keys.stream().map(key -> "GET " + key).toList()))
                    .isEqualTo(keys);
            assertThat(edge.total(EdgeEvent.HIT) - hits).isEqualTo(100);
        } finally {
            edge.link(0).roundTripMillis(0);
        }
    }
}
