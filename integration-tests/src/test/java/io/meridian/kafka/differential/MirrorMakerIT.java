// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Tenants.Tenant;
import io.meridian.kafka.KafkaClients;
import io.meridian.kafka.KafkaFixture;
import io.meridian.kafka.KafkaJars;
import io.meridian.testkit.Await;
import io.meridian.testkit.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Migrates from a real Kafka with the configuration in docs/guides/import.md. */
@Tag("long")
class MirrorMakerIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 1);
    private static final List<String> GROUPS = List.of("billing", "connect-sink");
    private static final List<String> OTHER_TOPICS = List.of("billing.internal", "stock.replica", "device-heartbeats");

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    @Test
    void theGuideCopiesCommittedRecordsConfigsAndPositions(@TempDir Path folder) throws Exception {
        KafkaJars jars = KafkaJars.requireFetched();
        KafkaJars mirrorMaker = KafkaJars.requireMirrorMaker();
        Tenant tenant = kafka.newTenant();
        KafkaClients target = kafka.clients()
                .with("security.protocol", "SASL_PLAINTEXT")
                .with("sasl.mechanism", "PLAIN")
                .with(
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                                .formatted(tenant.name(), tenant.token()));
        try (RealBroker source = RealBroker.start(jars, folder);
                KafkaConsumer<String, String> consumer =
                        target.with("group.id", "billing").consumer();
                Admin admin = target.admin()) {
            fill(new KafkaClients(source.address(), Map.of()));
            String page = Files.readString(SourceTree.ROOT.resolve("docs/guides/import.md"));
            String guide = page.substring(page.indexOf("\n## Migrate from Kafka\n"));
            Path properties = Files.writeString(
                    folder.resolve("mm2.properties"),
                    guide.split("```(properties)?", -1)[1]
                            .replace("kafka.example.com:9092", source.address())
                            .replace("meridian.example.com:9092", target.bootstrap())
                            .replace("DATABASE", tenant.name())
                            .replace("TOKEN", tenant.token()));
            Path log = folder.resolve("mirror.log");
            ProcessBuilder command = new ProcessBuilder(
                            mirrorMaker.command("org.apache.kafka.connect.mirror.MirrorMaker", properties.toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            command.environment().put("JAVA_TOOL_OPTIONS", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
            Process mirror = command.start();
            try {
                long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(4);
                while (!isAtEnd(admin)) {
                    assertThat(!mirror.waitFor(500, TimeUnit.MILLISECONDS) && System.nanoTime() - deadline < 0)
                            .as("MirrorMaker translates the groups' positions:%n%s", Files.readString(log))
                            .isTrue();
                }
            } finally {
                var _ = mirror.destroyForcibly().onExit().join();
            }

            List<String> values = new ArrayList<>();
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            Await.until("the records are read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.contains("last");
            });
            assertThat(values).containsExactly("first", "last");
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, ORDERS.topic());
            assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
                    .allMatch(config -> config.get("retention.ms").value().equals("-1"));

            String lastStep = guide.substring(guide.indexOf("\n4. "), guide.indexOf("| What differs"));
            assertThat(admin.listTopics().names().get())
                    .as("the topics that the last step does not delete")
                    .filteredOn(name -> !lastStep.contains('`' + name + '`'))
                    // RealBroker creates "barrier".
                    .containsExactlyInAnyOrder(
                            "barrier", "orders", "billing.internal", "stock.replica", "kafka.device-heartbeats");
        }
    }

    private static boolean isAtEnd(Admin admin) throws Exception {
        for (String group : GROUPS) {
            OffsetAndMetadata position = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(ORDERS);
            if (position == null || position.offset() != 2) {
                return false;
            }
        }
        return true;
    }

    private static void fill(KafkaClients source) throws Exception {
        try (Admin admin = source.admin();
                KafkaProducer<String, String> producer =
                        source.with("transactional.id", "shop").producer()) {
            admin.createTopics(
                            List.of(new NewTopic(ORDERS.topic(), 2, (short) 1).configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get();
            admin.createTopics(OTHER_TOPICS.stream()
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            producer.initTransactions();
            long offset = 0;
            for (String value : List.of("first", "aborted", "last")) {
                producer.beginTransaction();
                offset = producer.send(new ProducerRecord<>(ORDERS.topic(), ORDERS.partition(), "k", value))
                        .get()
                        .offset();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            for (String group : GROUPS) {
                admin.alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(offset + 1)))
                        .all()
                        .get();
            }
        }
    }
}
