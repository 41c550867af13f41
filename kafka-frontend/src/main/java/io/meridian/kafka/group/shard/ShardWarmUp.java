// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.group.CoordinatorOperations.TopicsVersion;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.time.NodeClock;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Lets a member of each protocol join and leave a shard that stores nothing. That loads the coordinator's classes,
 * which would otherwise delay the first consumers by seconds, and be charged to their database's time budget.
 */
final class ShardWarmUp {
    private static final String NAME = "warm-up";
    private static final int TIMEOUT_MILLIS = 60_000;

    /** The last version in which one JoinGroup suffices, and the first in which LeaveGroup has a list. */
    private static final int CLASSIC_VERSION = 3;

    private static final int CONSUMER_VERSION = 1;

    private final NodeClock clock;
    private final Shard shard;

    private ShardWarmUp(Shard shard, NodeClock clock) {
        this.clock = clock;
        this.shard = shard;
    }

    /** Returns the responses. */
    static List<ApiMessage> run(NodeClock clock) {
        try (Shard shard = new Shard(clock)) {
            Topic topic = new Topic(NAME, new Topic.Id(1, 1), 1, TopicConfig.DEFAULT, 0);
            shard.start(new TopicsImage(new TopicsVersion(0, 1), List.of(topic)));
            return new ShardWarmUp(shard, clock).runMembers();
        }
    }

    private List<ApiMessage> runMembers() {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(NAME)
                .setProtocolType(NAME)
                .setSessionTimeoutMs(TIMEOUT_MILLIS)
                .setRebalanceTimeoutMs(TIMEOUT_MILLIS);
        join.protocols().add(new JoinGroupRequestProtocol().setName(NAME));
        JoinGroupResponseData joined = call(join, CLASSIC_VERSION, new JoinGroupResponseData());
        String member = joined.memberId();
        int generation = joined.generationId();
        ApiMessage sync =
                new SyncGroupRequestData().setGroupId(NAME).setMemberId(member).setGenerationId(generation);
        ApiMessage heartbeat =
                new HeartbeatRequestData().setGroupId(NAME).setMemberId(member).setGenerationId(generation);
        OffsetCommitRequestTopic offsets =
                new OffsetCommitRequestTopic().setName(NAME).setPartitions(List.of(new OffsetCommitRequestPartition()));
        ApiMessage commit = new OffsetCommitRequestData()
                .setGroupId(NAME)
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(offsets));
        ApiMessage leave = new LeaveGroupRequestData()
                .setGroupId(NAME)
                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member)));
        ApiMessage subscribe = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(NAME)
                .setMemberId(NAME)
                .setRebalanceTimeoutMs(TIMEOUT_MILLIS)
                .setTopicPartitions(List.of())
                .setSubscribedTopicNames(List.of(NAME));
        return List.of(
                joined,
                call(sync, CLASSIC_VERSION, new SyncGroupResponseData()),
                call(heartbeat, CLASSIC_VERSION, new HeartbeatResponseData()),
                call(commit, CLASSIC_VERSION, new OffsetCommitResponseData()),
                call(leave, CLASSIC_VERSION, new LeaveGroupResponseData()),
                call(subscribe, CONSUMER_VERSION, new ConsumerGroupHeartbeatResponseData()));
    }

    private <R extends ApiMessage> R call(ApiMessage request, int version, R response) {
        Bytes encoded = ShardRequest.CODEC.encode(new ShardRequest(
                request.apiKey(),
                version,
                version,
                NAME,
                Bytes.of(InetAddress.getLoopbackAddress().getAddress()),
                ShardRequest.encode(request, version),
                Optional.empty()));
        CompletableFuture<Bytes> result = new CompletableFuture<>();
        shard.run(ShardCall.of(encoded, result));
        shard.runTimers(clock.nanos());
        shard.finishRound();
        return ShardRequest.decode(
                response, ShardRequest.Response.CODEC.decode(result.resultNow()).body(), version);
    }
}
