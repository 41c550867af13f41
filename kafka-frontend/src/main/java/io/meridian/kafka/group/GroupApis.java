// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import static io.meridian.kafka.group.GroupApi.CONSUMER_GROUP_DESCRIBE;
import static io.meridian.kafka.group.GroupApi.CONSUMER_GROUP_HEARTBEAT;
import static io.meridian.kafka.group.GroupApi.DELETE_GROUPS;
import static io.meridian.kafka.group.GroupApi.DESCRIBE_GROUPS;
import static io.meridian.kafka.group.GroupApi.HEARTBEAT;
import static io.meridian.kafka.group.GroupApi.JOIN_GROUP;
import static io.meridian.kafka.group.GroupApi.LEAVE_GROUP;
import static io.meridian.kafka.group.GroupApi.LIST_GROUPS;
import static io.meridian.kafka.group.GroupApi.OFFSET_COMMIT;
import static io.meridian.kafka.group.GroupApi.OFFSET_DELETE;
import static io.meridian.kafka.group.GroupApi.OFFSET_FETCH;
import static io.meridian.kafka.group.GroupApi.SYNC_GROUP;
import static io.meridian.kafka.group.GroupApi.TXN_OFFSET_COMMIT;

import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.cluster.Brokers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;

/** Adapts the {@link GroupRequests} to the versions of Kafka's requests. */
public final class GroupApis {
    private final KafkaNode node;
    private final GroupMembership membership;
    private final GroupOffsets offsets;
    private final GroupAdministration administration;

    public GroupApis(KafkaNode node, GroupRequests coordinator) {
        this.node = node;
        this.membership = coordinator.membership();
        this.offsets = coordinator.offsets();
        this.administration = coordinator.administration();
    }

    public List<KafkaApi> all() {
        return List.of(
                JOIN_GROUP
                        .servedBy(JoinGroupRequestData.class, this::join)
                        .withNote(
                                "The first rebalance starts at once. The session timeout may be 6 s to 30 min. A member "
                                        + "whose group no longer exists, as after a restore, gets `UNKNOWN_MEMBER_ID` and joins "
                                        + "again."),
                SYNC_GROUP.servedBy(SyncGroupRequestData.class, this::sync),
                of(HEARTBEAT, HeartbeatRequestData.class, membership::heartbeat),
                LEAVE_GROUP.servedBy(LeaveGroupRequestData.class, (call, _) -> leave(call)),
                CONSUMER_GROUP_HEARTBEAT
                        .servedBy(ConsumerGroupHeartbeatRequestData.class, this::heartbeat)
                        .withNote(
                                "The assignors are `uniform` and `range`. The session timeout is 45 s, with a heartbeat "
                                        + "every 5 s. A regular expression matches only topics that the member may describe."),
                of(OFFSET_COMMIT, OffsetCommitRequestData.class, offsets::commit)
                        .withNote("Also needs the right to consume the topic. `retention_time_ms` is ignored."),
                of(TXN_OFFSET_COMMIT, TxnOffsetCommitRequestData.class, offsets::commit),
                OFFSET_FETCH.servedBy(OffsetFetchRequestData.class, (call, _) -> fetchOffsets(call)),
                of(OFFSET_DELETE, OffsetDeleteRequestData.class, offsets::delete),
                of(DESCRIBE_GROUPS, DescribeGroupsRequestData.class, administration::describe),
                of(CONSUMER_GROUP_DESCRIBE, ConsumerGroupDescribeRequestData.class, administration::describe),
                LIST_GROUPS
                        .servedBy(ListGroupsRequestData.class, this::list)
                        .withNote(
                                "Only the broker that FindCoordinator names lists anything. A group without members and "
                                        + "offsets expires after 1 to 2 hours; one whose consumers all stopped without leaving may "
                                        + "stay for 14 days or more."),
                of(DELETE_GROUPS, DeleteGroupsRequestData.class, administration::delete));
    }

    private static <Q extends ApiMessage> KafkaApi of(
            GroupApi api, Class<Q> type, BiFunction<GroupCaller, Q, ApiMessage> handler) {
        return api.servedBy(type, (call, request) -> handler.apply(GroupCaller.of(call), request));
    }

    /** Every broker asks for the groups, so that during an election clients retry instead of finding none. */
    private ApiMessage list(KafkaCall call, ListGroupsRequestData request) {
        ListGroupsResponseData all = administration.list(GroupCaller.of(call), request);
        return Brokers.isCoordinator(node, call) ? all : new ListGroupsResponseData().setErrorCode(all.errorCode());
    }

    private ApiMessage join(KafkaCall call, JoinGroupRequestData request) {
        return new JoinGroupResponse(membership.join(GroupCaller.of(call), request), call.version()).data();
    }

    private ApiMessage sync(KafkaCall call, SyncGroupRequestData request) {
        if (!((SyncGroupRequest) call.request()).areMandatoryProtocolTypeAndNamePresent()) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
        }
        return membership.sync(GroupCaller.of(call), request);
    }

    private ApiMessage leave(KafkaCall call) {
        LeaveGroupRequestData request = ((LeaveGroupRequest) call.request()).normalizedData();
        return new LeaveGroupResponse(membership.leave(GroupCaller.of(call), request), call.version()).data();
    }

    /** Unlike the request's own error response, this one has the message, which clients show. */
    private ApiMessage heartbeat(KafkaCall call, ConsumerGroupHeartbeatRequestData request) {
        try {
            return membership.heartbeat(GroupCaller.of(call), request);
        } catch (ApiException refused) {
            ApiError error = KafkaErrors.of(refused, ApiKeys.CONSUMER_GROUP_HEARTBEAT);
            return new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
        }
    }

    private ApiMessage fetchOffsets(KafkaCall call) {
        OffsetFetchRequest request = (OffsetFetchRequest) call.request();
        GroupAdministration.requireFewGroups(request.groups().size());
        Map<String, OffsetFetchResponseGroup> groups = new LinkedHashMap<>();
        for (OffsetFetchRequestGroup group : request.groups()) {
            groups.computeIfAbsent(group.groupId(), _ -> {
                try {
                    return offsets.fetch(GroupCaller.of(call), group, request.requireStable());
                } catch (ApiException refused) {
                    return OffsetFetchResponse.groupError(group, Errors.forException(refused), call.version());
                }
            });
        }
        return new OffsetFetchResponse.Builder(List.copyOf(groups.values()))
                .build(call.version())
                .data();
    }
}
