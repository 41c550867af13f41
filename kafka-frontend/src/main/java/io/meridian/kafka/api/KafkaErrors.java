// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.topic.model.TopicError;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Translates failures into Kafka's errors. */
public final class KafkaErrors {
    private KafkaErrors() {}

    public static Errors of(TopicError error) {
        return Errors.valueOf(error.name());
    }

    public static ApiError of(TopicError.Refusal refusal) {
        return new ApiError(of(refusal.error()), refusal.reason());
    }

    /** Never UNKNOWN_SERVER_ERROR, after which producers have been seen to write duplicates. */
    public static ApiError of(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
            case CommandException refused -> of(refused.reply());
            case ApiException known -> ApiError.fromThrowable(known);
            case IOException _ -> new ApiError(Errors.KAFKA_STORAGE_ERROR, "the records cannot be read now");
            default -> new ApiError(Errors.REQUEST_TIMED_OUT, "the request has failed, and its outcome is unknown");
        };
    }

    private static ApiError of(Reply.Failure failure) {
        return TopicError.Refusal.of(failure)
                .map(KafkaErrors::of)
                .orElseGet(() -> new ApiError(Errors.REQUEST_TIMED_OUT, failure.line()));
    }
}
