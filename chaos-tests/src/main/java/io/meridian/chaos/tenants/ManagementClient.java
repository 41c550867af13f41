// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.network.Address;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;

/** Calls the management API at any node, and never retries. Thread-safe. */
public record ManagementClient(Map<String, Address> consoles) {
    /** The configuration that the nodes need. Empty groups are removed early, so that their names are reused. */
    public static final String SETTINGS = """
        management:
          token-key: chaos-0123456789-0123456789-0123456789
          accounts: {chaos: {key: chaos-key}}
          per-owner: {dedicated: 2}
        placement: {empty-group-timeout: 5s}
        """;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Longer than any pause, so that no node is still working on a request that its client has given up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /**
     * A node's response.
     *
     * @param status 0 if there was none
     * @param isStale whether the node answered from its own copy of the records
     */
    public record Response(int status, JsonNode body, boolean isStale, String error) {
        /** The outcome that docs/guides/databases.md gives for the status. */
        public Outcome outcome() {
            return switch (status) {
                case 200 -> Outcome.OK;
                case 0, 500, 504 -> Outcome.UNKNOWN;
                default -> Outcome.FAIL;
            };
        }

        /** Whether a repetition may succeed. */
        public boolean isTransient() {
            return status == 503 || outcome() == Outcome.UNKNOWN;
        }

        String field(String name) {
            return body.path(name).asText("");
        }
    }

    Response send(String node, String method, String path, Map<String, ?> body) {
        return send(node, method, path, body, "");
    }

    /** Sends a request whose path is relative to {@code /v2/redis/}. */
    public Response send(String node, String method, String path, Map<String, ?> body, String idempotencyKey) {
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create("http://" + consoles.get(node) + "/v2/redis/" + path))
                    .timeout(TIMEOUT)
                    .header("Authorization", "Bearer chaos-key")
                    .method(
                            method,
                            body.isEmpty()
                                    ? HttpRequest.BodyPublishers.noBody()
                                    : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)));
            if (!idempotencyKey.isEmpty()) {
                request.header("Idempotency-Key", idempotencyKey);
            }
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            int status = response.statusCode();
            JsonNode answer = JSON.readTree(response.body());
            return new Response(
                    status,
                    answer,
                    response.headers().firstValue("Meridian-Stale").isPresent(),
                    status == 200 ? "" : status + " " + answer.path("error").asText());
        } catch (IOException e) {
            return new Response(0, MissingNode.getInstance(), false, "no response: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Response(0, MissingNode.getInstance(), false, "no response: interrupted");
        }
    }
}
