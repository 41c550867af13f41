// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.api;

import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Set;

/**
 * One route of the queue's API.
 *
 * @param pattern see {@link io.meridian.http.Route}
 * @param description Markdown for docs/reference/queue-api.md
 */
public record QueueEndpoint(Set<HttpMethod> methods, String pattern, String description, Right right, Handler handler) {
    /** What a caller needs. */
    public enum Right {
        /** Any token that may read the queue. */
        READ,
        /** A token that may change the queue, or see its signing keys. */
        WRITE,
        /** No token. The path parameter {@code database} names the database, and the handler checks the rest. */
        WEBHOOK
    }

    /** Runs on a virtual thread, and may block. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles a request. It refuses one by throwing an HttpException, or the CommandException of a
         * {@link QueueError}.
         */
        Response handle(QueueCall call);
    }

    public static QueueEndpoint get(String pattern, String description, Handler handler) {
        return new QueueEndpoint(Set.of(HttpMethod.GET), pattern, description, Right.READ, handler);
    }

    public static QueueEndpoint post(String pattern, String description, Handler handler) {
        return new QueueEndpoint(Set.of(HttpMethod.POST), pattern, description, Right.WRITE, handler);
    }

    public static QueueEndpoint delete(String pattern, String description, Handler handler) {
        return new QueueEndpoint(Set.of(HttpMethod.DELETE), pattern, description, Right.WRITE, handler);
    }
}
