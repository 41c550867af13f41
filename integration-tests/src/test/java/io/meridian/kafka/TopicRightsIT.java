// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.SaslUser.SHA_256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What ACL rules allow Kafka clients. */
@Tag("long")
class TopicRightsIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private Tenant tenant;
    private Client redis;

    @BeforeEach
    void createTopics() {
        tenant = kafka.newTenant();
        redis = new Tenants(kafka.cluster()).client(KafkaFixture.NODE, tenant);
        assertThat(List.of("shop.orders", "secrets")).allMatch(probe(SaslUser.of(tenant))::produces);
    }

    @AfterEach
    void disconnect() {
        redis.close();
    }

    private RightsProbe probe(SaslUser user) {
        return new RightsProbe(user.on(kafka.clients(), SHA_256));
    }

    private SaslUser userWith(String rules) {
        assertThat(redis.run("ACL SETUSER app reset on >secret " + rules)).isEqualTo("OK");
        return new SaslUser(tenant.name() + "/app", "secret");
    }

    @Test
    void aUserThatMayOnlyReadConsumesAndCommits() {
        assertThat(probe(userWith("%R~* +@read")).consumes("secrets", "billing"))
                .isTrue();
    }

    @Test
    void theTokenThatMayBePublicSeesTopicsButUsesNoGroupAndChangesNothing() throws Exception {
        RightsProbe reader = probe(new SaslUser(tenant.name(), tenant.readOnlyToken()));
        assertThat(reader.topics()).contains("secrets");
        assertThat(reader.consumes("secrets", "readers")).isFalse();
        assertThat(reader.produces("secrets")).isFalse();
        assertThat(reader.transacts("id", "secrets")).isFalse();
        assertThat(reader.creates("new")).isFalse();
        assertThat(reader.deletes("secrets")).isFalse();
        assertThat(reader.deletesGroup("readers")).isFalse();
        assertThat(new RightsProbe(new SaslUser(tenant.name(), tenant.queueReaderToken())
                                .on(kafka.clients(), SaslUser.PLAIN))
                        .topics())
                .isEmpty();
    }

    @Test
    void aProducerIdIsStoredOnlyForAUserThatMayProduce() {
        assertThat(storesProducerId(new SaslUser(tenant.name(), tenant.readOnlyToken())))
                .isFalse();
        assertThat(storesProducerId(userWith("%R~* +@read"))).isFalse();
        assertThat(storesProducerId(userWith("%W~topic:shop.* +xadd (~other +get)")))
                .isTrue();
    }

    /** Each stored id changes the database's size. Other work of the node may change it too, but not every time. */
    private boolean storesProducerId(SaslUser user) {
        return Stream.of(1, 2, 3).allMatch(_ -> growsWithProducerId(user));
    }

    private boolean growsWithProducerId(SaslUser user) {
        String before = usedMemory();
        try (RawKafka raw = user.connect(kafka.clients())) {
            var request = new InitProducerIdRequestData().setTransactionalId(null);
            assertThat(raw.call(request, 4, InitProducerIdResponseData.class).producerId())
                    .isNotNegative();
        }
        return !usedMemory().equals(before);
    }

    private String usedMemory() {
        return String.valueOf(redis.run("INFO memory"))
                .lines()
                .filter(line -> line.startsWith("used_memory:"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anAbortNeedsTheTopicAndTheTransactionalId() throws Exception {
        TopicPartition partition = new TopicPartition("secrets", 0);
        KafkaClients owner = SaslUser.of(tenant).on(kafka.clients(), SHA_256);
        try (var producer = owner.with("transactional.id", "billing").producer();
                Admin admin = owner.admin()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("secrets", 0, "k", "v")).get();
            var open = admin.describeTransactions(List.of("billing"))
                    .description("billing")
                    .get();
            var abort = new AbortTransactionSpec(partition, open.producerId(), (short) open.producerEpoch(), 0);

            assertThatThrownBy(() -> abortAs("~topic:* +@all", abort))
                    .hasCauseInstanceOf(TransactionalIdAuthorizationException.class);
            assertThatThrownBy(() -> abortAs("%W~topic:* ~transaction:* +@all", abort))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);

            producer.commitTransaction();
        }
    }

    private void abortAs(String rules, AbortTransactionSpec abort) throws Exception {
        try (Admin admin = userWith(rules).on(kafka.clients(), SHA_256).admin()) {
            admin.abortTransaction(abort).all().get();
        }
    }

    @Test
    void aProducerIsLimitedToItsPrefixAndItsTransactionalIds() throws Exception {
        RightsProbe producer = probe(userWith("%W~topic:shop.* %W~transaction:shop-* %R~group:* +@all"));
        assertThat(producer.produces("shop.orders")).isTrue();
        assertThat(producer.produces("shop.created-on-demand")).isTrue();
        assertThat(producer.produces("secrets")).isFalse();
        assertThat(producer.transacts("shop-1", "shop.orders")).isTrue();
        assertThat(producer.transacts("other", "shop.orders")).isFalse();
        assertThat(producer.consumes("shop.orders", "any")).isFalse();
        assertThat(producer.deletes("shop.orders")).isFalse();
        assertThat(producer.topics()).containsExactlyInAnyOrder("shop.orders", "shop.created-on-demand");
    }

    @Test
    void aConsumerIsLimitedToItsTopicAndItsGroups() {
        RightsProbe consumer = probe(userWith("~topic:shop.orders ~group:billing-* +xrange"));
        assertThat(consumer.consumes("shop.orders", "billing-1")).isTrue();
        assertThat(consumer.consumes("shop.orders", "other")).isFalse();
        assertThat(consumer.consumes("secrets", "billing-2")).isFalse();
        assertThat(consumer.produces("shop.orders")).isFalse();
    }

    @Test
    void anAdministratorIsLimitedToItsPrefix() {
        RightsProbe admin = probe(userWith("~topic:shop.* +xrange +xadd +del"));
        assertThat(admin.creates("shop.new")).isTrue();
        assertThat(admin.deletes("shop.new")).isTrue();
        assertThat(admin.creates("new")).isFalse();
        assertThat(admin.deletes("secrets")).isFalse();
    }

    static FetchRequestData waitingFetch(String topic, long offset) {
        return new FetchRequestData()
                .setMaxWaitMs(30_000)
                .setMinBytes(1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20)))));
    }

    /** Whether a raw client's first request after its login has run an operation on topics. */
    static boolean hasStartedFetch(Client redis) {
        return redis.run("CLIENT LIST")
                .lines()
                .anyMatch(line -> line.contains("lib-name=kafka")
                        && line.contains(" name= ")
                        && line.contains("cmd=meridian|topic-"));
    }

    @Test
    void aWaitingFetchGetsNoRecordAfterItsRightIsGone() {
        try (RawKafka raw = userWith("~topic:* +xrange").connect(kafka.clients())) {
            RequestHeader waiting = raw.send(waitingFetch("secrets", 1), 11);
            Await.until("the fetch has started", () -> hasStartedFetch(redis));
            assertThat(redis.run("ACL SETUSER app resetkeys")).isEqualTo("OK");
            assertThat(probe(SaslUser.of(tenant)).produces("secrets")).isTrue();

            FetchResponseData.PartitionData partition = raw.receive(waiting, FetchResponseData.class)
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
            assertThat(partition.errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(FetchResponse.recordsSize(partition)).isZero();
        }
    }

    @Test
    void transactionsAndProducersAreShownOnlyToThoseWhoMayUseThem() throws Exception {
        assertThat(probe(SaslUser.of(tenant)).transacts("shop-1", "secrets")).isTrue();
        assertThat(probe(SaslUser.of(tenant)).transacts("other", "secrets")).isTrue();

        try (Admin admin = userWith("~topic:shop.* ~transaction:shop-* +@all")
                .on(kafka.clients(), SHA_256)
                .admin()) {
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("shop-1");
            assertThatThrownBy(admin.describeTransactions(List.of("other")).all()::get)
                    .hasCauseInstanceOf(TransactionalIdAuthorizationException.class);
            assertThatThrownBy(admin.describeProducers(List.of(new TopicPartition("secrets", 0)))
                            .all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }
}
