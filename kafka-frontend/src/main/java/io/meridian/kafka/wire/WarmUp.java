// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.group.shard.Shards;
import io.meridian.time.NodeClock;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** Loads Kafka's classes before the first client needs them, which takes seconds on a busy machine. */
final class WarmUp {
    private WarmUp() {}

    static void run(List<KafkaApi> apis, NodeClock clock) {
        for (KafkaApi api : apis) {
            short version = (short) api.maxVersion();
            var _ = RequestHeader.parse(RequestUtils.serialize(
                    new RequestHeader(api.key(), version, "", 0).data(),
                    api.key().requestHeaderVersion(version),
                    new ApiVersionsRequestData(),
                    (short) 0));
            var _ = api.key().messageType.newRequest();
            ApiMessage response = api.key().messageType.newResponse();
            var _ = response.size(new ObjectSerializationCache(), version);
        }
        var _ = Responses.wrap(new ApiVersionsResponseData(), (short) 0).errorCounts();
        Shards.warmUp(clock);
    }
}
