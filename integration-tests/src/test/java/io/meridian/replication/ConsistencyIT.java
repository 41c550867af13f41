// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the guarantees of each read consistency level, on three regions with network latency between them. */
final class ConsistencyIT {
    private static final long ROUND_TRIP_MILLIS = 40;

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterPlan.threeRegions(1).withRoundTripMillis(ROUND_TRIP_MILLIS), folder);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void resetLatency() {
        cluster.roundTripMillis(ROUND_TRIP_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu-1", "ap-1"})
    void homeWritesAreReadableRemotelyAtEveryLevel(String node) {
        try (Client home = cluster.client("us-1");
                Client remote = cluster.client(node)) {
            for (int i = 0; i < 20; i++) {
                String value = node + i;
                home.run("SET k " + value);
                remote.run("MERIDIAN CONSISTENCY linearizable");
                assertThat(remote.run("GET k")).isEqualTo(value);
                // The session has seen this value, so it must never see an older one.
                remote.run("MERIDIAN CONSISTENCY session");
                assertThat(remote.run("GET k")).isEqualTo(value);
                remote.run("MERIDIAN CONSISTENCY eventual");
                Await.until("eventually", () -> remote.run("GET k").equals(value));
            }
        }
    }

    /** With a 3 s round trip, the home region acknowledges a write long before another region can receive it. */
    @Test
    void eventualReadsReportTheirStaleness() {
        cluster.roundTripMillis(3_000);
        try (Client home = cluster.client("us-1");
                Client remote = cluster.client("eu-1")) {
            home.run("SET old 0");
            remote.run("MERIDIAN CONSISTENCY eventual");
            Await.until("the write is replicated", () -> remote.run("GET old").equals("0"));
            for (int i = 1; true; i++) {
                long before = System.nanoTime();
                home.run("SET old " + i);
                String seen = remote.run("GET old");
                if (System.nanoTime() - before > TimeUnit.MILLISECONDS.toNanos(1_500)) {
                    // The machine was too slow, so the write may already have arrived. Try again.
                    continue;
                }
                assertThat(seen).isNotEqualTo(String.valueOf(i));
                assertThat(remote.field("MERIDIAN LAST", "region")).isEqualTo("eu");
                assertThat(remote.field("MERIDIAN LAST", "node")).isEqualTo("eu-1");
                assertThat(remote.field("MERIDIAN LAST", "level")).isEqualTo("eventual");
                assertThat(Long.parseLong(remote.field("MERIDIAN LAST", "staleness-ms")))
                        .isGreaterThan(1_000);
                assertThat(home.run("GET old")).isEqualTo(String.valueOf(i));
                assertThat(home.field("MERIDIAN LAST", "region")).isEqualTo("us");
                assertThat(remote.run("INFO meridian")).contains("name=us/0,role=learner", "staleness_ms=");
                assertThat(remote.run("INFO keyspace")).contains("db0:keys=", ",expires=0,avg_ttl=0");
                return;
            }
        }
    }

    @Test
    void linearizableReadsAreServedLocally() {
        try (Client remote = cluster.client("ap-1")) {
            remote.run("MERIDIAN CONSISTENCY linearizable");
            remote.run("SET lin 1");

            assertThat(remote.run("GET lin")).isEqualTo("1");
            awaitLocalRead(remote, "GET lin");
            assertThat(remote.field("MERIDIAN LAST", "region")).isEqualTo("ap");
            assertThat(remote.field("MERIDIAN LAST", "level")).isEqualTo("linearizable");
            assertThat(remote.field("MERIDIAN LAST", "staleness-ms")).isEqualTo("0");
        }
    }

    /** A read goes to the leader if the local replica is slow to apply its index. */
    private static void awaitLocalRead(Client remote, String... lines) {
        Await.until("ap-1 serves the read", () -> {
            remote.pipeline(List.of(lines));
            return remote.field("MERIDIAN LAST", "node").equals("ap-1");
        });
    }

    @Test
    void readOnlyTransactionsAreAlsoServedLocally() {
        try (Client home = cluster.client("us-1");
                Client remote = cluster.client("ap-1")) {
            home.run("SET account 1");
            remote.run("MERIDIAN CONSISTENCY linearizable");

            assertThat(remote.pipeline(List.of("MULTI", "GET account", "STRLEN account", "EXEC")))
                    .last()
                    .isEqualTo("[1, 1]");
            awaitLocalRead(remote, "MULTI", "GET account", "EXEC");

            remote.run("MERIDIAN CONSISTENCY session");
            remote.run("WATCH account");
            assertThat(remote.pipeline(List.of("MULTI", "GET account", "EXEC")))
                    .last()
                    .isEqualTo("[1]");
            remote.run("WATCH account");
            home.run("SET account 2");
            assertThat(remote.pipeline(List.of("MULTI", "GET account", "EXEC")))
                    .last()
                    .isEqualTo("(nil)");
        }
    }

    /** If the local learner does not get the write soon enough, the read is forwarded to the home region. */
    @Test
    void remoteSessionsReadTheirOwnWrites() {
        try (Client remote = cluster.client("ap-1");
                Client other = cluster.client("eu-1")) {
            for (int i = 0; i < 30; i++) {
                assertThat(remote.run("SET mine " + i)).isEqualTo("OK");
                assertThat(remote.run("GET mine")).isEqualTo(String.valueOf(i));
                // Another session sees the write after syncing to the writer's session token.
                assertThat(other.run("MERIDIAN SYNC " + remote.run("MERIDIAN TOKEN") + " 10000"))
                        .isEqualTo("OK");
                assertThat(other.run("GET mine")).isEqualTo(String.valueOf(i));
            }
        }
    }

    @Test
    void sessionTokensWorkAcrossRespAndRest() {
        try (Client resp = cluster.client("ap-1");
                Rest rest = Rest.open(cluster.restUrl("eu-1"), LocalCluster.token("us"))) {
            for (int i = 0; i < 20; i++) {
                Rest.Response wrote = rest.send("[\"SET\",\"handed\",\"rest " + i + "\"]");
                assertThat(resp.run("MERIDIAN SYNC " + wrote.syncToken() + " 10000"))
                        .isEqualTo("OK");
                assertThat(resp.run("GET handed")).isEqualTo("rest " + i);

                resp.run("SET handed resp" + i);
                Rest.Response read = rest.sendAfter(resp.run("MERIDIAN TOKEN"), "[\"GET\",\"handed\"]");
                assertThat(read.body()).isEqualTo("{\"result\":\"resp" + i + "\"}");
                assertThat(read.headers().get("meridian-consistency")).isEqualTo("session");
            }
            assertThat(resp.run("MERIDIAN SYNC nonsense")).startsWith("-ERR not a session token");
            assertThat(rest.sendAfter("nonsense", "[\"GET\",\"handed\"]").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void restHeadersReportWhereAndHowFreshAReadWas() {
        try (Rest rest = Rest.open(cluster.restUrl("eu-1"), LocalCluster.token("us"))) {
            rest.send("[\"SET\",\"k\",\"v\"]");
            Rest.Response near = rest.send("[\"GET\",\"k\"]", Map.of("Meridian-Consistency", "eventual"));
            Rest.Response home = rest.send("[\"GET\",\"k\"]", Map.of("Meridian-Consistency", "linearizable"));

            assertThat(near.headers()).containsEntry("meridian-served-by", "eu/eu-1");
            assertThat(Long.parseLong(near.headers().get("meridian-staleness-ms")))
                    .isNotNegative();
            assertThat(home.headers())
                    .containsEntry("meridian-consistency", "linearizable")
                    .containsEntry("meridian-staleness-ms", "0");
        }
    }

    /** One round trip per command would take minutes, and one entry per write would show in the leader's counter. */
    @Test
    void remotePipelineOfAlternatingWritesAndReadsNeedsFewEntries() {
        int pairs = 500;
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < pairs; i++) {
            lines.add("SET alternating " + i);
            lines.add("GET alternating");
        }
        try (Client remote = cluster.client("ap-1")) {
            long before = cluster.replica("us-1", "us").counters().entries();

            List<String> replies = remote.pipeline(lines);

            for (int i = 0; i < pairs; i++) {
                assertThat(replies.get(2 * i)).isEqualTo("OK");
                assertThat(replies.get(2 * i + 1)).isEqualTo(String.valueOf(i));
            }
            assertThat(cluster.replica("us-1", "us").counters().entries() - before)
                    .isLessThan(pairs / 5);
        }
    }

    @Test
    void transactionsAndWatchWorkFromARemoteRegion() {
        try (Client remote = cluster.client("ap-1");
                Client home = cluster.client("us-1")) {
            remote.run("DEL account");
            assertThat(remote.pipeline(List.of("MULTI", "INCRBY account 10", "GET account", "EXEC")))
                    .containsExactly("OK", "QUEUED", "QUEUED", "[10, 10]");

            remote.run("WATCH account");
            assertThat(remote.run("GET account")).isEqualTo("10");
            home.run("INCR account");
            assertThat(remote.pipeline(List.of("MULTI", "SET account 0", "EXEC")))
                    .containsExactly("OK", "QUEUED", "(nil)");
            remote.run("MERIDIAN CONSISTENCY linearizable");
            assertThat(remote.run("GET account")).isEqualTo("11");

            remote.run("WATCH account");
            assertThat(remote.pipeline(List.of("MULTI", "DECR account", "EXEC")))
                    .containsExactly("OK", "QUEUED", "[10]");
        }
    }

    @Test
    void waitCountsRegions() {
        try (Client home = cluster.client("us-1");
                Client remote = cluster.client("eu-1")) {
            home.run("SET waited 1");
            assertThat(home.number("WAIT 2 20000")).isEqualTo(2);
            assertThat(home.run("WAITAOF 1 2 20000")).isEqualTo("[1, 2]");
            remote.run("SET waited 2");
            assertThat(remote.run("WAITAOF 0 2 20000")).isEqualTo("[1, 2]");
            assertThat(remote.number("WAIT 2 20000")).isEqualTo(2);
            // There are only two regions besides the home region.
            Await.until("both regions acknowledge in time", () -> {
                long regions = remote.number("WAIT 3 200");
                assertThat(regions).isLessThanOrEqualTo(2);
                return regions == 2;
            });
            try (Client near = cluster.client("eu-1");
                    Client distant = cluster.client("ap-1")) {
                near.run("MERIDIAN CONSISTENCY eventual");
                distant.run("MERIDIAN CONSISTENCY eventual");
                assertThat(near.run("GET waited")).isEqualTo("2");
                assertThat(distant.run("GET waited")).isEqualTo("2");
            }
        }
    }

    @Test
    void everyRegionIsHomeToADatabase() {
        for (String home : List.of("us", "eu", "ap")) {
            for (String node : cluster.plan().nodes()) {
                try (Client client = Client.open(node, cluster.resp(node), 2, "default", LocalCluster.token(home))) {
                    assertThat(client.run("SET whose " + home + "-by-" + node)).isEqualTo("OK");
                    assertThat(client.run("GET whose")).isEqualTo(home + "-by-" + node);
                    client.run("MERIDIAN CONSISTENCY linearizable");
                    assertThat(client.run("GET whose")).isEqualTo(home + "-by-" + node);
                    assertThat(client.field("MERIDIAN LAST", "group")).isEqualTo(home + "/0");
                }
            }
        }
    }

    @Test
    void keyExpiresInEveryRegion() {
        try (Client home = cluster.client("us-1");
                Client remote = cluster.client("ap-1")) {
            home.run("SET short v PX 300");
            remote.run("MERIDIAN CONSISTENCY linearizable");
            Await.until("the key has expired", () -> remote.run("GET short").equals("(nil)"));
            // The key must not reappear at any level.
            for (String level : List.of("session", "eventual")) {
                remote.run("MERIDIAN CONSISTENCY " + level);
                assertThat(remote.run("GET short")).isEqualTo("(nil)");
                assertThat(remote.run("EXISTS short")).isEqualTo("0");
            }
        }
    }
}
