// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.group.ReadOffsets;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicRights;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Commits, reads and deletes the offsets of groups; see {@link GroupRequests}.
 *
 * <p>Limit (groups): Committed offset's metadata |
 * {org.apache.kafka.coordinator.group.GroupCoordinatorConfig.OFFSET_METADATA_MAX_SIZE_DEFAULT} characters, Kafka's
 * default | {@code OFFSET_METADATA_TOO_LARGE}
 */
public final class GroupOffsets {
    /** A request may name this many partitions, or as many as the database may have. */
    private static final int PARTITIONS_MAX = 10_000;

    private final ShardClient shard;

    GroupOffsets(ShardClient shard) {
        this.shard = shard;
    }

    public OffsetCommitResponseData commit(GroupCaller caller, OffsetCommitRequestData request) {
        caller.requireGroup(request.groupId());
        requireFewPartitions(
                caller,
                request.topics().stream().mapToInt(topic -> topic.partitions().size()));
        OffsetCommitRequestData allowed = request.duplicate().setRetentionTimeMs(-1);
        allowed.topics().removeIf(topic -> errorFor(caller, topic.name()) != Errors.NONE);
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        List<ReadOffsets.Position> positions = positionsOf(
                caller,
                request.groupId(),
                allowed.topics().stream()
                        .map(topic -> new ReadOffsets.Wanted(
                                topic.name(),
                                topic.partitions().stream()
                                        .map(OffsetCommitRequestPartition::partitionIndex)
                                        .toList()))
                        .toList());
        if (!positions.isEmpty()) {
            if (changesAnOffset(positions, allowed)) {
                caller.session().countRequest();
            }
            var _ = shard.call(caller, allowed, response);
        }
        for (OffsetCommitRequestTopic topic : request.topics()) {
            Errors error = commitErrorFor(caller, topic.name(), positions);
            if (error != Errors.NONE) {
                response.topics()
                        .add(new OffsetCommitResponseTopic()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> new OffsetCommitResponsePartition()
                                                .setPartitionIndex(partition.partitionIndex())
                                                .setErrorCode(error.code()))
                                        .toList()));
            }
        }
        return response;
    }

    /**
     * The group's positions in those of the partitions that exist. A commit without any must not reach the shard, which
     * would create the group. Only a linearizable read can say that there is none.
     */
    private static List<ReadOffsets.Position> positionsOf(
            GroupCaller caller, String group, List<ReadOffsets.Wanted> wanted) {
        if (wanted.isEmpty()) {
            return List.of();
        }
        ReadOffsets read = new ReadOffsets(group, Optional.of(wanted));
        caller.session().exemptReads();
        List<ReadOffsets.Position> positions = caller.session().read(read);
        if (!positions.isEmpty()) {
            return positions;
        }
        caller.session().countRequest();
        return caller.session().readLinearizable(read);
    }

    /** Why a topic of a commit has not reached the shard; NONE if it has. */
    private static Errors commitErrorFor(GroupCaller caller, String topic, List<ReadOffsets.Position> positions) {
        Errors error = errorFor(caller, topic);
        return error == Errors.NONE && positions.isEmpty() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error;
    }

    /** An idle consumer repeats its last commit every few seconds, which is as free as its heartbeats. */
    private static boolean changesAnOffset(List<ReadOffsets.Position> positions, OffsetCommitRequestData request) {
        Map<TopicPartition, Long> stored = new HashMap<>();
        for (ReadOffsets.Position position : positions) {
            position.committed()
                    .ifPresent(committed ->
                            stored.put(new TopicPartition(position.topic(), position.partition()), committed.offset()));
        }
        return request.topics().stream()
                .anyMatch(topic -> topic.partitions().stream()
                        .anyMatch(partition -> !Objects.equals(
                                stored.get(new TopicPartition(topic.name(), partition.partitionIndex())),
                                partition.committedOffset())));
    }

    /** Adds offsets to a transaction, which commits them when it ends. */
    public TxnOffsetCommitResponseData commit(GroupCaller caller, TxnOffsetCommitRequestData request) {
        if (!caller.rights().mayTransact(request.transactionalId())) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        caller.requireNamedGroup(request.groupId());
        if (request.transactionalId().isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("the transactional id is empty");
        }
        requireFewPartitions(
                caller,
                request.topics().stream().mapToInt(topic -> topic.partitions().size()));
        TxnOffsetCommitRequestData allowed = request.duplicate();
        allowed.topics().removeIf(topic -> errorFor(caller, topic.name()) != Errors.NONE);
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        List<ReadOffsets.Position> positions = positionsOf(
                caller,
                request.groupId(),
                allowed.topics().stream()
                        .map(topic -> new ReadOffsets.Wanted(
                                topic.name(),
                                topic.partitions().stream()
                                        .map(TxnOffsetCommitRequestPartition::partitionIndex)
                                        .toList()))
                        .toList());
        if (!positions.isEmpty()) {
            var _ = shard.call(caller, allowed, response);
        }
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            Errors error = commitErrorFor(caller, topic.name(), positions);
            if (error != Errors.NONE) {
                response.topics()
                        .add(new TxnOffsetCommitResponseTopic()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> new TxnOffsetCommitResponsePartition()
                                                .setPartitionIndex(partition.partitionIndex())
                                                .setErrorCode(error.code()))
                                        .toList()));
            }
        }
        return response;
    }

    public OffsetDeleteResponseData delete(GroupCaller caller, OffsetDeleteRequestData request) {
        caller.requireNamedGroup(request.groupId());
        if (!caller.rights().mayDeleteGroup(request.groupId())) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        requireFewPartitions(
                caller,
                request.topics().stream().mapToInt(topic -> topic.partitions().size()));
        Map<String, Integer> partitionCounts = caller.session().readLinearizable(ReadTopics.ALL).topics().stream()
                .collect(Collectors.toMap(Topic::name, Topic::partitions));
        OffsetDeleteRequestData allowed = new OffsetDeleteRequestData().setGroupId(request.groupId());
        request.topics().stream()
                .filter(topic -> errorFor(caller, topic.name()) == Errors.NONE)
                .forEach(topic -> allowed.topics().add(topic.duplicate()));
        OffsetDeleteResponseData response = shard.call(caller, allowed, new OffsetDeleteResponseData());
        response.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.partitionIndex() < 0
                                || partition.partitionIndex() >= partitionCounts.getOrDefault(topic.name(), 0))
                        .forEach(partition -> partition.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())));
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            Errors error = errorFor(caller, topic.name());
            if (error != Errors.NONE) {
                OffsetDeleteResponseTopic refused = new OffsetDeleteResponseTopic().setName(topic.name());
                topic.partitions()
                        .forEach(partition -> refused.partitions()
                                .add(new OffsetDeleteResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code())));
                response.topics().add(refused);
            }
        }
        return response;
    }

    /**
     * Reads a group's offsets linearizably. That needs no shard, unless a member has to be checked: a shard stores the
     * commits that it has accepted before it hands their partitions to another member.
     *
     * @param requiresStable whether an offset that an open transaction may change is an error
     */
    public OffsetFetchResponseGroup fetch(GroupCaller caller, OffsetFetchRequestGroup request, boolean requiresStable) {
        caller.requireGroup(request.groupId());
        if (request.memberId() != null || request.memberEpoch() >= 0) {
            OffsetFetchRequestGroup member = new OffsetFetchRequestGroup()
                    .setGroupId(request.groupId())
                    .setMemberId(request.memberId())
                    .setMemberEpoch(request.memberEpoch());
            var _ = shard.call(
                    caller, new OffsetFetchRequestData().setGroups(List.of(member)), new OffsetFetchResponseData());
        }
        TopicRights rights = caller.rights();
        Map<String, Map<Integer, OffsetFetchResponsePartitions>> topics = new LinkedHashMap<>();
        Optional<List<ReadOffsets.Wanted>> wanted = Optional.empty();
        if (request.topics() != null) {
            requireFewPartitions(
                    caller,
                    request.topics().stream()
                            .mapToInt(topic -> topic.partitionIndexes().size()));
            for (OffsetFetchRequestTopics topic : request.topics()) {
                Errors error = rights.mayDescribe(topic.name()) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
                var partitions = topics.computeIfAbsent(topic.name(), _ -> new LinkedHashMap<>());
                topic.partitionIndexes()
                        .forEach(partition -> partitions.put(partition, withoutOffset(partition, error)));
            }
            wanted = Optional.of(topics.entrySet().stream()
                    .map(topic -> new ReadOffsets.Wanted(
                            topic.getKey(), List.copyOf(topic.getValue().keySet())))
                    .toList());
        }
        for (ReadOffsets.Position position :
                caller.session().readLinearizable(new ReadOffsets(request.groupId(), wanted))) {
            if (rights.mayDescribe(position.topic())) {
                topics.computeIfAbsent(position.topic(), _ -> new LinkedHashMap<>())
                        .put(position.partition(), responseOf(position, requiresStable));
            }
        }
        return new OffsetFetchResponseGroup()
                .setGroupId(request.groupId())
                .setTopics(topics.entrySet().stream()
                        .map(topic -> new OffsetFetchResponseTopics()
                                .setName(topic.getKey())
                                .setPartitions(List.copyOf(topic.getValue().values())))
                        .toList());
    }

    private static OffsetFetchResponsePartitions responseOf(ReadOffsets.Position position, boolean requiresStable) {
        if (requiresStable && position.isPending()) {
            return withoutOffset(position.partition(), Errors.UNSTABLE_OFFSET_COMMIT);
        }
        OffsetFetchResponsePartitions response = withoutOffset(position.partition(), Errors.NONE);
        position.committed()
                .ifPresent(committed -> response.setCommittedOffset(committed.offset())
                        .setCommittedLeaderEpoch(committed.leaderEpoch())
                        .setMetadata(committed.metadata()));
        return response;
    }

    private static OffsetFetchResponsePartitions withoutOffset(int partition, Errors error) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                .setErrorCode(error.code());
    }

    /** Why the caller cannot change the offsets of a topic; NONE if it can. */
    private static Errors errorFor(GroupCaller caller, String topic) {
        if (!Topic.isValidName(topic)) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return caller.rights().mayConsume(topic) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    private static void requireFewPartitions(GroupCaller caller, IntStream counts) {
        int limit = Math.max(PARTITIONS_MAX, caller.session().policy().limits().partitions());
        if (counts.sum() > limit) {
            throw Errors.INVALID_REQUEST.exception("too many partitions in the request; the limit is " + limit);
        }
    }
}
