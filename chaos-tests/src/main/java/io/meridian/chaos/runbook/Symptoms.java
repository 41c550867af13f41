// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Waits for symptoms that an operator can see: doctor findings, metrics and log lines. A timeout fails the drill with
 * {@link RecoveryException}, which includes the last observation.
 */
public final class Symptoms {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ProcessCluster cluster;
    private final Operator operator;
    private final Consumer<String> log;
    /** The length of each node's log when the drill started. */
    private final Map<String, Integer> logOffsets = new HashMap<>();

    private String lastSeen = "";

    Symptoms(ProcessCluster cluster, Operator operator, Consumer<String> log) {
        this.cluster = cluster;
        this.operator = operator;
        this.log = log;
    }

    /** Ignores everything that the nodes have logged so far. */
    public void skipExistingLogs() {
        cluster.layout()
                .nodes()
                .forEach(node -> logOffsets.put(node, cluster.log(node).length()));
    }

    /** Records a value for the message of a failed wait, and returns it. */
    <T> T observe(T value) {
        lastSeen = String.valueOf(value);
        return value;
    }

    void await(String what, BooleanSupplier condition) {
        lastSeen = "nothing";
        if (!Await.holdsWithin(TIMEOUT, condition)) {
            throw new RecoveryException(
                    "timed out after %d s: %s; last seen: %s".formatted(TIMEOUT.toSeconds(), what, lastSeen));
        }
        log.accept("  " + what);
    }

    <T> T find(String what, Supplier<Optional<T>> probe) {
        List<T> found = new ArrayList<>();
        await(what, () -> probe.get().map(found::add).orElse(false));
        return found.getFirst();
    }

    /** Fails the drill unless a command's output contains the text. */
    static void require(String printed, String text) {
        if (!printed.contains(text)) {
            throw new RecoveryException("'" + text + "' is missing from the command's output:\n" + printed);
        }
    }

    Operator.Response request(String node, String operation) {
        return observe(operator.send(node, operation));
    }

    /**
     * Waits until the doctor at one node reports a finding, and returns its problem text.
     *
     * @param about the node that the finding must name; empty for a finding without a node
     */
    String awaitFinding(String asked, String check, String about) {
        return find(
                "the doctor finds " + check + (about.isEmpty() ? "" : " on " + about),
                () -> request(asked, "doctor")
                        .rows()
                        .valueStream()
                        .filter(row ->
                                isCheck(row, check) && row.path("node").asText().equals(about))
                        .map(row -> row.path("problem").asText())
                        .findFirst());
    }

    void awaitNoFinding(String asked, String check) {
        await("the doctor finds no " + check, () -> findsNone(asked, row -> isCheck(row, check)));
    }

    /** Waits until the doctor reports only notes, or a past disk hang, which it keeps reporting for ten minutes. */
    public void awaitHealthy(String asked) {
        await(
                "the doctor finds nothing wrong",
                () -> findsNone(asked, row -> switch (row.path("severity").asText()) {
                    case "note" -> false;
                    case "warning" -> !isCheck(row, "disk-hangs");
                    default -> true;
                }));
    }

    private boolean findsNone(String asked, Predicate<JsonNode> filter) {
        Operator.Response response = request(asked, "doctor");
        return response.rows().isArray() && response.rows().valueStream().noneMatch(filter);
    }

    private static boolean isCheck(JsonNode row, String check) {
        return row.path("check").asText().equals(check);
    }

    /** Waits for a line in a node's log. An ellipsis in the text matches anything. */
    void awaitLog(String node, String text) {
        Pattern line = Pattern.compile(
                Arrays.stream(text.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
        await(
                node + " logs '" + text + "'",
                () -> line.matcher(cluster.log(node)).find(logOffsets.getOrDefault(node, 0)));
    }

    /** Waits until a {@link #metric} satisfies the predicate. */
    void awaitMetric(String node, String name, String text, DoublePredicate predicate) {
        await(name + " of " + node + " " + text, () -> predicate.test(observe(metric(node, name))));
    }

    /**
     * Returns a node's metric, for the data group if it is per group; NaN if the node does not report it.
     *
     * @param labels other labels that the sample must have, such as {@code kind="read"}
     */
    double metric(String node, String name, String... labels) {
        String group = "group=\"" + cluster.layout().group() + '"';
        return get(node, "/metrics").stream()
                .flatMap(response -> response.body().lines())
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .filter(line -> !line.contains("group=") || line.contains(group))
                .filter(line -> Arrays.stream(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    /** Like {@link #metric}, but waits until the node reports it. */
    double findMetric(String node, String name, String... labels) {
        return find(
                node + " reports " + name,
                () -> Optional.of(metric(node, name, labels)).filter(Double::isFinite));
    }

    /** Waits until a counter has increased by this amount. */
    void awaitIncrease(String node, String name, double amount, String... labels) {
        double before = findMetric(node, name, labels);
        await(name + " of " + node + " increases", () -> observe(metric(node, name, labels) - before) >= amount);
    }

    void awaitReady(String node) {
        await(
                node + " is ready",
                () -> get(node, "/readyz")
                        .filter(response -> {
                            observe(response.body());
                            return response.statusCode() == 200;
                        })
                        .isPresent());
    }

    /** Sends a GET to a node's admin port; empty if it does not answer. */
    Optional<HttpResponse<String>> get(String node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + cluster.admin(node) + path))
                .timeout(REPLY_TIMEOUT)
                .build();
        try {
            return Optional.of(HTTP.send(request, HttpResponse.BodyHandlers.ofString()));
        } catch (IOException unreachable) {
            observe(unreachable);
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + path, e);
        }
    }
}
