// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Ports;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A real Prometheus server that scrapes the given nodes every second. */
record Prometheus(Daemon daemon, String address) implements AutoCloseable {
    static Prometheus start(List<String> targets, Path folder) throws IOException {
        Path config = Files.writeString(folder.resolve("prometheus.yaml"), """
            global: {scrape_interval: 1s}
            scrape_configs:
              - {job_name: any, static_configs: [{targets: %s}]}
            """.formatted(targets));
        String address = "127.0.0.1:" + Ports.next();
        List<String> command = List.of(
                Tools.prometheus().toString(),
                "--config.file=" + config,
                "--storage.tsdb.path=" + folder.resolve("prometheus"),
                "--web.listen-address=" + address,
                "--scrape.discovery-reload-interval=100ms");
        return new Prometheus(new Daemon(command, Map.of()), address);
    }

    /** Runs an instant query and returns the labels of the series that are not NaN. Fails if the query is rejected. */
    List<JsonNode> series(String expression) throws Exception {
        var _ = daemon.awaitInLog("(Server is ready)");
        HttpResponse<String> response =
                Daemon.get(address, "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        assertThat(response.statusCode())
                .as("%s: %s", expression, response.body())
                .isEqualTo(200);
        return Tools.tree(response.body()).findParents("metric").stream()
                .filter(series -> !series.path("value").path(1).asText().equals("NaN"))
                .map(series -> series.path("metric"))
                .toList();
    }

    @Override
    public void close() {
        daemon.close();
    }
}
