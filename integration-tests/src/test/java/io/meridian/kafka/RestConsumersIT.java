// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.NODE;
import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer instances of the REST API on one node, beside native clients. */
@Tag("long")
class RestConsumersIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    /** Also the name of the group. */
    private final String topic = unique("instances");

    private final String first = topic + "/first";
    private final String second = topic + "/second";

    private KafkaRest rest() {
        return KafkaRest.of(kafka.cluster(), NODE);
    }

    private void createTopic(int partitions) throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void deleteInstances() {
        Stream.of(first, second).forEach(instance -> rest().post("/delete-consumer/" + instance, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void anIdleInstanceSharesPartitionsWithANativeConsumer(String protocol) throws Exception {
        createTopic(2);
        rest().produce(topic, 0, "a");
        rest().produce(topic, 1, "b");
        try (GroupMembers members = new GroupMembers(topic, protocol)) {
            GroupMembers.Member member = members.join(kafka.clients(), topic);
            members.awaitEachHas(2);

            assertThat(rest().fromEarliest().consume(first, topic, 0)).isEmpty();
            members.awaitEachHas(1);
            int other = 1 - members.assignments().getFirst().iterator().next().partition();
            assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly(other == 0 ? "a" : "b");

            members.leave(member);
            assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly(other == 0 ? "b" : "a");

            var _ = members.join(kafka.clients(), topic);
            members.awaitEachHas(1);
            assertThat(rest().committed(
                                    first,
                                    topic,
                                    members.assignments()
                                            .getFirst()
                                            .iterator()
                                            .next()
                                            .partition()))
                    .isOne();
        }
    }

    @Test
    void anInstanceSharesPartitionsWithKafkajs() throws Exception {
        createTopic(2);
        Program.requireNode()
                .runChecks(
                        "js/upstash-kafka-group.mjs",
                        2,
                        Map.of(
                                "TOPIC",
                                topic,
                                "KAFKA_BOOTSTRAP",
                                kafka.clients().bootstrap(),
                                "REST_URL",
                                rest().url(),
                                "REST_PASSWORD",
                                LocalCluster.token(KafkaFixture.REGION)));
    }

    @Test
    void concurrentCallsOfTwoInstancesReturnEachRecordOnce() throws Exception {
        createTopic(4);
        Collection<String> read = new ConcurrentLinkedQueue<>();
        List<String> written =
                IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Void>> consumers = Stream.of(first, first, second, second)
                    .map(instance -> CompletableFuture.runAsync(
                            () -> Await.until("all records are read", () -> {
                                read.addAll(rest().fromEarliest().consume(instance, topic, 200));
                                return read.size() >= written.size();
                            }),
                            threads))
                    .toList();
            written.forEach(value -> rest().produce(topic, Integer.parseInt(value) % 4, value));
            consumers.forEach(CompletableFuture::join);
        }
        assertThat(read).containsExactlyInAnyOrderElementsOf(written);
        Await.until(
                "both have two partitions",
                () -> Stream.of("first", "second")
                        .allMatch(name ->
                                rest().partitionsOf(topic, name).orElseThrow().size() == 2));
    }

    @Test
    void aClientThatDisconnectsWhileItWaitsTakesNoRecords() throws Exception {
        createTopic(1);
        URI url = URI.create(rest().url());
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            String request = "GET /consume/%s/%s?timeout=60000 HTTP/1.1\r\nHost: test\r\nAuthorization: %s\r\n\r\n"
                    .formatted(first, topic, rest().headers().get("Authorization"));
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            Await.until(
                    "the instance has its partition",
                    () -> rest().partitionsOf(topic, "first").equals(Optional.of(List.of(0))));
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        rest().produce(topic, 0, "a");

        assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly("a");
    }

    @Test
    void aResponseThatIsNeverSentIsReturnedAgain() throws Exception {
        createTopic(1);
        // In JSON this takes 6 MB, which is more than the sockets buffer.
        String large = "\\u0001".repeat(1_000_000);
        rest().produce(topic, 0, large);
        URI url = URI.create(rest().url());
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(1024);
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
            String request =
                    "GET /consume/%s/%s?timeout=60000 HTTP/1.1\r\nHost: test\r\nKafka-Auto-Offset-Reset: earliest\r\nAuthorization: %s\r\n\r\n"
                            .formatted(first, topic, rest().headers().get("Authorization"));
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }

        assertThat(rest().consumeAtLeast(1, first, topic)).hasSize(1);
    }

    @Test
    void onlyCommittedRecordsAreReturned() throws Exception {
        createTopic(1);
        String fetch = "{'topic':'%s','partition':0,'offset':0,'timeout':0}".formatted(topic);
        try (KafkaProducer<String, String> producer = kafka.clients()
                .with("transactional.id", topic)
                .with("compression.type", "zstd")
                .producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "committed")).get();
            assertThat(rest().post("/fetch", fetch).each("value")).isEmpty();
            assertThat(rest().fromEarliest().consume(first, topic, 0)).isEmpty();
            producer.commitTransaction();
        }
        assertThat(rest().post("/fetch", fetch).each("value")).containsExactly("committed");
        assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly("committed");
    }

    @Test
    void aKeyHasThePartitionThatJavasProducerGivesIt() throws Exception {
        createTopic(7);
        try (KafkaProducer<String, String> producer = kafka.clients().producer()) {
            for (String key : List.of("a", "bb", "ccc", "dddd", "eeeee")) {
                assertThat(rest().get("/produce/" + topic + "/v?key=" + key)
                                .ok()
                                .get("partition")
                                .asInt())
                        .isEqualTo(producer.send(new ProducerRecord<>(topic, key, "v"))
                                .get()
                                .partition());
            }
        }
    }

    @Test
    void anInstanceContinuesAtTheStartAfterItsRecordsOrItsTopicWereDeleted() throws Exception {
        createTopic(1);
        assertThat(rest().consume(first, topic, 0)).isEmpty();
        rest().produce(topic, 0, "a", "b", "c");
        try (Admin admin = kafka.clients().admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly("c");
            assertThat(rest().fromEarliest().consumeAtLeast(1, topic + "-b/i", topic))
                    .containsExactly("c");

            admin.deleteTopics(List.of(topic)).all().get();
        }
        rest().produce(topic, 0, "d", "e", "f", "g");
        assertThat(rest().consumeAtLeast(4, topic + "-b/i", topic)).containsExactly("d", "e", "f", "g");
        var _ = rest().post("/delete-consumer/" + topic + "-b/i", "").ok();
    }

    @Test
    void withoutAResetPolicyAnInstanceWaitsForACommittedOffset() throws Exception {
        rest().produce(topic, 0, "a", "b");
        rest().with("Kafka-Auto-Offset-Reset", "none")
                .get("/consume/" + first + "/" + topic)
                .assertError(400, "no valid offset");

        String offset = "{'topic':'%s','partition':0,'offset':1}".formatted(topic);
        rest().post("/commit/" + second, offset).assertError(404, "its group has other members");
        var _ = rest().post("/commit/" + first, offset).ok();

        assertThat(rest().consumeAtLeast(1, first, topic)).containsExactly("b");
    }

    @Test
    void anIdleInstanceExpiresAndMayStillCommit() {
        rest().produce(topic, 0, "a", "b");
        KafkaRest brief = rest().fromEarliest().withoutAutoCommit().with("Kafka-Session-Timeout-Ms", "6000");
        assertThat(brief.consumeAtLeast(2, first, topic)).containsExactly("a", "b");

        Await.until(
                "the instance has expired",
                () -> rest().partitionsOf(topic, "first").isEmpty());
        assertThat(rest().committed(first, topic, 0)).isEqualTo(-1);
        var _ = rest().post("/commit/" + first, "{'topic':'%s','partition':0,'offset':1}".formatted(topic))
                .ok();

        assertThat(brief.consumeAtLeast(1, first, topic)).containsExactly("b");
    }
}
