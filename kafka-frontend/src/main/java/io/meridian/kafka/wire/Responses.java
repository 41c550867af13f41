// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceResponse;

/** Serializes responses. */
final class Responses {
    private Responses() {}

    /** A response's frame, with its length, in a buffer that the socket can take without another copy. */
    static ByteBuf frameOf(ByteBufAllocator allocator, int correlationId, ApiMessage body, short version) {
        short headerVersion = ApiKeys.forId(body.apiKey()).responseHeaderVersion(version);
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = header.size(cache, headerVersion) + body.size(cache, version);
        int total = Integer.BYTES + size;
        ByteBuf frame = allocator.ioBuffer(total, total);
        try {
            ByteBufferAccessor out = new ByteBufferAccessor(frame.nioBuffer(0, total));
            out.writeInt(size);
            header.write(out, cache, headerVersion);
            body.write(out, cache, version);
            return frame.writerIndex(total);
        } catch (RuntimeException failed) {
            frame.release();
            throw failed;
        }
    }

    /** Kafka's wrapper of a response, which knows where its error codes and its throttle time are. */
    static AbstractResponse wrap(ApiMessage body, short version) {
        return switch (body) {
            case ProduceResponseData produced -> new ProduceResponse(produced);
            case FetchResponseData fetched -> FetchResponse.of(fetched);
            // Parsing is the only way that Kafka offers for any kind. These responses hold no records.
            default ->
                AbstractResponse.parseResponse(
                        ApiKeys.forId(body.apiKey()), MessageUtil.toByteBufferAccessor(body, version), version);
        };
    }
}
