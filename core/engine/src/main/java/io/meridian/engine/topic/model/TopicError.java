// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import java.util.Arrays;
import java.util.Optional;

/**
 * The ways in which a request about topics is refused; nothing was changed. Each has the name of Kafka's error. Results
 * hold them by ordinal, so add new ones at the end.
 */
public enum TopicError {
    NONE,
    UNKNOWN_TOPIC_OR_PARTITION,
    UNKNOWN_TOPIC_ID,
    TOPIC_ALREADY_EXISTS,
    INVALID_TOPIC_EXCEPTION,
    INVALID_PARTITIONS,
    INVALID_CONFIG,
    INVALID_REQUEST,
    /** A quota does not allow it. */
    POLICY_VIOLATION,
    OFFSET_OUT_OF_RANGE,
    CORRUPT_MESSAGE,
    INVALID_RECORD,
    MESSAGE_TOO_LARGE,
    INVALID_TIMESTAMP,
    OUT_OF_ORDER_SEQUENCE_NUMBER,
    INVALID_PRODUCER_EPOCH,
    PRODUCER_FENCED,
    INVALID_PRODUCER_ID_MAPPING,
    INVALID_TXN_STATE,
    INVALID_TRANSACTION_TIMEOUT,
    CONCURRENT_TRANSACTIONS,
    OPERATION_NOT_ATTEMPTED,
    NOT_COORDINATOR,
    KAFKA_STORAGE_ERROR,
    UNKNOWN_PRODUCER_ID;

    /** The error of one part of a request, such as one partition. */
    public record Refusal(TopicError error, String reason) {
        public static Optional<Refusal> of(Reply.Failure failure) {
            return Arrays.stream(values())
                    .filter(error -> error.name().equals(failure.code()))
                    .findFirst()
                    .map(error -> new Refusal(
                            error, failure.line().substring(error.name().length() + 1)));
        }
    }

    public CommandException because(String reason) {
        return new CommandException(name() + " " + reason.replace('\r', ' ').replace('\n', ' '));
    }
}
