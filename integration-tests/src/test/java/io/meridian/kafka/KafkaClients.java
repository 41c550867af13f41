// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Program;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Creates real clients of one broker. The caller closes them.
 *
 * @param settings for every Java client, by the names of its configuration
 */
public record KafkaClients(String bootstrap, Map<String, Object> settings) {
    public static KafkaClients of(LocalCluster cluster, String node) {
        return new KafkaClients(cluster.kafka(node), Map.of());
    }

    public KafkaClients with(String setting, Object value) {
        Map<String, Object> more = new HashMap<>(settings);
        more.put(setting, value);
        return new KafkaClients(bootstrap, more);
    }

    /** The configuration of a Java client. */
    public Map<String, Object> config() {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        config.putAll(settings);
        return config;
    }

    public KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer());
    }

    /** A consumer that starts at the earliest offset, unless the settings say otherwise. */
    public KafkaConsumer<String, String> consumer() {
        Map<String, Object> config = config();
        config.putIfAbsent("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    public Admin admin() {
        return Admin.create(config());
    }

    public RawKafka raw() {
        return RawKafka.connect(bootstrap);
    }

    /** Runs kcat against the broker. */
    public Program.Result kcat(String input, String... arguments) {
        return Program.require("kcat", "apt install kcat")
                .run(
                        Map.of(),
                        input,
                        Stream.concat(Stream.of("-b", bootstrap), Stream.of(arguments))
                                .toArray(String[]::new));
    }

    /** Runs a script of src/test/js, which finds the broker in KAFKA_BOOTSTRAP; see {@link Program#runChecks}. */
    public void runNode(String script, int checksMin) {
        Program.requireNode().runChecks("js/" + script, checksMin, Map.of("KAFKA_BOOTSTRAP", bootstrap));
    }

    /** The same for a script of src/test/python that imports {@code kafka} or {@code confluent_kafka}. */
    public void runPython(String module, String script, int checksMin) {
        Program.requirePython(module, "apt install python3-" + module.replace('_', '-'))
                .runChecks("python/" + script, checksMin, Map.of("KAFKA_BOOTSTRAP", bootstrap));
    }
}
