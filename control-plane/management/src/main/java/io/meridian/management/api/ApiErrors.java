// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.control.common.ControlException;
import io.meridian.engine.Casing;
import io.meridian.http.HttpException;
import io.meridian.management.identity.Account;
import io.meridian.metadata.Names;
import java.util.Map;
import java.util.function.Supplier;

/** The errors of the API. Their messages reach clients and audit logs, so they must not quote a secret. */
public final class ApiErrors {
    private static final int NAME_CHARS_MAX = 100;

    private ApiErrors() {}

    public static HttpException invalid(String message) {
        return ApiStatus.INVALID.error(message);
    }

    public static HttpException forbidden(String message) {
        return ApiStatus.FORBIDDEN.error(message);
    }

    /** See also {@link ApiCall#missing}. */
    public static HttpException notFound(String message) {
        return ApiStatus.NOT_FOUND.error(message);
    }

    public static HttpException conflict(String message) {
        return ApiStatus.CONFLICT.error(message);
    }

    /** Nothing was changed, and a retry may succeed. */
    public static HttpException unavailable(String message) {
        return ApiStatus.UNAVAILABLE.error("not applied: " + message, Map.of("Retry-After", "1"));
    }

    /** Like {@link #unavailable}, for a request that is no change. */
    public static HttpException unreachable(String message) {
        return ApiStatus.UNAVAILABLE.error(message, Map.of("Retry-After", "1"));
    }

    /** The request may have taken effect, or may still. */
    public static HttpException unknownOutcome(String message) {
        return ApiStatus.UNKNOWN_OUTCOME.error("unknown outcome: " + message);
    }

    public static HttpException tooManyRequests(String message, long retrySeconds) {
        return ApiStatus.TOO_MANY_REQUESTS.error(message, Map.of("Retry-After", Long.toString(retrySeconds)));
    }

    static HttpException of(ControlException failure) {
        String message = failure.getMessage();
        return switch (failure.kind()) {
            case INVALID -> invalid(message);
            case NOT_FOUND -> notFound(message);
            case CONFLICT -> conflict(message);
            case NEEDS_UPGRADE, UNAVAILABLE -> unavailable(message);
            case UNKNOWN -> unknownOutcome(message);
        };
    }

    /** Runs a parser, and turns its IllegalArgumentException into status 400. */
    public static <T> T validated(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException refused) {
            throw invalid(String.valueOf(refused.getMessage()));
        }
    }

    /** Returns an e-mail address in lower case. Only ASCII is accepted, so that case folding cannot merge two. */
    public static String requireEmail(String field, String text) {
        if (!Account.EMAIL.matcher(text).matches()) {
            throw invalid("'" + field + "' must be an e-mail address in ASCII");
        }
        return Casing.lower(text);
    }

    /** Returns a name that a user has chosen, unless it is unfit for display. */
    public static String requireName(String field, String text) {
        if (text.isEmpty()
                || text.length() > NAME_CHARS_MAX
                || !text.strip().equals(text)
                || Names.UNPRINTABLE.matcher(text).find()) {
            throw invalid("'" + field + "' must have 1 to " + NAME_CHARS_MAX
                    + " characters, no control characters, and no space at either end");
        }
        return text;
    }
}
