// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawHttp.sourceOf;
import static io.meridian.edge.RespSteps.awaitHit;
import static io.meridian.edge.RespSteps.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which commands make an edge drop entries itself, without waiting for its origin's invalidation. */
@Tag("long")
class LocalInvalidationIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final String READER_TOKEN = TOKEN + "-reader";

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private final EdgeFixture edge =
            EdgeFixture.start(Map.of("timeouts.origin", "30s"), CLUSTER.get().resp(NODE));
    private final Client client = edge.client(TOKEN);

    @AfterEach
    void stop() {
        client.close();
        edge.close();
    }

    private static void awaitBlocked(int count) {
        try (Client direct = CLUSTER.get().client(NODE)) {
            Await.until(
                    count + " clients are blocked",
                    () -> direct.run("INFO clients").contains("blocked_clients:" + count));
        }
    }

    private void awaitCached(String key) {
        awaitHit(client, "EXISTS " + key, "0");
    }

    private String sourceOfRead(String key) {
        assertThat(client.run("EXISTS " + key)).isEqualTo("0");
        return source(client);
    }

    @Test
    void aWriteThatIsPipelinedWithItsLoginInvalidatesWithoutALink() throws IOException {
        awaitCached("absent");
        try (RawResp writer = RawResp.connect(edge.resp())) {
            assertThat(writer.send("PING").line()).startsWith("-NOAUTH");
            // Another credential. Deleting a missing key causes no invalidation at the origin.
            writer.send("AUTH default+session " + TOKEN, "DEL absent");
            assertThat(writer.readThrough(":0\r\n")).isEqualTo("+OK\r\n:0\r\n");
        }
        assertThat(sourceOfRead("absent")).isEqualTo("miss");
        assertThat(edge.value(EdgeGauge.LINKS)).isEqualTo(1);
    }

    @Test
    void aPoolReadsAWatchedKeyFromTheOrigin() {
        awaitCached("watched");
        awaitCached("other");
        try (Client watcher = edge.client(TOKEN)) {
            assertThat(watcher.run("WATCH watched")).isEqualTo("OK");

            assertThat(sourceOfRead("watched")).isEqualTo("miss");
            assertThat(sourceOfRead("other")).isEqualTo("hit");
        }
    }

    @Test
    void aReaderThatAbandonsAFlushDropsNoEntry() throws IOException {
        awaitCached("kept");
        try (RawResp reader = RawResp.connect(edge.resp())) {
            assertThat(reader.send("AUTH reader " + READER_TOKEN).line()).isEqualTo("+OK");
            assertThat(reader.send("FLUSHALL").line()).startsWith("-NOPERM");
            reader.send("XREAD BLOCK 0 STREAMS log $", "FLUSHALL");
            awaitBlocked(1);
            reader.socket().setSoLinger(true, 0);
        }
        awaitBlocked(0);
        Await.until("the edge has closed the connection", () -> edge.value(EdgeGauge.RESP_CONNECTIONS) == 1);

        assertThat(sourceOfRead("kept")).isEqualTo("hit");
    }

    @Test
    void aReaderWhoseFlushIsLostWithTheOriginDropsNoEntry() throws IOException {
        RawHttp reader = new RawHttp(edge.restUrl(), READER_TOKEN);
        Await.until("a hit", () -> sourceOf(reader.get("/get/kept")).equals("hit"));
        try (RawTunnel lost = reader.connect()) {
            lost.send(reader.request(
                    "POST", "/pipeline", "[[\"XREAD\",\"BLOCK\",0,\"STREAMS\",\"log\",\"$\"],[\"FLUSHALL\"]]"));
            awaitBlocked(1);

            edge.link(0).refuse();

            assertThat(lost.response().body()).contains("UNKNOWN");
        }
        edge.awaitOutage();
        assertThat(sourceOf(reader.get("/get/kept", "Cache-Control: max-age=600")))
                .isIn("hit", "stale");
        awaitBlocked(0);
    }

    @Test
    void aFlushThatFailsDropsNoEntry() {
        awaitCached("kept");

        assertThat(client.run("FLUSHALL SOON")).startsWith("-ERR");

        assertThat(sourceOfRead("kept")).isEqualTo("hit");
    }
}
