// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.queue.common.QueueToken;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;

/**
 * A client of one database's queue at one node.
 *
 * @param token empty to send none
 */
public record QueueClient(String url, String token, String readOnlyToken) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static QueueClient of(LocalCluster cluster, String node, Tenant tenant) {
        return new QueueClient(
                cluster.restUrl(node), new QueueToken(tenant.uuid(), tenant.token()).text(), tenant.queueReaderToken());
    }

    public QueueClient withToken(String other) {
        return new QueueClient(url, other, readOnlyToken);
    }

    public QueueClient at(String otherUrl) {
        return new QueueClient(otherUrl, token, readOnlyToken);
    }

    public Answer get(String path) {
        return send("GET", path, "");
    }

    public Answer post(String path, String body, String... headers) {
        return send("POST", path, body, headers);
    }

    public Answer delete(String path) {
        return send("DELETE", path, "");
    }

    /** Sends a request; the headers are names and values in turn. */
    public Answer send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body(), response.headers());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    /** The variables that the SDKs read, and the read-only token. */
    public Map<String, String> environment() {
        JsonNode keys = get("/v2/keys").ok();
        return Map.of(
                "QSTASH_URL",
                url,
                "QSTASH_TOKEN",
                token,
                "QSTASH_READ_ONLY_TOKEN",
                readOnlyToken,
                "QSTASH_CURRENT_SIGNING_KEY",
                keys.get("current").asText(),
                "QSTASH_NEXT_SIGNING_KEY",
                keys.get("next").asText(),
                "UPSTASH_DISABLE_TELEMETRY",
                "1");
    }

    /** Runs a script of {@code src/test/js} against this queue, and fails unless all its checks pass. */
    public void runChecks(String script, int checksMin) {
        Program.requireNode().runChecks("js/" + script, checksMin, environment());
    }
}
