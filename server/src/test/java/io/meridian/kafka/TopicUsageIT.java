// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RawPartition.batchAt;
import static io.meridian.kafka.RawPartition.batchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.server.testing.Await;
import io.meridian.server.testing.Client;
import io.meridian.server.testing.ManagementClient;
import io.meridian.server.testing.Tenants;
import io.meridian.server.testing.Tenants.Tenant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the clients of topics are billed for, and the disk quota of a managed database. */
@Tag("long")
class TopicUsageIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private Tenant tenant;
    private RawKafka raw;
    private RawPartition partition;
    private ManagementClient operator;

    @BeforeEach
    void connect() {
        tenant = kafka.newTenant();
        raw = SaslUser.of(tenant).connect(kafka.clients());
        partition = RawPartition.create(raw, Map.of("retention.ms", "-1"));
        operator = ManagementClient.of(kafka.cluster(), KafkaFixture.NODE, "root");
    }

    @AfterEach
    void disconnect() {
        raw.close();
    }

    @Test
    void aKafkaRequestCountsOnceAndAnEmptyFetchNotAtAll() {
        assertCounts(1, 3, 0, () -> partition.produce(batchAt(1, 2, 3)));
        assertCounts(1, 0, 2, () -> partition.fetch(1));
        assertCounts(0, 0, 0, () -> partition.fetch(3));
        assertCounts(1, 0, 0, () -> partition.listOffset(2));
        Await.until("disk is billed", () -> usage().path("disk_byte_hours").asDouble() > 0);
    }

    @Test
    void aRestRequestCountsOnceAndAnEmptyPollNotAtAll() {
        KafkaRest rest = rest().fromEarliest();
        assertCounts(0, 0, 0, () -> rest.consume("group/one", partition.topic(), 100));
        assertCounts(1, 2, 0, () -> rest.produce(partition.topic(), 0, "a", "b"));
        assertCounts(1, 0, 2, () -> rest.consumeAtLeast(2, "group/one", partition.topic()));
        assertCounts(1, 0, 0, () -> rest.committed("group/one", partition.topic(), 0));
    }

    @Test
    void aRedisCommandOnATopicCountsOnce() {
        try (Client redis = new Tenants(kafka.cluster()).client(KafkaFixture.NODE, tenant)) {
            assertCounts(
                    3,
                    3,
                    0,
                    () -> Stream.of("a", "b", "c")
                            .forEach(value ->
                                    redis.run("TOPIC.ADD " + partition.topic() + " " + value + " PARTITION 0")));
            assertCounts(1, 0, 2, () -> redis.run("XREVRANGE topic:" + partition.topic() + ":0 + - COUNT 2"));
        }
    }

    @Test
    void recordsAreBandwidthOnEveryPort() {
        int size = 50_000;
        String fetch = "{'topic':'" + partition.topic() + "','partition':0,'offset':0}";
        try (Client redis = new Tenants(kafka.cluster()).client(KafkaFixture.NODE, tenant)) {
            for (Runnable transfer : List.<Runnable>of(
                    () -> partition.produce(batchOf(size)),
                    () -> partition.fetch(0),
                    () -> rest().post("/fetch", fetch).ok(),
                    () -> redis.run("XRANGE topic:" + partition.topic() + ":0 - +"),
                    () -> rest().produce(partition.topic(), 1, "x".repeat(size)))) {
                long before = usage().path("bandwidth_bytes").asLong();
                transfer.run();
                Await.until(
                        "the bytes are counted",
                        () -> usage().path("bandwidth_bytes").asLong() >= before + size);
            }
        }
    }

    @Test
    void aDatabasesOwnDiskQuotaReplacesTheNodes() {
        var _ = operator.send("PATCH", "/v2/redis/database/" + tenant.uuid(), "{'limits':{'topic_disk_bytes':4096}}")
                .ok();

        Await.until(
                "the quota applies",
                () -> partition.produce(batchOf(5_000)).errorCode() == Errors.POLICY_VIOLATION.code());
    }

    private KafkaRest rest() {
        return KafkaRest.of(kafka.cluster(), KafkaFixture.NODE).as(tenant.name(), tenant.token());
    }

    private void assertCounts(long requests, long produced, long consumed, Runnable action) {
        JsonNode before = usage();
        action.run();
        JsonNode after = usage();
        assertThat(Stream.of("requests", "produced_records", "consumed_records")
                        .map(field ->
                                after.get(field).asLong() - before.get(field).asLong()))
                .containsExactly(requests, produced, consumed);
    }

    private JsonNode usage() {
        return operator.get("/v2/redis/usage/" + tenant.uuid()).ok().path("usage");
    }
}
