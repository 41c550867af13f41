// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.NODE;
import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Responses to {@code /consume} that the node has sent, and that do not reach the client. */
class RestLostResponsesIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = unique("lost");
    private final String instance = topic + "/i";

    private KafkaRest rest() {
        return KafkaRest.of(kafka.cluster(), NODE).fromEarliest();
    }

    private void loseResponse(DroppingProxy proxy, KafkaRest client) throws Exception {
        proxy.post(client, "/consume/" + instance, "{'topic':'%s','timeout':30000}".formatted(topic));
    }

    private KafkaRest.Answer commit(long offset) {
        return rest().post("/commit/" + instance, "{'topic':'%s','partition':0,'offset':%d}".formatted(topic, offset));
    }

    @BeforeEach
    void produce() {
        rest().produce(topic, 0, "a", "b");
    }

    @AfterEach
    void deleteInstance() {
        var _ = rest().post("/delete-consumer/" + instance, "");
    }

    @Test
    void onRequestRecordsAreReturnedUntilTheyAreCommitted() throws Exception {
        KafkaRest lossless = rest().repeatingUncommitted().with("Kafka-Auto-Commit-Interval", "0");
        loseResponse(DroppingProxy.SWALLOWS, lossless);
        var _ = rest().post("/commit/" + instance, "").ok();
        assertThat(lossless.consume(instance, topic, 0)).containsExactly("a", "b");
        assertThat(rest().committed(instance, topic, 0)).isZero();

        var _ = commit(1).ok();
        assertThat(lossless.consume(instance, topic, 0)).containsExactly("b");

        var _ = rest().post("/delete-consumer/" + instance, "").ok();
        assertThat(lossless.consumeAtLeast(1, instance, topic)).containsExactly("b");
        var _ = commit(2).ok();
        assertThat(lossless.consume(instance, topic, 0)).isEmpty();
        rest().with("Kafka-Repeat-Uncommitted", "yes")
                .get("/consume/" + instance + "/" + topic)
                .assertError(400, "true or false");
    }

    @Test
    @Tag("long")
    void abortedRecordsNeedNoCommit() throws Exception {
        try (KafkaProducer<String, String> producer =
                kafka.clients().with("transactional.id", topic).producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            // More than one read returns.
            for (int i = 0; i < 4; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(900_000))).get();
            }
            producer.abortTransaction();
        }
        rest().produce(topic, 0, "c");
        var _ = commit(2).ok();

        assertThat(rest().repeatingUncommitted().consumeAtLeast(1, instance, topic))
                .containsExactly("c");
        assertThat(rest().repeatingUncommitted().consume(instance, topic, 0)).containsExactly("c");
    }

    @Test
    @Tag("long")
    void afterAResetTheRecordsAreReturnedAgain() throws Exception {
        loseResponse(DroppingProxy.RESETS, rest());

        assertThat(rest().consumeAtLeast(2, instance, topic)).containsExactly("a", "b");
    }

    @Test
    @Tag("long")
    void aProxyThatResetsEveryConnectionDoesNotStallTheInstance() throws Exception {
        loseResponse(DroppingProxy.RESETS, rest());
        loseResponse(DroppingProxy.RESETS, rest());
        rest().produce(topic, 0, "c");

        assertThat(rest().consumeAtLeast(1, instance, topic)).containsExactly("c");
    }

    @Test
    @Tag("long")
    void aCommitDoesNotPassRecordsThatWereLostInAReset() throws Exception {
        loseResponse(DroppingProxy.RESETS, rest().withoutAutoCommit());
        Await.until("the leader knows of the reset", () -> {
            var _ = rest().post("/commit/" + instance, "").ok();
            return rest().committed(instance, topic, 0) == 0;
        });
        rest().produce(topic, 0, "c");

        commit(3).assertError(409, "consume them first");
        assertThat(rest().committed(instance, topic, 0)).isZero();

        assertThat(rest().consumeAtLeast(3, instance, topic)).containsExactly("a", "b", "c");
        var _ = commit(3).ok();
    }
}
