// SPDX-License-Identifier: Apache-2.0
package io.meridian.usage;

import io.meridian.cluster.LocalCluster;
import io.meridian.server.metrics.TenantMetrics;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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

    /** The status of a request for a host name, which Java's client does not let callers choose. */
    int statusAt(String node, String host, String authorization) throws IOException {
        URI url = URI.create(cluster.restUrl(node));
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            String head = "GET " + TenantMetrics.PATH + " HTTP/1.1\r\nHost: " + host + "\r\nAuthorization: "
                    + authorization + "\r\n\r\n";
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            String start =
                    new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
            return Integer.parseInt(start.substring(start.indexOf(' ') + 1));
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
