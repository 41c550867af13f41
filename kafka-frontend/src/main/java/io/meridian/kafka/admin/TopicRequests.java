// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.admin.AdminOperations.Overview;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicIds;
import io.meridian.kafka.api.TopicSession;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/** Answers the requests that create, grow, truncate, measure and delete topics. */
record TopicRequests(KafkaNode node) {
    /** What a client sends for "the broker's default". */
    private static final int DEFAULT = -1;

    /** The one log directory that is reported. The real paths are none of a tenant's business. */
    private static final String LOG_DIRECTORY = "/topics";

    CreateTopicsResponseData createTopics(KafkaCall call, CreateTopicsRequestData request) {
        TopicAdmin admin = TopicAdmin.of(node, call);
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        var outcomes = PerItemResults.run(
                call,
                request.topics(),
                CreatableTopic::name,
                wanted -> admin.create(
                        wanted.name(),
                        partitionsOf(call, wanted),
                        wanted.configs().stream()
                                .map(config ->
                                        new TopicConfigDefinitions.Change(config.name(), OpType.SET, config.value()))
                                .toList(),
                        request.validateOnly()));
        for (var outcome : outcomes) {
            CreatableTopic wanted = outcome.item();
            CreatableTopicResult result = new CreatableTopicResult()
                    .setName(wanted.name())
                    .setErrorCode(outcome.code())
                    .setErrorMessage(outcome.message());
            outcome.result()
                    .ifPresent(created -> result.setTopicId(created.topic()
                                    .map(topic -> TopicIds.uuidOf(topic.id()))
                                    .orElse(Uuid.ZERO_UUID))
                            .setNumPartitions(partitionsOf(call, wanted))
                            .setReplicationFactor((short) Math.max(1, wanted.replicationFactor()))
                            .setConfigs(configsOf(created.settings())));
            response.topics().add(result);
        }
        return response;
    }

    /** The database's group decides where records are, so replicas and their number are only checked for their form. */
    private static int partitionsOf(KafkaCall call, CreatableTopic wanted) {
        int assigned = wanted.assignments().size();
        if (assigned == 0) {
            if (wanted.replicationFactor() < 1 && wanted.replicationFactor() != DEFAULT) {
                throw new InvalidReplicationFactorException("the replication factor must be positive, or -1");
            }
            return wanted.numPartitions() == DEFAULT
                    ? call.session().policy().defaultPartitions()
                    : wanted.numPartitions();
        }
        if (wanted.numPartitions() != DEFAULT || wanted.replicationFactor() != DEFAULT) {
            throw new InvalidRequestException(
                    "with an assignment, the partitions and the replication factor must be -1");
        }
        if (IntStream.range(0, assigned)
                .anyMatch(partition -> wanted.assignments().find(partition) == null)) {
            throw new InvalidReplicaAssignmentException("the partitions must be numbered consecutively from 0");
        }
        return assigned;
    }

    private static List<CreatableTopicConfigs> configsOf(ConfigOverrides settings) {
        // A view, because a request may create thousands of topics, each with dozens of configs.
        List<DescribeConfigsResourceResult> entries = ConfigEntries.ofTopic(settings, false);
        return new AbstractList<>() {
            @Override
            public CreatableTopicConfigs get(int index) {
                DescribeConfigsResourceResult entry = entries.get(index);
                return new CreatableTopicConfigs()
                        .setName(entry.name())
                        .setValue(entry.value())
                        .setConfigSource(entry.configSource());
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }

    CreatePartitionsResponseData createPartitions(KafkaCall call, CreatePartitionsRequestData request) {
        TopicAdmin admin = TopicAdmin.of(node, call);
        var outcomes = PerItemResults.run(
                call,
                request.topics(),
                CreatePartitionsTopic::name,
                wanted -> admin.grow(requirePossible(wanted.name()), wanted.count(), request.validateOnly()));
        return new CreatePartitionsResponseData()
                .setResults(outcomes.stream()
                        .map(outcome -> new CreatePartitionsTopicResult()
                                .setName(outcome.item().name())
                                .setErrorCode(outcome.code())
                                .setErrorMessage(outcome.message()))
                        .toList());
    }

    DeleteTopicsResponseData deleteTopics(KafkaCall call, DeleteTopicsRequestData request) {
        TopicAdmin admin = TopicAdmin.of(node, call);
        List<DeleteTopicState> wanted = Stream.concat(
                        request.topicNames().stream().map(name -> new DeleteTopicState().setName(name)),
                        request.topics().stream())
                .toList();
        Map<Topic.Id, String> names = namesOf(call.session(), wanted);
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        for (var outcome : PerItemResults.run(call, wanted, each -> each, each -> delete(admin, each, names))) {
            DeletableTopicResult result = new DeletableTopicResult()
                    .setName(outcome.item().name())
                    .setTopicId(outcome.item().topicId())
                    .setErrorCode(outcome.code())
                    .setErrorMessage(outcome.message());
            outcome.result().ifPresent(topic -> result.setName(topic.name()).setTopicId(TopicIds.uuidOf(topic.id())));
            response.responses().add(result);
        }
        return response;
    }

    /** Rights go by name, so the topics that are given by id are looked up first. */
    private static Map<Topic.Id, String> namesOf(TopicSession session, List<DeleteTopicState> wanted) {
        PerItemResults.requireFew(wanted.size());
        List<Topic.Ref> refs = wanted.stream()
                .filter(each -> each.name() == null)
                .map(each -> Topic.Ref.of(TopicIds.idOf(each.topicId())))
                .distinct()
                .toList();
        return refs.isEmpty()
                ? Map.of()
                : session.readLinearizable(new ReadTopics(Optional.of(refs))).topics().stream()
                        .collect(Collectors.toMap(Topic::id, Topic::name));
    }

    private static CompletableFuture<Topic> delete(
            TopicAdmin admin, DeleteTopicState wanted, Map<Topic.Id, String> names) {
        Topic.Id id = TopicIds.idOf(wanted.topicId());
        if (id.equals(Topic.Id.NONE) == (wanted.name() == null)) {
            throw new InvalidRequestException("a topic is given either by its name or by its id");
        }
        String name = wanted.name() != null ? wanted.name() : names.get(id);
        if (name == null) {
            throw Topic.Ref.of(id).unknown();
        }
        return admin.delete(requirePossible(name), id);
    }

    /** When Kafka grows or deletes a topic, it reports an invalid name as an unknown topic. */
    private static String requirePossible(String name) {
        if (!Topic.isValidName(name)) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
        return name;
    }

    private record Truncation(String topic, int partition, long offset) {}

    DeleteRecordsResponseData deleteRecords(KafkaCall call, DeleteRecordsRequestData request) {
        TopicAdmin admin = TopicAdmin.of(node, call);
        List<Truncation> wanted = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(each -> new Truncation(topic.name(), each.partitionIndex(), each.offset())))
                .toList();
        var outcomes = PerItemResults.run(
                call,
                wanted,
                each -> List.of(each.topic, each.partition),
                each -> admin.deleteRecords(each.topic, each.partition, each.offset));
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        for (var outcome : outcomes) {
            String topic = outcome.item().topic;
            if (response.topics().find(topic) == null) {
                response.topics().add(new DeleteRecordsTopicResult().setName(topic));
            }
            response.topics()
                    .find(topic)
                    .partitions()
                    .add(new DeleteRecordsPartitionResult()
                            .setPartitionIndex(outcome.item().partition)
                            .setLowWatermark(outcome.result().orElse(-1L))
                            .setErrorCode(outcome.code()));
        }
        return response;
    }

    /** Every broker reports all partitions. The directory's size is the database's disk quota, if it has one. */
    DescribeLogDirsResponseData describeLogDirs(
            KafkaCall call, DescribeLogDirsRequestData request, BiPredicate<Topic, Integer> isReplica) {
        var wanted = request.topics();
        DescribeLogDirsResult directory = new DescribeLogDirsResult().setLogDir(LOG_DIRECTORY);
        long usedBytes = 0;
        for (Overview overview : TopicAdmin.of(node, call).overviews(ReadTopics.ALL)) {
            List<Partition> partitions = overview.partitions();
            usedBytes += partitions.stream().mapToLong(Partition::bytes).sum();
            DescribableLogDirTopic named =
                    wanted == null ? null : wanted.find(overview.topic().name());
            if (wanted == null || named != null) {
                IntStream indexes = named == null
                        ? IntStream.range(0, partitions.size())
                        : named.partitions().stream()
                                .mapToInt(Integer::intValue)
                                .filter(index -> index >= 0 && index < partitions.size())
                                .distinct();
                directory
                        .topics()
                        .add(new DescribeLogDirsTopic()
                                .setName(overview.topic().name())
                                .setPartitions(indexes.filter(index -> isReplica.test(overview.topic(), index))
                                        .mapToObj(index -> new DescribeLogDirsPartition()
                                                .setPartitionIndex(index)
                                                .setPartitionSize(
                                                        partitions.get(index).bytes()))
                                        .toList()));
            }
        }
        directory.topics().removeIf(topic -> topic.partitions().isEmpty());
        long quotaBytes = call.session().policy().limits().diskBytes();
        if (quotaBytes > 0) {
            directory.setTotalBytes(quotaBytes).setUsableBytes(Math.max(0, quotaBytes - usedBytes));
        }
        return new DescribeLogDirsResponseData().setResults(List.of(directory));
    }
}
