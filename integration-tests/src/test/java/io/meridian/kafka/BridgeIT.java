// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Redis clients write to topics and read them, together with Kafka's Java clients. */
class BridgeIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("bridge");
    private final String stream = "topic:" + topic + ":0";

    private Client redis() {
        return kafka.cluster().client(KafkaFixture.NODE);
    }

    private void createTopic(int partitions) throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    private List<ConsumerRecord<String, String>> consume(int partitions, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                kafka.clients().with("fetch.max.wait.ms", 10).consumer()) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(i -> new TopicPartition(topic, i))
                    .toList());
            Await.until(() -> count + " records arrive, not " + records, () -> {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }

    /** The IDs of the entries in a reply. */
    private static List<String> idsOf(String reply) {
        return Pattern.compile("\\[(\\d+-1), \\[")
                .matcher(reply)
                .results()
                .map(id -> id.group(1))
                .toList();
    }

    private static CompletableFuture<String> block(Client blocked, Client observer, String command) {
        String id = blocked.run("CLIENT ID");
        CompletableFuture<String> reply =
                CompletableFuture.supplyAsync(() -> blocked.run(command), Thread::startVirtualThread);
        Await.until(
                "the client is blocked",
                () -> observer.run("CLIENT LIST ID " + id).contains("flags=b"));
        return reply;
    }

    @Test
    @Tag("long")
    void addedRecordsAreInThePartitionsThatJavaChooses() throws Exception {
        createTopic(7);
        List<String> keys = IntStream.range(0, 24)
                .mapToObj(i -> "\\xc3\\xa9k".repeat(i / 3) + "z".repeat(i % 3))
                .toList();
        try (Client redis = redis()) {
            for (String key : keys) {
                String add = "TOPIC.ADD " + topic + " event KEY \"" + key + "\" TIMESTAMP 1700000000000 HEADER h v";
                assertThat(redis.pipeline(List.of("MULTI", "INCR " + topic, add, "EXEC"))
                                .getLast())
                        .doesNotContain("-");
            }
            assertThat(redis.pipeline(List.of(
                                    "MULTI", "INCR " + topic, "TOPIC.ADD " + topic + " lost PARTITION 7", "EXEC"))
                            .getLast())
                    .startsWith("-EXECABORT");
            assertThat(redis.number("INCRBY " + topic + " 0")).isEqualTo(keys.size());
        }

        assertThat(consume(7, keys.size())).hasSameSizeAs(keys).allSatisfy(record -> {
            byte[] key = record.key().getBytes(StandardCharsets.UTF_8);
            assertThat(record.partition()).isEqualTo(Utils.toPositive(Utils.murmur2(key)) % 7);
            assertThat(record.timestamp()).isEqualTo(1_700_000_000_000L);
            assertThat(record.headers().lastHeader("h").value()).asString().isEqualTo("v");
        });
    }

    @Test
    void aConsumerSeesTheChangesOfKeys() {
        try (Client redis = redis()) {
            assertThat(redis.run("TOPIC.FEED ADD " + topic + " " + topic + ":* WITHVALUES"))
                    .isEqualTo("OK");
            var _ = redis.pipeline(
                    List.of("HSET " + topic + ":1 name Ada", "SET unrelated 1", "PEXPIRE " + topic + ":1 200"));

            assertThat(consume(1, 3))
                    .extracting(record -> record.value() + " "
                            + new String(record.headers().lastHeader("events").value(), StandardCharsets.UTF_8))
                    .containsExactly("{\"name\":\"Ada\"} hset", "{\"name\":\"Ada\"} expire", "null expired");
            assertThat(redis.run("TOPIC.FEED DEL " + topic)).isEqualTo("1");
        }
    }

    @Test
    void aPartitionAnswersTheStreamCommands() {
        try (Client redis = redis()) {
            List<String> replies = redis.pipeline(List.of(
                    "TOPIC.ADD " + topic + " a KEY k TIMESTAMP 5 HEADER value 1",
                    "XLEN " + stream,
                    "TOPIC.ADD " + topic + " b TIMESTAMP 6",
                    "TOPIC.ADD " + topic + " '' KEY k TIMESTAMP 7 TOMBSTONE",
                    "XLEN " + stream));

            assertThat(replies).containsExactly("[0, 0]", "1", "[0, 1]", "[0, 2]", "3");
            assertThat(redis.run("XRANGE " + stream + " - +"))
                    .isEqualTo(
                            "[[0-1, [key, k, value, a, timestamp, 5, header:value, 1]], [1-1, [value, b, timestamp, 6]], [2-1, [key, k, timestamp, 7]]]");
            assertThat(idsOf(redis.run("XRANGE " + stream + " (0-1 2-0"))).containsExactly("1-1");
            assertThat(idsOf(redis.run("XRANGE " + stream + " 1 18446744073709551615 COUNT 1")))
                    .containsExactly("1-1");
            assertThat(idsOf(redis.run("XREVRANGE " + stream + " + - COUNT 2"))).containsExactly("2-1", "1-1");
            assertThat(idsOf(redis.run("XREVRANGE " + stream + " 1 -"))).containsExactly("1-1", "0-1");
            assertThat(idsOf(redis.run("XREAD COUNT 2 STREAMS " + stream + " topic:absent:0 0 0")))
                    .containsExactly("0-1", "1-1");
            assertThat(idsOf(redis.run("XREAD STREAMS " + stream + " 1-1"))).containsExactly("2-1");
            assertThat(idsOf(redis.run("XREAD STREAMS " + stream + " +"))).containsExactly("2-1");
            assertThat(redis.run("XREAD STREAMS " + stream + " $")).isEqualTo("(nil)");
            assertThat(redis.run("XREAD BLOCK 10 STREAMS " + stream + " $")).isEqualTo("(nil)");
            assertThat(redis.run("XLEN topic:" + topic + ":1")).isEqualTo("0");
            assertThat(redis.run("XREAD STREAMS " + stream + " plain 0 0"))
                    .startsWith("-ERR XREAD cannot read partitions");
            assertThat(redis.run("EVAL \"return redis.call('XLEN', KEYS[1])\" 1 " + stream))
                    .contains("in a script or a transaction");
            assertThat(redis.pipeline(List.of("MULTI", "XLEN " + stream, "EXEC"))
                            .getLast())
                    .contains("in a script or a transaction");
        }
    }

    @Test
    void aRealKeyOfThatNameKeepsWorking() {
        try (Client redis = redis();
                Client reader = redis()) {
            CompletableFuture<String> first = block(reader, redis, "XREAD BLOCK 0 STREAMS " + stream + " 0");
            assertThat(redis.run("XADD " + stream + " 5-5 own entry")).isEqualTo("5-5");
            assertThat(first.join()).contains("own, entry");

            var _ = redis.run("TOPIC.ADD " + topic + " record");

            assertThat(redis.run("XRANGE " + stream + " - +")).isEqualTo("[[5-5, [own, entry]]]");
            assertThat(redis.pipeline(List.of("MULTI", "XLEN " + stream, "EXEC"))
                            .getLast())
                    .isEqualTo("[1]");
            assertThat(redis.pipeline(List.of("DEL " + stream, "XRANGE " + stream + " - +"))
                            .getLast())
                    .contains("value, record");
            assertThat(redis.pipeline(List.of("SELECT 1", "XLEN " + stream)).getLast())
                    .isEqualTo("0");
        }
    }

    @Test
    @Tag("long")
    void aBlockedReaderWaitsForATopicThatDoesNotExistYet() {
        try (Client redis = redis();
                Client reader = redis()) {
            CompletableFuture<String> first = block(reader, redis, "XREAD BLOCK 0 STREAMS " + stream + " 0");

            var _ = redis.run("TOPIC.ADD " + topic + " first");

            assertThat(first.join()).contains("0-1", "value, first");
        }
    }

    @Test
    void aReaderNeedsTheRightToTheTopicToo() {
        try (Client redis = redis();
                Client user = redis()) {
            var _ = redis.run("TOPIC.ADD " + topic + " secret");
            assertThat(redis.run("ACL SETUSER " + topic + " on >password +@all ~topic:" + topic + ":*"))
                    .isEqualTo("OK");
            assertThat(user.run("AUTH " + topic + " password")).isEqualTo("OK");

            assertThat(user.run("XRANGE " + stream + " - +")).startsWith("-NOPERM");
            assertThat(user.run("TOPIC.ADD " + topic + " forged")).startsWith("-NOPERM");

            var _ = redis.run("ACL SETUSER " + topic + " %R~topic:" + topic);
            assertThat(user.run("XRANGE " + stream + " - +")).contains("secret");
            var _ = redis.run("ACL DELUSER " + topic);
        }
    }

    @Test
    @Tag("long")
    void onlyCommittedRecordsAreRead() throws Exception {
        createTopic(1);
        try (Client redis = redis();
                Client reader = redis();
                KafkaProducer<String, String> producer = kafka.clients()
                        .with("transactional.id", topic)
                        .with("compression.type", "gzip")
                        .producer()) {
            var _ = redis.run("TOPIC.ADD " + topic + " first");
            producer.initTransactions();
            producer.beginTransaction();
            IntStream.range(0, 10).forEach(_ -> {
                var _ = producer.send(new ProducerRecord<>(topic, "aborted"));
            });
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "committed")).get();

            assertThat(idsOf(redis.run("XRANGE " + stream + " - +"))).containsExactly("0-1");
            assertThat(idsOf(redis.run("XREVRANGE " + stream + " + - COUNT 1"))).containsExactly("0-1");
            CompletableFuture<String> next = block(reader, redis, "XREAD BLOCK 0 STREAMS " + stream + " 0-1");
            producer.commitTransaction();

            assertThat(next.join()).contains("12-1", "committed").doesNotContain("aborted");
        }
    }

    @Test
    @Tag("long")
    void aLongPartitionIsReadInParts() throws Exception {
        try (Client redis = redis();
                Admin admin = kafka.clients().admin()) {
            var _ = redis.pipeline(Collections.nCopies(100, "TOPIC.ADD " + topic + " " + "x".repeat(100_000)));
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();

            assertThat(redis.run("XLEN " + stream)).isEqualTo("97");
            assertThat(redis.run("XRANGE " + stream + " - +")).startsWith("-ERR the reply would take more than 8 MiB");
            assertThat(idsOf(redis.run("XRANGE " + stream + " - + COUNT 60")))
                    .hasSize(60)
                    .startsWith("3-1")
                    .endsWith("62-1");
            assertThat(idsOf(redis.run("XREAD STREAMS " + stream + " 0")))
                    .hasSize(42)
                    .startsWith("3-1");
        }
    }
}
