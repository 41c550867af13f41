// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.api.TopicRights;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Lists, describes and deletes groups; see {@link GroupRequests}. */
public final class GroupAdministration {
    /** A request may name as many groups as a database may have. */
    private static final int GROUPS_MAX = 10_000;

    private final ShardClient shard;

    GroupAdministration(ShardClient shard) {
        this.shard = shard;
    }

    /** Lists the groups that the caller may use. */
    public ListGroupsResponseData list(GroupCaller caller, ListGroupsRequestData request) {
        ListGroupsResponseData response = shard.call(caller, request, new ListGroupsResponseData());
        TopicRights rights = caller.rights();
        response.groups().removeIf(group -> !rights.mayUseGroup(group.groupId()));
        return response;
    }

    /** Describes classic groups. Any other is "Dead". */
    public DescribeGroupsResponseData describe(GroupCaller caller, DescribeGroupsRequestData request) {
        DescribeGroupsResponseData response = shard.call(
                caller,
                new DescribeGroupsRequestData().setGroups(allowed(request.groups(), caller::errorFor)),
                new DescribeGroupsResponseData());
        if (request.includeAuthorizedOperations()) {
            response.groups().forEach(group -> group.setAuthorizedOperations(operationsOn(caller, group.groupId())));
        }
        forEachRefused(
                request.groups(),
                caller::errorFor,
                (group, error) -> response.groups()
                        .add(new DescribeGroupsResponseData.DescribedGroup()
                                .setGroupId(group)
                                .setErrorCode(error.code())));
        return response;
    }

    /** Describes groups with the protocol of KIP-848. */
    public ConsumerGroupDescribeResponseData describe(GroupCaller caller, ConsumerGroupDescribeRequestData request) {
        Function<String, Errors> errorFor = caller::errorForNamed;
        ConsumerGroupDescribeResponseData response = shard.call(
                caller,
                new ConsumerGroupDescribeRequestData().setGroupIds(allowed(request.groupIds(), errorFor)),
                new ConsumerGroupDescribeResponseData());
        if (request.includeAuthorizedOperations()) {
            response.groups().stream()
                    .filter(group -> group.errorCode() == Errors.NONE.code())
                    .forEach(group -> group.setAuthorizedOperations(operationsOn(caller, group.groupId())));
        }
        response.groups()
                .replaceAll(group -> assignedTopicsOf(group).allMatch(caller.rights()::mayDescribe)
                        ? group
                        : refusal(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED));
        forEachRefused(
                request.groupIds(),
                errorFor,
                (group, error) -> response.groups().add(refusal(group, error)));
        return response;
    }

    /** Deletes empty groups with their offsets, one at a time, so that each write is bounded. */
    public DeleteGroupsResponseData delete(GroupCaller caller, DeleteGroupsRequestData request) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData();
        boolean isAvailable = true;
        for (String group : distinct(request.groupsNames())) {
            Errors error = isAvailable ? delete(caller, group) : Errors.COORDINATOR_NOT_AVAILABLE;
            isAvailable = error != Errors.COORDINATOR_NOT_AVAILABLE;
            response.results().add(new DeletableGroupResult().setGroupId(group).setErrorCode(error.code()));
        }
        return response;
    }

    private Errors delete(GroupCaller caller, String group) {
        if (!caller.rights().mayDeleteGroup(group)) {
            return Errors.GROUP_AUTHORIZATION_FAILED;
        }
        try {
            DeleteGroupsResponseData response = shard.call(
                    caller,
                    new DeleteGroupsRequestData().setGroupsNames(List.of(group)),
                    new DeleteGroupsResponseData());
            return Errors.forCode(response.results().iterator().next().errorCode());
        } catch (ApiException failed) {
            return Errors.forException(failed);
        }
    }

    private static Stream<String> assignedTopicsOf(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName)
                .distinct();
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup refusal(String group, Errors error) {
        return new ConsumerGroupDescribeResponseData.DescribedGroup()
                .setGroupId(group)
                .setErrorCode(error.code());
    }

    private static int operationsOn(GroupCaller caller, String group) {
        int usable = 1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code();
        return caller.rights().mayDeleteGroup(group) ? usable | 1 << AclOperation.DELETE.code() : usable;
    }

    private static List<String> allowed(List<String> groups, Function<String, Errors> errorFor) {
        return distinct(groups).stream()
                .filter(group -> errorFor.apply(group) == Errors.NONE)
                .toList();
    }

    private static void forEachRefused(
            List<String> groups, Function<String, Errors> errorFor, BiConsumer<String, Errors> action) {
        for (String group : distinct(groups)) {
            Errors error = errorFor.apply(group);
            if (error != Errors.NONE) {
                action.accept(group, error);
            }
        }
    }

    /** Without duplicates, a response is no larger than the groups. */
    private static List<String> distinct(List<String> groups) {
        requireFewGroups(groups.size());
        return groups.stream().distinct().toList();
    }

    static void requireFewGroups(int count) {
        if (count > GROUPS_MAX) {
            throw Errors.INVALID_REQUEST.exception("too many groups in the request; the limit is " + GROUPS_MAX);
        }
    }
}
