// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Program;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's console and admin tools, unchanged. */
@Tag("long")
class KafkaToolsIT {
    private static final String TOPICS = "TopicCommand";
    private static final String CONFIGS = "ConfigCommand";
    private static final String PRODUCER = "ConsoleProducer";
    private static final String CONSUMER = "consumer.ConsoleConsumer";
    private static final String GROUPS = "consumer.group.ConsumerGroupCommand";
    private static final String TRANSACTIONS = "TransactionsCommand";
    private static final String OFFSETS = "GetOffsetShell";

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("tools");

    @Test
    void topicsAreCreatedGrownConfiguredAndDeleted() {
        String named = " --topic " + topic;
        assertThat(run(TOPICS, "--create --partitions 2 --replication-factor 3 --config retention.ms=60000" + named))
                .contains("Created topic " + topic);
        run(TOPICS, "--alter --partitions 3" + named);
        assertThat(run(
                        CONFIGS,
                        "--alter --add-config cleanup.policy=[compact,delete] --delete-config retention.ms" + named))
                .contains("Completed updating config");

        assertThat(run(TOPICS, "--describe" + named))
                .contains("PartitionCount: 3", "cleanup.policy=compact,delete", "Partition: 2")
                .doesNotContain("retention.ms");
        assertThat(run(CONFIGS, "--describe" + named)).contains("cleanup.policy=compact,delete sensitive=false");
        assertThat(run(CONFIGS, "--describe --entity-type brokers --all")).contains("num.partitions=1");
        assertThat(run(TOPICS, "--list").lines()).contains(topic);

        run(TOPICS, "--delete" + named);
        assertThat(run(TOPICS, "--list").lines()).doesNotContain(topic);
    }

    @Test
    void aGroupConsumesIsDescribedAndStartsAgainAfterAReset() throws Exception {
        createTopic();
        String group = KafkaFixture.unique("tools");
        String consume =
                "--topic %s --group %s --from-beginning --formatter-property print.key=true".formatted(topic, group);
        run(
                KafkaJars.requireFetched(),
                PRODUCER,
                "k\tone\nk\ttwo\nk\tthree\n",
                "--reader-property parse.key=true --compression-codec zstd --topic " + topic);

        assertThat(run(OFFSETS, "--time latest --topic " + topic)).containsPattern(topic + ":[01]:3");
        assertThat(run(CONSUMER, consume + " --max-messages 2").lines()).containsSequence("k\tone", "k\ttwo");
        assertThat(run(GROUPS, "--list").lines()).contains(group);
        assertThat(run(GROUPS, "--describe --group " + group)).containsPattern(topic + " +[01] +2 +3 +1 ");

        assertThat(run(GROUPS, "--reset-offsets --to-earliest --execute --all-topics --group " + group))
                .containsPattern(topic + " +[01] +0");
        assertThat(run(CONSUMER, consume + " --max-messages 3 --command-property group.protocol=consumer")
                        .lines())
                .containsSequence("k\tone", "k\ttwo", "k\tthree");
        assertThat(run(GROUPS, "--describe --state --group " + group)).contains("Empty");
        assertThat(run(GROUPS, "--delete --group " + group)).contains("was successful");
    }

    @Test
    void anOpenTransactionIsFoundAndTerminated() throws Exception {
        createTopic();
        String id = KafkaFixture.unique("tools");
        try (KafkaProducer<String, String> producer = kafka.clients()
                .with("transactional.id", id)
                .with("transaction.timeout.ms", 900_000)
                .producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 1, "k", "v")).get();

            assertThat(run(TRANSACTIONS, "list --transactional-id-pattern tools-.*"))
                    .containsPattern(id + "\\s.*Ongoing");
            assertThat(run(TRANSACTIONS, "describe --transactional-id " + id)).contains(topic + "-1");
            assertThat(run(TRANSACTIONS, "describe-producers --partition 1 --topic " + topic)
                            .strip())
                    .endsWith("\t0");
            assertThat(run(TRANSACTIONS, "find-hanging --max-transaction-timeout 0 --topic " + topic))
                    .doesNotContain(topic);

            run(TRANSACTIONS, "forceTerminateTransaction --transactionalId " + id);

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
    }

    @Test
    void anAbortInOnePartitionEndsTheWholeTransaction() throws Exception {
        createTopic();
        String id = KafkaFixture.unique("tools");
        try (KafkaProducer<String, String> producer = kafka.clients()
                .with("transactional.id", id)
                .with("transaction.timeout.ms", 900_000)
                .producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 0, "k", "lost")).get();
            producer.send(new ProducerRecord<>(topic, 1, "k", "lost")).get();

            run(TRANSACTIONS, "abort --partition 1 --start-offset 0 --topic " + topic);

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
        try (KafkaProducer<String, String> plain = kafka.clients().producer()) {
            plain.send(new ProducerRecord<>(topic, 0, "k", "kept")).get();
        }
        assertThat(TransactionsIT.values(kafka.clients(), topic, "read_committed"))
                .containsExactly("kept");
    }

    @Test
    void theToolsOfAbsentFeaturesListNothingOrGiveTheReason() {
        assertThat(run("ClientMetricsCommand", "--list")).doesNotContain("Unsupported");
        assertThat(run(CONFIGS, "--describe --entity-type groups")).doesNotContain("sensitive");
        assertThat(refusal("MetadataQuorumCommand", "describe --status")).contains("ClusterAuthorizationException");
    }

    private String refusal(String tool, String arguments) {
        Program.Result result = start(KafkaJars.requireFetched(), tool, "", arguments);
        assertThat(result.status()).as(result.output()).isNotZero();
        return result.output();
    }

    @Test
    void theOtherToolsDescribeTheCluster() throws Exception {
        createTopic();

        assertThat(run("reassign.ReassignPartitionsCommand", "--list")).contains("No partition reassignments");
        assertThat(run("LogDirsCommand", "--describe --topic-list " + topic)).contains(topic + "-1");
        assertThat(run(CONFIGS, "--describe --entity-type clients")).doesNotContain("Quota configs");
        assertThat(run("GroupsCommand", "--list")).contains("GROUP");
    }

    private void createTopic() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
        }
    }

    private String run(String tool, String arguments) {
        return run(KafkaJars.requireFetched(), tool, "", arguments);
    }

    /** Returns the output of a tool that has succeeded. Some tools report a failure only in their output. */
    private String run(KafkaJars jars, String tool, String input, String arguments) {
        Program.Result result = start(jars, tool, input, arguments);
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output()).doesNotContain("Exception", "Error");
        return result.output();
    }

    private Program.Result start(KafkaJars jars, String tool, String input, String arguments) {
        return jars.run(
                "org.apache.kafka.tools." + tool,
                input,
                Stream.concat(
                                Stream.of("--bootstrap-server", kafka.clients().bootstrap()),
                                Stream.of(arguments.split(" ", -1)))
                        .toArray(String[]::new));
    }
}
