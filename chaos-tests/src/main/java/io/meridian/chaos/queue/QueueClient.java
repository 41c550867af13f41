// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Outcome;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Calls a database's queue API at any node. Thread-safe. */
record QueueClient(ProcessCluster cluster, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Longer than any pause of a node. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);

    /** @param error empty for a success */
    record Response(Outcome outcome, JsonNode body, String error) {}

    /** Sends a request once. */
    Response send(String node, String method, String path, Map<String, String> headers, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + cluster.rest(node) + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            int status = response.statusCode();
            if (status / 100 == 2) {
                return new Response(Outcome.OK, JSON.readTree(response.body()), "");
            }
            Outcome outcome = status == 500 || status == 504 ? Outcome.UNKNOWN : Outcome.FAIL;
            return new Response(outcome, MissingNode.getInstance(), status + " " + response.body());
        } catch (ConnectException e) {
            return new Response(Outcome.FAIL, MissingNode.getInstance(), "no connection");
        } catch (IOException e) {
            return new Response(Outcome.UNKNOWN, MissingNode.getInstance(), "no response: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Response(Outcome.UNKNOWN, MissingNode.getInstance(), "no response: interrupted");
        }
    }

    JsonNode require(String method, String path) {
        return require(method, path, Map.of(), "");
    }

    /** Repeats an idempotent request, at one node after another, until it succeeds. */
    JsonNode require(String method, String path, Map<String, String> headers, String body) {
        List<String> nodes = cluster.layout().nodes();
        List<Response> responses = new ArrayList<>();
        boolean isDone = Await.holdsWithin(RETRY_TIMEOUT, () -> {
            responses.add(send(nodes.get(responses.size() % nodes.size()), method, path, headers, body));
            return responses.getLast().outcome() == Outcome.OK;
        });
        if (!isDone) {
            throw new RecoveryException(method + " " + path + " keeps failing: "
                    + responses.getLast().error());
        }
        return responses.getLast().body();
    }

    /** The items of all pages of a list. The path already has a query. */
    List<JsonNode> list(String path, String field) {
        List<JsonNode> items = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = require("GET", path + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            page.path(field).forEach(items::add);
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        return items;
    }
}
