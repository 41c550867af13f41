// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The memory and the usage that large cached replies take at an edge's RESP port. */
@Tag("long")
class EdgeRespLargeRepliesIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private static EdgeFixture startEdge() {
        return EdgeFixture.start(
                Map.of("timeouts.origin", "30s", "cache-size", "64MiB"),
                CLUSTER.get().resp(NODE));
    }

    private static RawResp logIn(EdgeFixture edge) throws IOException {
        RawResp client = RawResp.connect(edge.resp());
        assertThat(client.send("AUTH " + TOKEN).line()).isEqualTo("+OK");
        return client;
    }

    private static void readValue(RawResp client, int length) throws IOException {
        assertThat(client.line()).isEqualTo("$" + length);
        client.input().skipNBytes(length - 1);
        assertThat(client.line()).isEqualTo("x");
    }

    private static long billedOutputBytes(Client direct) {
        return Long.parseLong(direct.run("INFO stats").replaceAll("(?s).*total_net_output_bytes:(\\d+).*", "$1"));
    }

    @Test
    void aPipelineOfLargeMissesIsFetchedAndBilledOnce() throws IOException {
        int count = 120;
        int length = 200_000;
        try (Client direct = CLUSTER.get().client(NODE)) {
            direct.pipeline(IntStream.range(0, count)
                    .mapToObj(i -> "SETRANGE part" + i + " " + (length - 1) + " x")
                    .toList());
            long before = billedOutputBytes(direct);
            try (EdgeFixture edge = startEdge();
                    RawResp client = logIn(edge)) {
                client.send(
                        IntStream.range(0, count).mapToObj(i -> "GET part" + i).toArray(String[]::new));
                // Until the client reads, the replies exceed both its socket's buffer and the memory for prefetching.
                Await.until("all misses are cached", () -> edge.value(EdgeGauge.CACHE_ENTRIES) == count);
                for (int i = 0; i < count; i++) {
                    readValue(client, length);
                }
                assertThat(edge.total(EdgeEvent.SHARED_MISS)).isZero();
                assertThat(edge.total(EdgeEvent.MISS)).isEqualTo(count);
            }
            assertThat(billedOutputBytes(direct) - before).isLessThan((count + 2L) * length);
        }
    }

    @Test
    void clientsThatStopReadingShareABudgetAndAreDisconnected() throws IOException {
        int count = 30;
        int length = 1_000_000;
        List<RawResp> stalled = new ArrayList<>();
        try (EdgeFixture edge = startEdge();
                RawResp reader = logIn(edge)) {
            reader.send("SETRANGE large " + (length - 1) + " x").line();
            Await.until("a hit", () -> isHit(edge, reader, "large", length));
            long bypasses = edge.total(EdgeEvent.BYPASS);
            for (int i = 0; i < count; i++) {
                stalled.add(
                        logIn(edge).send(Collections.nCopies(12, "GET large").toArray(String[]::new)));
            }

            Await.until("the budget is spent", () -> edge.total(EdgeEvent.BYPASS) > bypasses);
            readValue(reader.send("GET large"), length);

            Await.until("a client is disconnected", () -> edge.value(EdgeGauge.RESP_CONNECTIONS) <= count);
            Await.until("the budget is free again", () -> isHit(edge, reader, "large", length));
        } finally {
            for (RawResp client : stalled) {
                client.close();
            }
        }
    }

    @Test
    void aSlowReaderIsKept() throws Exception {
        int count = 12;
        int length = 1_000_000;
        try (EdgeFixture edge = startEdge();
                RawResp reader = logIn(edge);
                RawResp slow = logIn(edge)) {
            reader.send("SETRANGE slow " + (length - 1) + " x").line();
            Await.until("a hit", () -> isHit(edge, reader, "slow", length));
            slow.send(Collections.nCopies(count, "GET slow").toArray(String[]::new));

            // 40 KB/s for 25 s. The socket's buffers hold much more than that.
            assertThat(slow.line()).isEqualTo("$" + length);
            for (int i = 0; i < 50; i++) {
                slow.input().skipNBytes(length / 50);
                Thread.sleep(500);
            }
            assertThat(slow.line()).isEmpty();

            for (int i = 1; i < count; i++) {
                readValue(slow, length);
            }
        }
    }

    private static boolean isHit(EdgeFixture edge, RawResp reader, String key, int length) {
        long hits = edge.total(EdgeEvent.HIT);
        try {
            readValue(reader.send("GET " + key), length);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
        return edge.total(EdgeEvent.HIT) > hits;
    }
}
