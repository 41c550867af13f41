// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A member of a consumer group that must never miss a record. Each of its calls goes to any node. */
final class ConsumerGroup {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final Cluster cluster;
    private final History history;
    private final Database database;
    // By offset.
    private final Map<Long, String> consumed = new TreeMap<>();
    // The commits without an answer, which may take effect after later ones.
    private final Set<Long> uncertain = new HashSet<>();
    private long committed;

    ConsumerGroup(Cluster cluster, History history, Database database) {
        this.cluster = cluster;
        this.history = history;
        this.database = database;
    }

    static String authorization(Database database) {
        String login = database.name() + "/default:" + database.token();
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    private Http.Response send(String path, Map<String, Object> body) {
        List<String> headers = List.of(
                authorization(database),
                "Kafka-Auto-Offset-Reset: earliest",
                "Kafka-Enable-Auto-Commit: false",
                "Kafka-Repeat-Uncommitted: true");
        return new Http(cluster.network())
                .send(
                        cluster.anyServing().address(Machine.REST_PORT),
                        "POST " + path,
                        headers,
                        Http.json(new TreeMap<>(body)),
                        TIMEOUT);
    }

    /** A failover or a restore may reuse offsets. */
    private boolean isChecked() {
        return history.cutNanos(database) == Long.MAX_VALUE;
    }

    void consumeAndCommit() {
        Http.Response records = send("/consume/readers/one", Map.of("topic", Database.TOPIC, "timeout", 500));
        long next = 0;
        for (JsonNode record : records.outcome() == Outcome.OK ? records.json() : List.<JsonNode>of()) {
            long offset = record.path("offset").asLong();
            String value = record.path("value").asText();
            if (isChecked()
                    && (offset > consumed.size()
                            || !consumed.getOrDefault(offset, value).equals(value))) {
                throw Invariant.CONSUMER_GROUPS.violated(database + " returns " + record + " after " + consumed);
            }
            consumed.put(offset, value);
            next = offset + 1;
        }
        if (next > committed) {
            switch (send("/commit/readers/one", Map.of("topic", Database.TOPIC, "partition", 0, "offset", next))
                    .outcome()) {
                case OK -> committed = next;
                case UNKNOWN -> uncertain.add(next);
                case FAIL -> {}
            }
        }
    }

    /** Checks a cluster that has recovered, and has these values. */
    void requireCommits(List<String> values) {
        if (!isChecked() || committed == 0) {
            return;
        }
        List<String> read = List.copyOf(consumed.values());
        if (Collections.indexOfSubList(values, read) < 0) {
            throw Invariant.CONSUMER_GROUPS.violated(database + " has returned " + read + ", but has " + values);
        }
        Supplier<Http.Response> offsets =
                () -> send("/committed/readers/one", Map.of("topic", Database.TOPIC, "partition", 0));
        if (!cluster.scheduler()
                .await(
                        () -> {
                            long found =
                                    offsets.get().json().path(0).path("offset").asLong();
                            return found == committed || uncertain.contains(found);
                        },
                        Duration.ofSeconds(30))) {
            throw Invariant.CONSUMER_GROUPS.violated(
                    database + " has acknowledged the commit of " + committed + ", but answers " + offsets.get());
        }
    }
}
