// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the messages that tell a callback about an attempt.
 *
 * <p>Limit (dispatcher): Callback's report in a database that has used up its [overdraft](#memory-of-a-database) |
 * {DestinationResponse.EXCERPT_BYTES} of each body | Cut, and marked as truncated
 */
public final class CallbackMessages {
    private static final Header JSON = new Header("Content-Type", "application/json");

    private CallbackMessages() {}

    /** Writes a callback's JSON body, and leaves its object open for further fields. */
    public static JsonWriter beginBody(StoredMessage source, DestinationResponse response, Bytes sourceBody) {
        Message message = source.message();
        Target target = source.spec().target();
        Origin origin = source.spec().origin();
        return new JsonWriter()
                .open('{')
                .field("status", response.status())
                .field("header", response.headers())
                .name("body")
                .base64(response.status() == 0 ? Bytes.of(response.error()) : response.body())
                .flag("bodyTruncated", response.isBodyCut())
                .field("retried", source.progress().retried())
                .field("maxRetries", target.retries())
                .field("sourceMessageId", message.id())
                .field("url", target.url())
                .field("method", target.method())
                .field("sourceHeader", target.headers())
                .name("sourceBody")
                .base64(sourceBody)
                .flag(
                        "sourceBodyTruncated",
                        sourceBody.length() < source.spec().body().length())
                .field("notBefore", message.notBeforeMillis())
                .field("createdAt", message.createdMillis())
                .field("callerIP", origin.callerIp())
                .field("topicName", origin.group())
                .field("endpointName", origin.endpoint())
                .field("scheduleId", origin.schedule());
    }

    /** The message for a callback. Its body quotes the source message, so it is redacted if any part of that is. */
    public static MessageSpec of(Callback callback, MessageSpec source, Bytes body) {
        List<Header> headers = new ArrayList<>(callback.target().headers());
        if (Header.find(headers, JSON.name()).isEmpty()) {
            headers.add(JSON);
        }
        return MessageSpec.of(callback.target().withHeaders(headers), body)
                .withOrigin(Origin.ofCaller(source.origin().callerIp()))
                .withRedacted(source.redacted().isEmpty() ? Redacted.NONE : Redacted.ALL);
    }
}
