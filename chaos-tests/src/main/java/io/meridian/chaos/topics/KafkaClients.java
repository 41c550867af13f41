// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.network.Address;
import io.meridian.chaos.topics.check.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates Kafka's own Java clients. Each knows only the nodes of its region, and logs in with SASL. */
public final class KafkaClients {
    /** Long enough for an election, but not for a long partition, so that both outcomes occur. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);

    private final ProcessCluster cluster;
    private final Map<String, Address> ports;

    /** Gives the nodes of a cluster that has not been started their Kafka ports. */
    public KafkaClients(ProcessCluster cluster) throws IOException {
        this.cluster = cluster;
        this.ports = cluster.addKafkaPorts();
    }

    ProcessCluster cluster() {
        return cluster;
    }

    /** A producer that retries for longer than any fault lasts. */
    KafkaProducer<String, String> producer(Client client, Map<String, Object> settings) {
        Map<String, Object> config = config(client, settings);
        config.put("enable.idempotence", true);
        config.put("delivery.timeout.ms", (int) Duration.ofHours(1).toMillis());
        config.put("max.block.ms", CALL_TIMEOUT.toMillis());
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** A consumer that throws instead of resetting its position. */
    KafkaConsumer<String, String> consumer(Client client, Map<String, Object> settings) {
        Map<String, Object> config = config(client, settings);
        config.put("isolation.level", "read_committed");
        config.put("auto.offset.reset", "none");
        config.put("enable.auto.commit", false);
        config.put("allow.auto.create.topics", false);
        config.put("default.api.timeout.ms", (int) CALL_TIMEOUT.toMillis());
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    Admin admin(Client client) {
        return Admin.create(config(client, Map.of("default.api.timeout.ms", (int) CALL_TIMEOUT.toMillis())));
    }

    private Map<String, Object> config(Client client, Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("client.id", client.toString());
        config.put(
                "bootstrap.servers",
                cluster.layout().nodesOf(client.region()).stream()
                        .map(node -> String.valueOf(ports.get(node)))
                        .toList());
        config.put("security.protocol", "SASL_PLAINTEXT");
        config.put("sasl.mechanism", "PLAIN");
        config.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"default\" password=\"%s\";"
                        .formatted(cluster.layout().token()));
        // Shorter than a pause, so that a client retries at another node while its first request is still pending.
        config.put("request.timeout.ms", 3_500);
        config.put("socket.connection.setup.timeout.ms", 3_500L);
        config.put("enable.metrics.push", false);
        config.put("metric.reporters", List.of());
        return config;
    }
}
