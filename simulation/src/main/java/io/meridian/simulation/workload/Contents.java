// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a database holds, as read from a healthy cluster.
 *
 * @param reads one linearizable read of each list
 * @param values those in the lists, the large value and the topic
 */
public record Contents(List<Operation> reads, List<String> values) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int ATTEMPTS = 20;

    /** Reads at random nodes, until one answers. */
    public static Contents read(Cluster cluster, History history, Database database, boolean hasTopic) {
        String error = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return readAt(cluster, history, database, cluster.anyServing(), hasTopic);
            } catch (IOException failed) {
                error = String.valueOf(failed.getMessage());
                cluster.scheduler().sleep(1_000);
            }
        }
        throw Invariant.LIVENESS.violated(database + " cannot be read: " + error);
    }

    private static Contents readAt(Cluster cluster, History history, Database database, Machine node, boolean hasTopic)
            throws IOException {
        List<Operation> reads = new ArrayList<>();
        List<String> values = new ArrayList<>();
        try (Session session = new Session(cluster, history, database, node, Level.LINEARIZABLE, TIMEOUT)) {
            for (String key : Database.KEYS) {
                if (!session.isHealthy() || !(last(reads, session.read(key)) instanceof Result.Elements elements)) {
                    throw new IOException(node + " answers " + session.lastError());
                }
                values.addAll(elements.values());
            }
            values.addAll(session.peek(Database.RETRIED));
            if (session.isHealthy()) {
                values.addAll(session.peek(Database.TYPED));
            }
            if (session.isHealthy()) {
                values.addAll(LargeValue.of(cluster.tuning()).read(session));
            }
            if (!session.isHealthy()) {
                throw new IOException(node + " answers " + session.lastError());
            }
            if (hasTopic) {
                // A fetch reads the local replica, so a last record marks the end.
                String end = session.produce();
                if (!session.isHealthy()) {
                    throw new IOException(node + " answers " + session.lastError());
                }
                values.addAll(fetchUpTo(
                        end, cluster, database, node, history.breaksNanos().isEmpty()));
            }
        }
        return new Contents(reads, values);
    }

    private static Result last(List<Operation> reads, Operation read) {
        reads.add(read);
        return read.result();
    }

    private static List<String> fetchUpTo(String end, Cluster cluster, Database database, Machine node, boolean isWhole)
            throws IOException {
        List<String> headers = List.of(ConsumerGroup.authorization(database));
        List<String> values = new ArrayList<>();
        long offset = 0;
        while (!values.contains(end)) {
            String request = Http.json(Map.of("topic", Database.TOPIC, "partition", 0, "offset", offset));
            Http.Response response = new Http(cluster.network())
                    .send(node.address(Machine.REST_PORT), "POST /fetch", headers, request, TIMEOUT);
            if (response.status() != 200 || response.json().isEmpty()) {
                throw new IOException(node + " answers a fetch from offset " + offset + " with " + response);
            }
            for (JsonNode record : response.json()) {
                if (isWhole && record.path("offset").asLong() != offset) {
                    throw Invariant.CONSISTENCY.violated(
                            "the topic of " + database + " has no record at offset " + offset);
                }
                values.add(record.path("value").asText());
                offset = record.path("offset").asLong() + 1;
            }
        }
        return values;
    }
}
