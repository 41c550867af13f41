// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.http.HttpException;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Translates Kafka's errors into HTTP errors. */
final class RestFailures {
    private RestFailures() {}

    static HttpException of(ApiError error) {
        return new HttpException(statusOf(error.error()), error.messageWithFallback());
    }

    private static HttpResponseStatus statusOf(Errors error) {
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED -> HttpResponseStatus.FORBIDDEN;
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, UNKNOWN_MEMBER_ID -> HttpResponseStatus.NOT_FOUND;
            // The instance conflicts with the group's other members.
            case UNRELEASED_INSTANCE_ID,
                    FENCED_INSTANCE_ID,
                    GROUP_ID_NOT_FOUND,
                    INCONSISTENT_GROUP_PROTOCOL,
                    UNSUPPORTED_VERSION -> HttpResponseStatus.CONFLICT;
            case MESSAGE_TOO_LARGE -> HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE;
            // The first is what KafkaErrors makes of a rate limit.
            case NOT_ENOUGH_REPLICAS, THROTTLING_QUOTA_EXCEEDED, POLICY_VIOLATION, GROUP_MAX_SIZE_REACHED ->
                HttpResponseStatus.TOO_MANY_REQUESTS;
            case REQUEST_TIMED_OUT -> HttpResponseStatus.GATEWAY_TIMEOUT;
            default ->
                error.exception() instanceof RetriableException
                        ? HttpResponseStatus.SERVICE_UNAVAILABLE
                        : HttpResponseStatus.BAD_REQUEST;
        };
    }
}
