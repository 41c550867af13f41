// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A decoded request, and the future of its encoded response. */
record ShardCall(ShardRequest request, ApiMessage data, CompletableFuture<Bytes> response) {
    private static final ListenerName LISTENER = new ListenerName("kafka");

    static ShardCall of(Bytes encoded, CompletableFuture<Bytes> response) {
        ShardRequest request = ShardRequest.CODEC.decode(encoded);
        ApiMessage empty = ApiKeys.forId(request.apiKey()).messageType.newRequest();
        return new ShardCall(request, ShardRequest.decode(empty, request.body(), request.bodyVersion()), response);
    }

    RequestContext context() {
        try {
            InetAddress address =
                    InetAddress.getByAddress(request.clientAddress().toArray());
            return contextOf(ApiKeys.forId(request.apiKey()), request.clientVersion(), request.clientId(), address);
        } catch (UnknownHostException malformed) {
            throw new IllegalArgumentException("a client's address has an invalid length", malformed);
        }
    }

    static RequestContext contextOf(ApiKeys key, int version, String clientId, InetAddress address) {
        return new RequestContext(
                new RequestHeader(key, (short) version, clientId, 0),
                "",
                address,
                KafkaPrincipal.ANONYMOUS,
                LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    /** The group to which the request adds a member. */
    Optional<String> joinedGroup() {
        return switch (data) {
            case JoinGroupRequestData join when join.memberId().isEmpty() -> Optional.of(join.groupId());
            case ConsumerGroupHeartbeatRequestData heartbeat
            when heartbeat.memberEpoch() == 0 && request.topicAccess().isEmpty() -> Optional.of(heartbeat.groupId());
            default -> Optional.empty();
        };
    }

    /** The group for which the request commits offsets without being a member. That creates the group. */
    Optional<String> simpleGroup() {
        return switch (data) {
            case OffsetCommitRequestData commit
            when commit.generationIdOrMemberEpoch() < 0 -> Optional.of(commit.groupId());
            case TxnOffsetCommitRequestData commit
            when commit.generationIdOrMemberEpoch() < 0 -> Optional.of(commit.groupId());
            default -> Optional.empty();
        };
    }

    /** Whether this is a commit or a KIP-848 heartbeat of a client that has joined the group, or is leaving it. */
    boolean isFromMember() {
        return data instanceof ConsumerGroupHeartbeatRequestData heartbeat
                ? heartbeat.memberEpoch() != 0
                : isCommit() && simpleGroup().isEmpty();
    }

    boolean isCommit() {
        return data instanceof OffsetCommitRequestData || data instanceof TxnOffsetCommitRequestData;
    }

    /** A write applies its deletions last, and a round holds all its responses, of which a description may be large. */
    boolean endsRound() {
        return switch (ApiKeys.forId(request.apiKey())) {
            case DELETE_GROUPS, OFFSET_DELETE, DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE, LIST_GROUPS -> true;
            default -> false;
        };
    }

    void respond(ApiMessage message, boolean wantsTopicAccess) {
        Bytes body = ShardRequest.encode(message, request.bodyVersion());
        response.complete(ShardRequest.Response.CODEC.encode(new ShardRequest.Response(body, wantsTopicAccess)));
    }
}
