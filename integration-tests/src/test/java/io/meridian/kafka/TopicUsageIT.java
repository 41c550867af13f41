// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RawPartition.batchAt;
import static io.meridian.kafka.RawPartition.batchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The usage, quotas and metrics of a managed database's topics. */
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
    void aGroupRequestCountsUnlessItIsAHeartbeatOrRepeatsACommit() {
        ConsumerGroupHeartbeatRequestData member = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("members")
                .setMemberId("one")
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of())
                .setSubscribedTopicNames(List.of(partition.topic()));
        Runnable heartbeat = () -> {
            var response = raw.call(member, 1, ConsumerGroupHeartbeatResponseData.class);
            assertThat(response.errorCode()).isZero();
            member.setMemberEpoch(response.memberEpoch());
        };

        assertCounts(1, 0, 0, heartbeat);
        assertCounts(0, 0, 0, heartbeat);
        assertCounts(1, 0, 0, () -> commit(5));
        assertCounts(0, 0, 0, () -> commit(5));
        assertCounts(1, 0, 0, () -> commit(6));
        assertCounts(1, 0, 0, () -> raw.call(new ListGroupsRequestData(), 5, ListGroupsResponseData.class));
    }

    @Test
    void theDailyQuotaRefusesCommits() {
        limit("'commands_per_day':1");
        AtomicLong offset = new AtomicLong();

        Await.until("the quota applies", () -> commit(offset.incrementAndGet()) == Errors.POLICY_VIOLATION);
    }

    /** Describing groups writes nothing, and reads too little to be charged for it. */
    @Test
    void theCoordinatorsWorkUsesUpTheTimeBudget() {
        limit("'time_per_minute_millis':600");
        TimeBudgets budgets =
                kafka.cluster().node(KafkaFixture.NODE).router().quotas().timeBudgets();
        DescribeGroupsRequestData describe = new DescribeGroupsRequestData()
                .setGroups(
                        IntStream.range(0, 10_000).mapToObj(i -> "group-" + i).toList());

        Await.until("the database is throttled", () -> {
            var _ = raw.call(describe, 5, DescribeGroupsResponseData.class);
            return budgets.throttled().stream().anyMatch(throttled -> throttled.database() == tenant.id());
        });
    }

    @Test
    void theTenantAndTheOperatorSeeRecordsDiskAndLag() {
        var _ = partition.produce(batchAt(1, 2, 3));
        var _ = partition.fetch(0);
        var _ = partition.at(7).fetch(0);
        assertThat(commit(1)).isEqualTo(Errors.NONE);
        limit("'topic_disk_bytes':1024");
        String database = "{database=\"" + tenant.name() + "\"";
        Await.until(
                "the quota is shown",
                () -> nodeMetrics().contains("meridian_database_topic_disk_max_bytes" + database + "} 1024.0"));

        assertThat(get(kafka.cluster().restUrl(KafkaFixture.NODE) + "/-/metrics", tenant.readOnlyToken()))
                .contains(
                        "meridian_tenant_topic_records_total" + database + ",event=\"produced\"} 3.0",
                        "meridian_tenant_topic_partitions" + database + "} 2.0",
                        "meridian_tenant_topic_disk_limit_bytes" + database + "} 1024.0",
                        "meridian_tenant_consumer_lag_records{consumer_group=\"simple\"," + database.substring(1)
                                + "} 2.0",
                        "meridian_tenant_complete" + database + "} 1.0");
        String page = nodeMetrics();
        assertThat(page)
                .contains(
                        "meridian_database_consumer_lag_records" + database + "} 2.0", "meridian_segments_stalled 0.0");
        for (String series : List.of(
                "kafka_connections",
                "kafka_responses_total{api=\"Fetch\",error=\"UNKNOWN_TOPIC_OR_PARTITION\"}",
                "kafka_request_duration_seconds_count{api=\"Produce\"}",
                "topics_consumed_records_total",
                "topics_produced_records_total{group=\"topics/0\"}",
                "topics_disk_bytes{group=\"topics/0\"}")) {
            assertThat(page).containsPattern("meridian_" + Pattern.quote(series) + " [1-9]");
        }
    }

    private String nodeMetrics() {
        return get(kafka.cluster().adminUrl(KafkaFixture.NODE) + "/metrics", "");
    }

    private static String get(String url, String token) {
        return new KafkaRest(url, token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token))
                .get("")
                .text();
    }

    private Errors commit(long offset) {
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic()
                .setName(partition.topic())
                .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
        OffsetCommitRequestData request =
                new OffsetCommitRequestData().setGroupId("simple").setTopics(List.of(topic));
        return Errors.forCode(raw.call(request, 9, OffsetCommitResponseData.class)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode());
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
        limit("'topic_disk_bytes':4096");

        Await.until(
                "the quota applies",
                () -> partition.produce(batchOf(5_000)).errorCode() == Errors.POLICY_VIOLATION.code());
    }

    private void limit(String field) {
        var _ = operator.send("PATCH", "/v2/redis/database/" + tenant.uuid(), "{'limits':{" + field + "}}")
                .ok();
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
