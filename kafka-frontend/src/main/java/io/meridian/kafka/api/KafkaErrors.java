// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.router.common.RouterErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Translates failures into Kafka's errors. The result is never UNKNOWN_SERVER_ERROR, after which producers have been
 * seen to write duplicates.
 */
public final class KafkaErrors {
    /** Requests whose clients fail on most errors, but try again after NOT_LEADER_OR_FOLLOWER. */
    private static final Set<ApiKeys> PARTITION_READS = EnumSet.of(
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.WRITE_TXN_MARKERS);

    /** Requests whose clients try again only after the errors of a coordinator. */
    private static final Set<ApiKeys> COORDINATOR_REQUESTS = EnumSet.of(
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.TXN_OFFSET_COMMIT);

    /** The errors that say nothing about the request itself. */
    private static final Set<Errors> TEMPORARY = EnumSet.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR);

    private KafkaErrors() {}

    public static Errors of(TopicError error) {
        return Errors.valueOf(error.name());
    }

    public static ApiError of(TopicError.Refusal refusal) {
        return new ApiError(of(refusal.error()), refusal.reason());
    }

    /** The error as a producer needs it. For other requests, use {@link #of(Throwable, ApiKeys)}. */
    public static ApiError of(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
            case CommandException refused -> of(refused.reply());
            case ApiException known
            when Errors.forException(known) != Errors.UNKNOWN_SERVER_ERROR -> ApiError.fromThrowable(known);
            case IOException _, UncheckedIOException _ ->
                new ApiError(Errors.KAFKA_STORAGE_ERROR, "the records cannot be read now");
            default -> new ApiError(Errors.REQUEST_TIMED_OUT, "the request has failed, and its outcome is unknown");
        };
    }

    /** The error for one kind of request. A temporary failure gets a code after which its clients try again. */
    public static ApiError of(Throwable failure, ApiKeys request) {
        ApiError error = of(failure);
        if (!TEMPORARY.contains(error.error()) || request == ApiKeys.PRODUCE) {
            return error;
        }
        if (PARTITION_READS.contains(request)) {
            return new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, error.message());
        }
        if (COORDINATOR_REQUESTS.contains(request)) {
            return new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, error.message());
        }
        return new ApiError(
                request == ApiKeys.METADATA ? Errors.LEADER_NOT_AVAILABLE : Errors.REQUEST_TIMED_OUT, error.message());
    }

    /** Whether a failure is one that requests are expected to meet, rather than a bug. */
    public static boolean isExpected(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> isExpected(wrapped.getCause());
            case CommandException _, ApiException _, IOException _, UncheckedIOException _ -> true;
            default -> false;
        };
    }

    private static ApiError of(Reply.Failure failure) {
        return TopicError.Refusal.of(failure)
                .map(KafkaErrors::of)
                .orElseGet(() -> new ApiError(codeOf(failure), failure.line()));
    }

    private static Errors codeOf(Reply.Failure failure) {
        return switch (failure.kind()) {
            case UNKNOWN, APPLIED -> Errors.REQUEST_TIMED_OUT;
            case CLUSTERDOWN, LOADING, TRYAGAIN, CROSSREGION, NO_SUCH_COMMAND -> Errors.NOT_LEADER_OR_FOLLOWER;
            // Not THROTTLING_QUOTA_EXCEEDED, which Kafka does not send to producers.
            case BUSY -> Errors.NOT_ENOUGH_REPLICAS;
            case MISCONF, OOM -> Errors.KAFKA_STORAGE_ERROR;
            case REQUEST_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case REPLY_TOO_LARGE -> Errors.POLICY_VIOLATION;
            case WRONGTYPE, OTHER -> codeOfOther(failure);
        };
    }

    private static Errors codeOfOther(Reply.Failure failure) {
        if (RouterErrors.isDailyLimit(failure)) {
            return Errors.POLICY_VIOLATION;
        }
        // A client that has lost its access is also disconnected, and learns the reason when it authenticates again.
        boolean isNotApplied = RouterErrors.isBelowLevel(failure)
                || failure.equals(RouterErrors.READ_ABORTED)
                || failure.equals(RouterErrors.NO_AUTH)
                || failure.equals(RouterErrors.NO_DATABASE)
                || io.meridian.engine.Errors.isRevoked(failure)
                || failure.equals(io.meridian.engine.Errors.TOO_MANY_CLIENTS);
        return isNotApplied ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.REQUEST_TIMED_OUT;
    }
}
