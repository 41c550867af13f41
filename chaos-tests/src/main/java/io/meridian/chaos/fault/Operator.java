// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.meridian.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Calls the nodes' admin API in the way that docs/operations/members.md prescribes for programs. Thread-safe. */
public final class Operator {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** Includes a restart. While the clients saturate two cores, a starting node gets about a tenth of one. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final ProcessCluster cluster;
    private final Consumer<String> log;
    private final AtomicInteger runs = new AtomicInteger();

    /**
     * A node's response to an admin request.
     *
     * @param status the HTTP status; 0 if there was no response
     * @param rows the table, if any
     */
    public record Response(int status, String message, JsonNode rows) {
        public boolean isDone() {
            return status == 200;
        }

        public boolean isInProgress() {
            return status == 202;
        }

        boolean isSuperseded() {
            return status == 409 && message.contains("has superseded this one");
        }

        /** Whether the cluster started the operation and then aborted it. */
        boolean isAborted() {
            return status == 409 && message.startsWith("could not ");
        }

        /** Whether the node failed internally, or rejected the request as invalid. */
        boolean isFailure() {
            return !List.of(0, 200, 202, 409, 503).contains(status);
        }

        /** Returns the voters of a group according to the table. */
        public List<String> voters(String group) {
            return rows.valueStream()
                    .filter(row -> row.path("votes")
                            .valueStream()
                            .anyMatch(one -> one.asText().equals(group)))
                    .map(row -> row.path("node").asText())
                    .toList();
        }
    }

    public Operator(ProcessCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
    }

    /** Returns the request that gives the data group these voters. */
    public String setVoters(List<String> voters) {
        return "set-voters?group=" + cluster.layout().group() + "&voter=" + String.join("&voter=", voters);
    }

    /** Sends a request once. It consists of the operation's name and an optional query string. */
    public Response send(String node, String operation) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + cluster.admin(node) + "/" + operation
                        + (operation.contains("?") ? "&json" : "?json")))
                .timeout(REPLY_TIMEOUT)
                .header("Authorization", "Bearer none")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            if (!response.body().startsWith("{")) {
                return new Response(response.statusCode(), response.body().strip(), MissingNode.getInstance());
            }
            JsonNode body = JSON.readTree(response.body());
            return new Response(response.statusCode(), body.path("message").asText(), body.path("rows"));
        } catch (IOException e) {
            return new Response(0, e.toString(), MissingNode.getInstance());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + operation, e);
        }
    }

    /** Sends a request, and retries only while the node answers 503 because it has too many. */
    Response sendUntilAdmitted(String node, String operation) {
        Response response = send(node, operation);
        for (long deadline = System.nanoTime() + TIMEOUT.toNanos();
                response.status() == 503 && System.nanoTime() - deadline < 0; ) {
            LockSupport.parkNanos(PAUSE.toNanos());
            response = send(node, operation);
        }
        log.accept("    " + node + " answered " + operation + ": " + response.status() + " " + response.message());
        return response;
    }

    /**
     * Repeats a request until it is done, superseded or aborted; throws {@link RecoveryException} on a timeout.
     *
     * @param nodes the nodes to ask; the next one is tried after a rejection or a missing response
     * @param onStarted runs when the operation is first reported as in progress
     */
    public Response execute(String operation, List<String> nodes, Runnable onStarted) {
        String withRunId = operation + (operation.contains("?") ? "&run=" : "?run=") + runs.incrementAndGet();
        log.accept("request " + withRunId);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        boolean hasStarted = false;
        String last = "";
        for (int attempt = 0; ; LockSupport.parkNanos(PAUSE.toNanos())) {
            String node = nodes.get(attempt % nodes.size());
            Response response = send(node, withRunId);
            String text = response.status() + " " + response.message().replace("\n", "; ");
            // Ignore entry counts and durations when deciding whether the response has changed.
            String normalized = text.replaceAll(" \\d+", "");
            if (!normalized.equals(last)) {
                log.accept("    " + node + ": " + text);
                last = normalized;
            }
            if (response.isDone() || response.isSuperseded() || response.isAborted()) {
                return response;
            }
            if (response.isFailure() || System.nanoTime() - deadline > 0) {
                throw new RecoveryException(
                        withRunId + " did not finish; the last response from " + node + " was " + text);
            }
            if (!response.isInProgress()) {
                attempt++;
            } else if (!hasStarted) {
                hasStarted = true;
                onStarted.run();
            }
        }
    }

    /** Repeats a request without a callback. */
    public Response execute(String operation, List<String> nodes) {
        return execute(operation, nodes, () -> {});
    }
}
