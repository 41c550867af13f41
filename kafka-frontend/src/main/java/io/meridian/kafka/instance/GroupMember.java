// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.instance.ConsumerInstance.Name;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicIds;
import io.meridian.kafka.group.InternalGroupClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.IllegalGenerationException;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * A static member of a consumer group, with the protocol of KIP-848. The coordinator lets such a member share a group
 * with classic consumers too, whichever assignor they use. For one thread at a time; blocks.
 */
final class GroupMember {
    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;

    /** Leaves, but keeps the member's partitions for its successor. */
    private static final int STATIC_LEAVE_EPOCH = -2;

    private static final int REBALANCE_MILLIS = 60_000;

    private final InternalGroupClient group;
    private final Name name;
    private int epoch = JOIN_EPOCH;

    GroupMember(InternalGroupClient group, Name name) {
        this.group = group;
        this.name = name;
    }

    /** Changes with each rebalance. */
    int epoch() {
        return epoch;
    }

    boolean hasJoined() {
        return epoch != JOIN_EPOCH;
    }

    /**
     * Prepares a join: the group may still have this member from an earlier leader, or from a join whose response was
     * lost.
     *
     * @return whether it has, and so has given its partitions to nobody else
     */
    boolean takeOver() {
        return leave(STATIC_LEAVE_EPOCH);
    }

    void leave() {
        var _ = leave(LEAVE_EPOCH);
    }

    private boolean leave(int leaveEpoch) {
        epoch = JOIN_EPOCH;
        try {
            var _ = group.heartbeat(request().setMemberEpoch(leaveEpoch));
            return true;
        } catch (UnknownMemberIdException | GroupIdNotFoundException | FencedInstanceIdException _) {
            // In the last case a native consumer has the instance id. A join then fails unless that one has left.
            return false;
        }
    }

    /**
     * Joins, or sends a heartbeat.
     *
     * @param owned the partitions that the member has not given up
     * @return those that it may have, by topic; empty if it must join again
     */
    Optional<Map<Topic.Id, List<Integer>>> heartbeat(List<String> topics, Set<PartitionRef> owned) {
        // The coordinator always responds to a request with all fields with the assignment.
        ConsumerGroupHeartbeatRequestData request = request()
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(REBALANCE_MILLIS)
                .setSubscribedTopicNames(topics)
                .setTopicPartitions(hasJoined() ? byTopic(owned) : List.of());
        try {
            ConsumerGroupHeartbeatResponseData response = group.heartbeat(request);
            epoch = response.memberEpoch();
            return Optional.of(response.assignment().topicPartitions().stream()
                    .collect(Collectors.toMap(topic -> TopicIds.idOf(topic.topicId()), topic -> topic.partitions())));
        } catch (UnknownMemberIdException
                | FencedMemberEpochException
                | FencedInstanceIdException
                | GroupIdNotFoundException lost) {
            if (!hasJoined()) {
                throw lost;
            }
            epoch = JOIN_EPOCH;
            return Optional.empty();
        }
    }

    private static List<ConsumerGroupHeartbeatRequestData.TopicPartitions> byTopic(Set<PartitionRef> partitions) {
        Map<Topic.Id, ConsumerGroupHeartbeatRequestData.TopicPartitions> topics = new LinkedHashMap<>();
        for (PartitionRef each : partitions) {
            topics.computeIfAbsent(
                            each.topic().id(),
                            id -> new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                                    .setTopicId(TopicIds.uuidOf(id)))
                    .partitions()
                    .add(each.partition());
        }
        return List.copyOf(topics.values());
    }

    private ConsumerGroupHeartbeatRequestData request() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(name.group())
                .setMemberId(memberId())
                .setInstanceId(name.instance());
    }

    /** The same on every leader, so that the next one can {@link #takeOver}. */
    private String memberId() {
        return "rest-" + name.instance();
    }

    /** Throws COORDINATOR_NOT_AVAILABLE if the member must join again first. */
    void commit(List<PartitionOffset> offsets) {
        try {
            commit(
                    new OffsetCommitRequestData()
                            .setMemberId(memberId())
                            .setGroupInstanceId(name.instance())
                            .setGenerationIdOrMemberEpoch(epoch),
                    offsets);
        } catch (UnknownMemberIdException
                | StaleMemberEpochException
                | GroupIdNotFoundException
                | IllegalGenerationException _) {
            epoch = JOIN_EPOCH;
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception("the consumer instance must join its group again");
        }
    }

    void commitAsNonMember(List<PartitionOffset> offsets) {
        try {
            commit(new OffsetCommitRequestData(), offsets);
        } catch (UnknownMemberIdException _) {
            throw Errors.UNKNOWN_MEMBER_ID.exception(
                    "the consumer instance does not exist, and its group has other members");
        }
    }

    private void commit(OffsetCommitRequestData request, List<PartitionOffset> offsets) {
        Map<String, OffsetCommitRequestTopic> topics = new LinkedHashMap<>();
        for (PartitionOffset each : offsets) {
            topics.computeIfAbsent(each.topic().name(), topic -> new OffsetCommitRequestTopic().setName(topic))
                    .partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(each.partition())
                            .setCommittedOffset(each.offset()));
        }
        group.commit(request.setGroupId(name.group()).setTopics(List.copyOf(topics.values()))).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> Errors.forCode(partition.errorCode()).maybeThrow());
    }
}
