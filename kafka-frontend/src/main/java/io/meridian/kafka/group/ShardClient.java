// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.group.shard.ShardRequest;
import io.meridian.kafka.group.shard.Shards;
import io.meridian.kafka.leader.LeaderServices;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** Sends requests to the shard of the caller's database. Thread-safe; blocks. */
final class ShardClient {
    /**
     * Limit (groups): Request | {REQUEST_BYTES_MAX}; {GroupAdministration.GROUPS_MAX} groups;
     * {GroupOffsets.PARTITIONS_MAX} partitions, or the database's quota of them | {@code INVALID_REQUEST}
     */
    private static final int REQUEST_BYTES_MAX = 4 << 20;

    /** A classic member's id starts with its client's id. */
    private static final int CLIENT_ID_CHARS_MAX = 255;

    private final LeaderServices leaders;

    /** What the shard is told about the origin of a request. */
    record Sender(int database, String clientId, InetAddress address, int version) {
        static Sender of(GroupCaller caller) {
            return new Sender(
                    caller.session().access().databaseId(), caller.clientId(), caller.address(), caller.version());
        }
    }

    ShardClient(LeaderServices leaders) {
        this.leaders = leaders;
    }

    /**
     * Runs a request that has the fields of the newest offered version, and fills in a response of that version.
     *
     * @throws ApiException if the request fails as a whole
     */
    <R extends ApiMessage> R call(GroupCaller caller, ApiMessage request, R response) {
        if (isCounted(request)) {
            caller.session().countRequest();
        }
        ShardRequest.Response result = send(Sender.of(caller), request, Optional.empty());
        if (result.wantsTopicAccess() && request instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
            sendTopicAccess(caller, heartbeat.groupId());
        }
        return ShardRequest.decode(response, result.body(), GroupApi.of(request).maxVersion());
    }

    /** Whether a request counts towards the database's quotas. With KIP-848, a heartbeat with epoch 0 is a join. */
    private static boolean isCounted(ApiMessage request) {
        return request instanceof ConsumerGroupHeartbeatRequestData heartbeat
                ? heartbeat.memberEpoch() == 0
                : GroupApi.of(request).isAlwaysCounted();
    }

    /** Runs a request without a session, and therefore without quotas and regular expressions. */
    <R extends ApiMessage> R call(Sender sender, ApiMessage request, R response) {
        return ShardRequest.decode(
                response,
                send(sender, request, Optional.empty()).body(),
                GroupApi.of(request).maxVersion());
    }

    /** Lets the shard resolve a group's regular expressions with this member's rights. */
    private void sendTopicAccess(GroupCaller caller, String group) {
        try {
            caller.session().exemptReads();
            Map<Boolean, List<String>> topics = caller.session().readLinearizable(ReadTopics.ALL).topics().stream()
                    .map(Topic::name)
                    .collect(Collectors.partitioningBy(caller.rights()::mayDescribe));
            var _ = send(
                    Sender.of(caller),
                    new ConsumerGroupHeartbeatRequestData().setGroupId(group),
                    Optional.of(new ShardRequest.TopicAccess(
                            topics.getOrDefault(true, List.of()), topics.getOrDefault(false, List.of()))));
        } catch (ApiException | CommandException _) {
            // The heartbeat itself has succeeded, and the response to the next one asks again.
        }
    }

    private ShardRequest.Response send(Sender sender, ApiMessage request, Optional<ShardRequest.TopicAccess> access) {
        GroupApi api = GroupApi.of(request);
        if (request.size(new ObjectSerializationCache(), (short) api.maxVersion()) > REQUEST_BYTES_MAX) {
            throw Errors.INVALID_REQUEST.exception(
                    "the request is too large; the limit is " + REQUEST_BYTES_MAX + " bytes");
        }
        ShardRequest encoded = new ShardRequest(
                request.apiKey(),
                Math.min(sender.version(), api.maxVersion()),
                api.maxVersion(),
                sender.clientId().substring(0, Math.min(sender.clientId().length(), CLIENT_ID_CHARS_MAX)),
                Bytes.of(sender.address().getAddress()),
                ShardRequest.encode(request, api.maxVersion()),
                access);
        return ShardRequest.Response.CODEC.decode(leaders.call(new LeaderServices.Request(
                Shards.SERVICE,
                sender.database(),
                ShardRequest.CODEC.encode(encoded),
                api.isIdempotent(),
                api.waitMillis())));
    }
}
