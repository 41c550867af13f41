// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.GATEWAY_TIMEOUT;
import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.PRECONDITION_FAILED;
import static io.netty.handler.codec.http.HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static io.netty.handler.codec.http.HttpResponseStatus.TOO_MANY_REQUESTS;
import static io.netty.handler.codec.http.HttpResponseStatus.UNAUTHORIZED;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.HttpException;
import io.meridian.metadata.limit.Quota;
import io.meridian.router.common.RouterErrors;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Translates an error reply into an HTTP error. The workflow SDK gives up on a run after status 400 or 412, so only
 * the queue's own refusals get these.
 *
 * @param messagesPerDay 0 for no limit
 */
record QueueFailures(Quota quota, long messagesPerDay, long nowMillis) {
    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** @param hasWritten whether an earlier operation of the same request was applied */
    HttpException toHttp(Reply.Failure failure, boolean hasWritten) {
        Optional<QueueError> refusal = QueueError.of(failure);
        if (refusal.isPresent()) {
            String reason = QueueError.reasonOf(failure);
            return switch (refusal.get()) {
                case INVALID -> new HttpException(BAD_REQUEST, reason);
                case NOTFOUND -> new HttpException(NOT_FOUND, reason);
                case PRECONDITION -> new HttpException(PRECONDITION_FAILED, reason);
                case THROTTLED -> dailyLimit(reason, messagesPerDay);
            };
        }
        String text = failure.line() + (hasWritten ? " (earlier parts of this request were applied)" : "");
        return switch (failure.kind()) {
            case UNKNOWN, APPLIED ->
                new HttpException(GATEWAY_TIMEOUT, text + ". To repeat a publish safely, use Upstash-Deduplication-Id");
            case CLUSTERDOWN, LOADING, TRYAGAIN, MISCONF -> new HttpException(SERVICE_UNAVAILABLE, text);
            case BUSY ->
                failure.equals(RouterErrors.TOO_MANY_COMMANDS)
                        ? burstLimit(text)
                        : new HttpException(TOO_MANY_REQUESTS, text);
            case OOM -> new HttpException(TOO_MANY_REQUESTS, text);
            case REQUEST_TOO_LARGE -> new HttpException(REQUEST_ENTITY_TOO_LARGE, text);
            case REPLY_TOO_LARGE ->
                new HttpException(REQUEST_ENTITY_TOO_LARGE, text + ". Ask for fewer items with 'count'");
            case WRONGTYPE, CROSSREGION, NO_SUCH_COMMAND, OTHER ->
                RouterErrors.isDailyLimit(failure)
                        ? dailyLimit(text, quota.commandsPerDay().orElse(0L))
                        : new HttpException(statusOfOther(failure), text);
        };
    }

    private static HttpResponseStatus statusOfOther(Reply.Failure failure) {
        if (Errors.isRevoked(failure)
                || failure.equals(RouterErrors.NO_AUTH)
                || failure.equals(RouterErrors.NO_DATABASE)) {
            return UNAUTHORIZED;
        }
        if (failure.equals(Errors.TOO_MANY_CLIENTS)) {
            return TOO_MANY_REQUESTS;
        }
        return RouterErrors.isBelowLevel(failure) || failure.equals(RouterErrors.READ_ABORTED)
                ? SERVICE_UNAVAILABLE
                : INTERNAL_SERVER_ERROR;
    }

    private HttpException dailyLimit(String text, long limit) {
        return rateLimit(text, "ratelimit", limit, DAY_SECONDS - nowSeconds() % DAY_SECONDS);
    }

    private HttpException burstLimit(String text) {
        return rateLimit(text, "burst-ratelimit", quota.commandsPerSecond().orElse(0), 1);
    }

    /** As in QStash, the reset is a time in Unix seconds. */
    private HttpException rateLimit(String text, String prefix, long limit, long waitSeconds) {
        Map<String, String> headers = new HashMap<>();
        headers.put(prefix + "-limit", Long.toString(limit));
        headers.put(prefix + "-remaining", "0");
        headers.put(prefix + "-reset", Long.toString(nowSeconds() + waitSeconds));
        headers.put("retry-after", Long.toString(waitSeconds));
        headers.put("access-control-expose-headers", String.join(", ", headers.keySet()));
        return new HttpException(TOO_MANY_REQUESTS, text, headers);
    }

    private long nowSeconds() {
        return TimeUnit.MILLISECONDS.toSeconds(nowMillis);
    }
}
