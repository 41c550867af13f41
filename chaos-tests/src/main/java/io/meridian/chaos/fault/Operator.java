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

/** Gives orders at the nodes' admin ports, as docs/members.md tells programs to. Safe for any thread. */
public final class Operator {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration REPLY = Duration.ofSeconds(12);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final ProcessCluster cluster;
    private final Consumer<String> log;
    private final AtomicInteger runs = new AtomicInteger();

    /**
     * A node's answer to an order.
     *
     * @param status of HTTP; 0 where none came
     * @param rows the table, if there is one
     */
    public record Said(int status, String message, JsonNode rows) {
        public boolean isDone() {
            return status == 200;
        }

        public boolean isUnderWay() {
            return status == 202;
        }

        boolean isSuperseded() {
            return status == 409 && message.contains("has superseded this one");
        }

        /** Whether the cluster has begun the order, and has ended it without success. */
        boolean isGivenUp() {
            return status == 409 && message.startsWith("could not ");
        }

        /** Whether the node has failed at the order, or has not understood it. */
        boolean isFailure() {
            return !List.of(0, 200, 202, 409, 503).contains(status);
        }

        /** The nodes that the table says vote in a group. */
        List<String> voters(String group) {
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

    /** The order that gives the data's group these voters. */
    public String setVoters(List<String> voters) {
        return "set-voters?group=" + cluster.layout().group() + "&voter=" + String.join("&voter=", voters);
    }

    /** Gives an order once: its name, and behind a question mark its parameters, if it has any. */
    public Said ask(String node, String order) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "http://" + cluster.admin(node) + "/" + order + (order.contains("?") ? "&json" : "?json")))
                .timeout(REPLY)
                .header("Authorization", "Bearer none")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            if (!response.body().startsWith("{")) {
                return new Said(response.statusCode(), response.body().strip(), MissingNode.getInstance());
            }
            JsonNode body = JSON.readTree(response.body());
            return new Said(response.statusCode(), body.path("message").asText(), body.path("rows"));
        } catch (IOException e) {
            return new Said(0, e.toString(), MissingNode.getInstance());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + order, e);
        }
    }

    /** Gives an order once, and again while the node has too many at a time. */
    Said askUntilHeard(String node, String order) {
        Said said = ask(node, order);
        for (long end = System.nanoTime() + PATIENCE.toNanos(); said.status() == 503 && System.nanoTime() - end < 0; ) {
            LockSupport.parkNanos(PAUSE.toNanos());
            said = ask(node, order);
        }
        log.accept("    " + node + " to " + order + ": " + said.status() + " " + said.message());
        return said;
    }

    /**
     * Repeats an order until it is done, superseded or given up; throws {@link NotHealed} where that takes too long.
     *
     * @param nodes the next one is asked whenever one refuses, or is silent
     * @param onceBegun runs when the order is first said to be under way
     */
    public Said carryOut(String order, List<String> nodes, Runnable onceBegun) {
        String once = order + (order.contains("?") ? "&run=" : "?run=") + runs.incrementAndGet();
        log.accept("order " + once);
        long end = System.nanoTime() + PATIENCE.toNanos();
        boolean hasBegun = false;
        String last = "";
        for (int turn = 0; ; LockSupport.parkNanos(PAUSE.toNanos())) {
            String node = nodes.get(turn % nodes.size());
            Said said = ask(node, once);
            String words = said.status() + " " + said.message().replace("\n", "; ");
            // Counts of entries and of milliseconds are no news.
            String gist = words.replaceAll(" \\d+", "");
            if (!gist.equals(last)) {
                log.accept("    " + node + ": " + words);
                last = gist;
            }
            if (said.isDone() || said.isSuperseded() || said.isGivenUp()) {
                return said;
            }
            if (said.isFailure() || System.nanoTime() - end > 0) {
                throw new NotHealed(once + " has not ended; at last " + node + " said " + words);
            }
            if (!said.isUnderWay()) {
                turn++;
            } else if (!hasBegun) {
                hasBegun = true;
                onceBegun.run();
            }
        }
    }

    /** The same with nothing to do meanwhile. */
    public Said carryOut(String order, List<String> nodes) {
        return carryOut(order, nodes, () -> {});
    }
}
