// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.Reply;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.parse.RequestParser;
import io.meridian.router.RouterSession;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A source of server-sent events, which also defines their format. Confined to the event loop. */
public interface EventFeed {
    /**
     * The line that marks an event as an error. Browsers pass such an event to {@code onerror}; Upstash's clients
     * ignore the line.
     */
    String ERROR = "event: error\n";

    /** Matches a percent sign that does not start an escape. */
    Pattern BARE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    /** The command that starts the feed. If it fails, the client gets an ordinary error response. */
    Args command();

    /** Sends the first events for the command's successful reply. */
    void start(Reply reply, EventStream to);

    /** Continues the feed, after the client has received all events or the session has lifted its backpressure. */
    default void resume(EventStream to) {}

    /** Whether push messages are sent as JSON arrays of base64 strings, which preserves every byte. */
    default boolean isBase64() {
        return false;
    }

    /** The format of push messages, if it is not one of the REST API's. */
    default Optional<PushEncoder> pushEncoder() {
        return Optional.empty();
    }

    /** Encodes the final event of a stream that the server ends. */
    byte[] error(String reason);

    /** The feed that a request subscribes to. Empty for an ordinary request. */
    static Optional<EventFeed> of(RestRequest request, boolean isBase64, FeedContext connection, RouterSession session)
            throws RestException {
        String path = request.path();
        if (request.method().equals(HttpMethod.PUT)) {
            return Optional.empty();
        }
        if (path.equals("/monitor")) {
            return Optional.of(new PushMessageFeed(Args.of("MONITOR"), isBase64));
        }
        int slash = path.indexOf('/', 1);
        String kind = slash < 0 ? "" : path.substring(1, slash);
        return switch (kind) {
            case "subscribe", "psubscribe", "ssubscribe" ->
                Optional.of(new PushMessageFeed(
                        Args.of(List.of(Bytes.of(Casing.upper(kind)), name(path, slash + 1))), isBase64));
            case "stream" ->
                Optional.of(StreamEntryFeed.of(name(path, slash + 1), request, isBase64, connection, session));
            default -> Optional.empty();
        };
    }

    /**
     * Decodes the rest of the path, including slashes, as a name. Upstash's clients do not escape names, so a percent
     * sign that starts no escape is taken literally.
     */
    private static Bytes name(String path, int from) throws RestException {
        String name = BARE_PERCENT.matcher(path.substring(from)).replaceAll("%25");
        return Bytes.of(RequestParser.unescaped(name, 0, name.length(), false));
    }
}
