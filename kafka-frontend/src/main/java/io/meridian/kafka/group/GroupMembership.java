// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The requests by which members join a group, stay in it and leave it; see {@link GroupRequests}. */
public final class GroupMembership {
    private final ShardClient shard;

    GroupMembership(ShardClient shard) {
        this.shard = shard;
    }

    /** Returns when the other members have joined too. */
    public JoinGroupResponseData join(GroupCaller caller, JoinGroupRequestData request) {
        caller.requireNamedGroup(request.groupId());
        return shard.call(caller, request, new JoinGroupResponseData());
    }

    /** Returns when the group's leader has sent the assignment. */
    public SyncGroupResponseData sync(GroupCaller caller, SyncGroupRequestData request) {
        caller.requireNamedGroup(request.groupId());
        return shard.call(caller, request, new SyncGroupResponseData());
    }

    public HeartbeatResponseData heartbeat(GroupCaller caller, HeartbeatRequestData request) {
        caller.requireNamedGroup(request.groupId());
        return shard.call(caller, request, new HeartbeatResponseData());
    }

    public LeaveGroupResponseData leave(GroupCaller caller, LeaveGroupRequestData request) {
        caller.requireNamedGroup(request.groupId());
        try {
            return shard.call(caller, request, new LeaveGroupResponseData());
        } catch (UnknownMemberIdException _) {
            // The group does not exist.
            return new LeaveGroupResponseData()
                    .setMembers(request.members().stream()
                            .map(member -> new LeaveGroupResponseData.MemberResponse()
                                    .setMemberId(member.memberId())
                                    .setGroupInstanceId(member.groupInstanceId())
                                    .setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()))
                            .toList());
        }
    }

    /** The only request of a member with the protocol of KIP-848. */
    public ConsumerGroupHeartbeatResponseData heartbeat(GroupCaller caller, ConsumerGroupHeartbeatRequestData request) {
        caller.requireGroup(request.groupId());
        if (request.subscribedTopicNames() != null
                && !request.subscribedTopicNames().stream().allMatch(caller.rights()::mayDescribe)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
        HeartbeatRules.check(request, caller.version());
        return shard.call(caller, request, new ConsumerGroupHeartbeatResponseData());
    }
}
