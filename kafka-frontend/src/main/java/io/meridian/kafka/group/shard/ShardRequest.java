// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A client's request on its way to the shard. The node that received it has checked the client's rights.
 *
 * @param clientVersion the version that the client sent, on which some of Kafka's rules depend
 * @param bodyVersion the version in which the body and the response are encoded
 * @param topicAccess if present, the request only resolves its group's regular expressions
 */
public record ShardRequest(
        int apiKey,
        int clientVersion,
        int bodyVersion,
        String clientId,
        Bytes clientAddress,
        Bytes body,
        Optional<TopicAccess> topicAccess) {
    public static final Codec<ShardRequest> CODEC = Codec.of(ShardRequest.class);

    /** The database's topics, by whether a member may know of them. */
    public record TopicAccess(List<String> allowed, List<String> denied) {}

    /**
     * The response to a request.
     *
     * @param wantsTopicAccess whether the group's regular expressions wait for a {@link TopicAccess}
     */
    public record Response(Bytes body, boolean wantsTopicAccess) {
        public static final Codec<Response> CODEC = Codec.of(Response.class);
    }

    public static Bytes encode(ApiMessage message, int version) {
        return Bytes.of(MessageUtil.byteBufferToArray(
                MessageUtil.toByteBufferAccessor(message, (short) version).buffer()));
    }

    /** Fills an empty message. */
    public static <M extends ApiMessage> M decode(M message, Bytes bytes, int version) {
        message.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length())), (short)
                version);
        return message;
    }
}
