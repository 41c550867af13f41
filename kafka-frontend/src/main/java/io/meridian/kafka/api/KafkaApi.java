// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One kind of Kafka request, with the versions that are offered.
 *
 * <p>A connection's handlers run one at a time, in order, on a virtual thread, and may block. If one throws, the client
 * gets the request's own error response, with the code from {@link KafkaErrors}.
 *
 * @param note how it differs from Kafka, as Markdown for docs/reference/kafka.md; may be empty
 */
public record KafkaApi(ApiKeys key, int minVersion, int maxVersion, Handler handler, String note) {
    public KafkaApi(ApiKeys key, int minVersion, int maxVersion, Handler handler) {
        this(key, minVersion, maxVersion, handler, "");
    }

    public KafkaApi withNote(String text) {
        return new KafkaApi(key, minVersion, maxVersion, handler, text);
    }

    /** Starts a request. The next one may start before the response is complete; responses are sent in order. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<? extends ApiMessage> start(KafkaCall call);
    }

    /** Answers a request before the next one starts. */
    @FunctionalInterface
    public interface BlockingHandler<Q extends ApiMessage> {
        ApiMessage handle(KafkaCall call, Q request);
    }

    /** An API whose requests have this class of data, such as {@code FetchRequestData}. */
    public static <Q extends ApiMessage> KafkaApi of(
            ApiKeys key, int minVersion, int maxVersion, Class<Q> type, BlockingHandler<Q> handler) {
        return new KafkaApi(
                key,
                minVersion,
                maxVersion,
                call -> CompletableFuture.completedFuture(
                        handler.handle(call, type.cast(call.request().data()))));
    }
}
