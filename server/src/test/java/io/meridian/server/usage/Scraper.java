// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.usage;

import io.meridian.server.metrics.TenantMetrics;
import io.meridian.server.testing.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.stream.Stream;

/** Reads a database's metrics from a node's REST port. */
record Scraper(LocalCluster cluster) {
    HttpResponse<String> get(String node, String authorization) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(cluster.restUrl(node)).resolve(TenantMetrics.PATH))
                .header("Authorization", authorization)
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }

    /** The value of the series with this name, without its prefix, and these further labels. */
    static double valueOf(String page, String name, String... labels) {
        return page.lines()
                .filter(line -> line.startsWith("meridian_tenant_" + name + "{")
                        && Stream.of(labels).allMatch(line::contains))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " in:\n" + page));
    }
}
