// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.http.HttpException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** The statuses of the API's errors, as the OpenAPI document and the manual describe them. */
public enum ApiStatus {
    INVALID(400, "The request is invalid."),
    UNAUTHORIZED(401, "The credentials are wrong."),
    FORBIDDEN(403, "The credentials do not permit the request."),
    NOT_FOUND(404, "It does not exist, or belongs to another owner."),
    CONFLICT(409, "A name is taken, a limit is reached, or the database is configured or moving."),
    TOO_LARGE(413, "The body is too large."),
    TOO_MANY_REQUESTS(429, "Too many requests are in flight, or too many keys were wrong. Wait for Retry-After."),
    INTERNAL(500, "An internal error, with an unknown outcome. Repeat the request."),
    UNAVAILABLE(503, "A group has no leader, or some nodes need an upgrade. Try again."),
    UNKNOWN_OUTCOME(504, "The outcome is unknown, or a change is not yet safe from a failover. Repeat the request.");

    private final int code;
    private final String description;

    ApiStatus(int code, String description) {
        this.code = code;
        this.description = description;
    }

    public int code() {
        return code;
    }

    public String description() {
        return description;
    }

    /** Whether the request may have changed something. */
    public boolean mayBeApplied() {
        return this == INTERNAL || this == UNKNOWN_OUTCOME;
    }

    HttpException error(String message) {
        return error(message, Map.of());
    }

    HttpException error(String message, Map<String, String> headers) {
        return new HttpException(HttpResponseStatus.valueOf(code), message, headers);
    }
}
