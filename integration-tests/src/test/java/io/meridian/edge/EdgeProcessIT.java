// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.testkit.Await;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts edges as users do, through the distribution's launcher. */
@Tag("long")
final class EdgeProcessIT {
    private static final String LAUNCHER = SourceTree.LAUNCHER.toString();
    /** 128 plus the number of SIGTERM. */
    private static final int TERMINATED = 143;

    @TempDir
    private Path folder;

    private static List<String> edge(int originPort, int respPort) {
        return List.of(
                LAUNCHER,
                "edge",
                "--origin=redis://127.0.0.1:" + originPort,
                "--bind=127.0.0.1",
                "--resp-port=" + respPort,
                "--rest-port=0",
                "--admin-port=0");
    }

    private static MatchResult awaitMatch(ServerProcess process, String regex) throws InterruptedException {
        Pattern pattern = Pattern.compile(regex);
        return pattern.matcher(process.awaitLine(pattern.asPredicate()))
                .results()
                .findFirst()
                .orElseThrow();
    }

    private static void writeOverRespAndHitOverRest(MatchResult ports, String token) {
        InetSocketAddress resp =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(ports.group(1)));
        try (Client client = Client.open("edge", resp, 3, "default", token);
                Rest rest = Rest.open("http://127.0.0.1:" + ports.group(2), token)) {
            assertThat(client.run("SET city Lisbon")).isEqualTo("OK");
            Await.until("a hit", () -> {
                Rest.Response read = rest.send("[\"GET\",\"city\"]");
                return read.body().contains("Lisbon")
                        && "hit".equals(read.headers().get("meridian-cache"));
            });
        }
    }

    @Test
    void edgeServesWithoutTheClassesOfANodeAndStopsOnASignal() throws Exception {
        Path classes = folder.resolve("classes.log");
        Map<String, String> environment = Map.of("MERIDIAN_JAVA_OPTS", "-Xlog:class+load:file=" + classes);
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                ServerProcess edge =
                        ServerProcess.start(edge(cluster.resp("us-1").getPort(), 0), environment)) {
            writeOverRespAndHitOverRest(
                    awaitMatch(edge, "^edge ready: resp=127.0.0.1:(\\d+) rest=127.0.0.1:(\\d+) admin=127.0.0.1:"),
                    LocalCluster.token("us"));

            edge.terminate();

            assertThat(edge.awaitExit()).as(edge.log()).isEqualTo(TERMINATED);
            assertThat(edge.log()).endsWith("stopped").doesNotContain("ERROR");
            assertThat(Files.readAllLines(classes))
                    .anyMatch(line -> line.contains(EdgeNode.class.getName()))
                    .filteredOn(
                            Pattern.compile("] (com.alipay|org.rocksdb|org.apache.kafka|io.meridian.(store|kafka))\\.")
                                    .asPredicate())
                    .isEmpty();
        }
    }

    @Test
    void invalidatedEntriesAreCollectedLongBeforeTheHeapIsFull() throws Exception {
        Map<String, String> environment = Map.of("MERIDIAN_JAVA_OPTS", "-Xmx2g -Xlog:gc");
        String value = "v".repeat(64 * 1024);
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                ServerProcess edge =
                        ServerProcess.start(edge(cluster.resp("us-1").getPort(), 0), environment)) {
            int port = Integer.parseInt(
                    awaitMatch(edge, "^edge ready: resp=127.0.0.1:(\\d+)").group(1));
            InetSocketAddress resp = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            try (Client client = Client.open("edge", resp, 3, "default", LocalCluster.token("us"))) {
                // 6 MiB are live at a time, and 125 MiB pass through the cache.
                for (int i = 0; i < 2_000; i++) {
                    client.run("SET key" + i % 100 + " " + value);
                    assertThat(client.run("GET key" + i % 100)).hasSameSizeAs(value);
                }
            }

            assertThat(Pattern.compile("M\\((\\d+)M\\)").matcher(edge.log()).results())
                    .as("the heap's size in MiB after each collection")
                    .map(size -> Integer.parseInt(size.group(1)))
                    .isNotEmpty()
                    .allMatch(size -> size < 90);
        }
    }

    @Test
    void portInUseIsReported() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerProcess edge = ServerProcess.start(edge(taken.getLocalPort(), taken.getLocalPort()), Map.of())) {
            assertThat(edge.awaitExit()).as(edge.log()).isEqualTo(69);
            assertThat(edge.log()).contains("cannot listen on", "--resp-port");
        }
    }

    @Test
    void demoStartsAnEdgeThatOutlivesARestartOfItsOrigin() throws Exception {
        List<String> command = List.of(
                LAUNCHER,
                "demo",
                "--edge",
                "--regions=us",
                "--nodes-per-region=1",
                "--resp-port=0",
                "--rest-port=0",
                "--data=" + folder);
        try (ServerProcess demo = ServerProcess.start(command, Map.of())) {
            MatchResult ports = awaitMatch(demo, "80 ms from us: RESP 127.0.0.1:(\\d+), REST http://127.0.0.1:(\\d+)");
            writeOverRespAndHitOverRest(ports, "demo-token");

            demo.type("kill us-1");
            try (Rest rest = Rest.open("http://127.0.0.1:" + ports.group(2), "demo-token")) {
                Await.until("an outage", () -> rest.send("[\"PING\"]").status() != 200);
                demo.type("start us-1");
                Await.until("a write", () -> rest.send("[\"SET\",\"a\",\"b\"]").status() == 200);
            }

            demo.terminate();
            assertThat(demo.awaitExit()).as(demo.log()).isEqualTo(TERMINATED);
        }
    }
}
