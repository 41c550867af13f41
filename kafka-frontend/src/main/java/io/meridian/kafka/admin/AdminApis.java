// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaNode;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The requests with which clients administer topics. */
public final class AdminApis {
    private AdminApis() {}

    /** Builds the APIs. {@code replicas} tells which partitions a request's broker is a replica of. */
    public static List<KafkaApi> of(
            KafkaNode node,
            Function<KafkaCall, BiPredicate<Topic, Integer>> replicas,
            Function<KafkaCall, List<Integer>> brokerIds) {
        TopicRequests topics = new TopicRequests(node);
        ConfigRequests configs = new ConfigRequests(node);
        return List.of(
                KafkaApi.of(ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequestData.class, topics::createTopics)
                        .withNote(
                                "Replication factors and assignments have no effect. The names of Kafka's internal topics"
                                        + " are reserved, and names that differ only in `.` and `_` do not collide."),
                KafkaApi.of(ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequestData.class, topics::deleteTopics),
                KafkaApi.of(
                        ApiKeys.CREATE_PARTITIONS, 0, 3, CreatePartitionsRequestData.class, topics::createPartitions),
                KafkaApi.of(ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequestData.class, topics::deleteRecords),
                KafkaApi.of(
                                ApiKeys.DESCRIBE_LOG_DIRS,
                                1,
                                4,
                                DescribeLogDirsRequestData.class,
                                (call, request) -> topics.describeLogDirs(call, request, replicas.apply(call)))
                        .withNote("Reports one directory, whose size is the database's disk quota."),
                KafkaApi.of(ApiKeys.DESCRIBE_CONFIGS, 1, 4, DescribeConfigsRequestData.class, configs::describe)
                        .withNote(
                                "Covers topics and brokers, without documentation. The configs of brokers are read-only."),
                KafkaApi.of(
                                ApiKeys.LIST_CONFIG_RESOURCES,
                                0,
                                1,
                                ListConfigResourcesRequestData.class,
                                (call, request) -> configs.list(call, request, brokerIds.apply(call)))
                        .withNote("Groups, loggers and client metrics have no configs."),
                KafkaApi.of(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequestData.class, configs::alter),
                KafkaApi.of(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        1,
                        IncrementalAlterConfigsRequestData.class,
                        configs::alterIncrementally));
    }
}
