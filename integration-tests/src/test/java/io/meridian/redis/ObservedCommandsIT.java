// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests MONITOR and the commands that metrics exporters use, over RESP and HTTP. */
final class ObservedCommandsIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, ""));

    @AfterEach
    void resetSlowLog() {
        try (Client client = CLUSTER.get().client("eu-1")) {
            client.run("CONFIG SET slowlog-log-slower-than 10000");
        }
    }

    @Test
    void redisCliMonitorStreamsCommands() throws IOException {
        ProcessBuilder cli = new ProcessBuilder(
                Program.require("redis-cli", "apt install redis-tools").path().toString(),
                "-p",
                String.valueOf(CLUSTER.get().resp("us-1").getPort()),
                "--user",
                "default",
                "-a",
                LocalCluster.token("us"),
                "--no-auth-warning",
                "MONITOR");
        try (Client client = CLUSTER.get().client("us-1")) {
            Process running = cli.start();
            try (BufferedReader lines = running.inputReader()) {
                assertThat(lines.readLine()).isEqualTo("OK");
                client.run("SET k \"a b\"");
                assertThat(lines.readLine()).matches("\\d+\\.\\d{6} \\[0 127\\.0\\.0\\.1:\\d+] \"SET\" \"k\" \"a b\"");
                rest("/get/k");
                assertThat(lines.readLine()).matches("\\d+\\.\\d{6} \\[0 127\\.0\\.0\\.1:\\d+] \"get\" \"k\"");
            } finally {
                running.destroy();
            }
        }
    }

    private static HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(CLUSTER.get().restUrl("us-1") + path))
                .header("Authorization", "Bearer " + LocalCluster.token("us"))
                .build();
    }

    private static String rest(String path) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request(path), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    @Test
    void monitorOverHttpSendsServerSentEvents() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient();
                Client client = CLUSTER.get().client("us-1")) {
            HttpResponse<InputStream> response =
                    http.send(request("/monitor"), HttpResponse.BodyHandlers.ofInputStream());
            assertThat(response.headers().firstValue("content-type")).hasValue("text/event-stream");
            try (BufferedReader events =
                    new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                assertThat(events.readLine()).isEqualTo("data: \"OK\"");
                assertThat(events.readLine()).isEmpty();
                client.run("GET k");
                assertThat(events.readLine()).matches("data: \\d+\\.\\d{6} \\[0 127\\.0\\.0\\.1:\\d+] \"GET\" \"k\"");
                assertThat(events.readLine()).isEmpty();
            }
            http.shutdownNow();
        }
    }

    /** Sends the commands that redis_exporter sends on each scrape. */
    @Test
    void exporterGetsTheDataItScrapes() {
        try (Client client = CLUSTER.get().client("us-1")) {
            client.run("SET text x");
            client.run("GET text");
            client.run("INCR text");

            assertThat(client.run("LATENCY LATEST")).isEqualTo("[]");
            assertThat(client.number("SLOWLOG LEN")).isNotNegative();
            assertThat(client.run("SLOWLOG GET 1")).startsWith("[");
            assertThat(client.run("LATENCY HISTOGRAM get"))
                    .startsWith("[get, [calls, ")
                    .contains("histogram_usec, [");
            String all = client.run("INFO all");
            assertThat(all)
                    .containsPattern("cmdstat_set:calls=\\d+,usec=\\d+,usec_per_call=\\d+\\.\\d\\d,"
                            + "rejected_calls=0,failed_calls=0")
                    .containsPattern("cmdstat_incr:.*failed_calls=1")
                    .containsPattern("errorstat_ERR:count=\\d+")
                    .containsPattern("latency_percentiles_usec_get:p50=\\d+\\.\\d{3},p99=\\d+\\.\\d{3},p99\\.9=");
            assertThat(client.run("INFO")).contains("# Errorstats").doesNotContain("# Commandstats");
            assertThat(rest("/slowlog/len")).startsWith("{\"result\":");
            assertThat(rest("/latency/latest")).isEqualTo("{\"result\":[]}");
        }
    }

    /** The leader in the other region executes the write and reports its duration. */
    @Test
    void remoteWriteIsTimedAtTheLeader() {
        try (Client client = CLUSTER.get().client("eu-1")) {
            client.run("CONFIG SET slowlog-log-slower-than 0");
            client.run("SET far 1");

            assertThat(client.run("SLOWLOG GET")).contains("[SET, far, 1], 127.0.0.1:");
        }
    }
}
