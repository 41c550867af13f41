// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An immutable HTTP response, whose body is either complete or a {@link BodyStream}. */
public final class Response {
    public static final String JSON = "application/json; charset=utf-8";
    public static final String TEXT = "text/plain; charset=utf-8";

    private static final byte[] NO_BODY = new byte[0];
    private static final Set<String> SERVER_HEADERS =
            Set.of("connection", "content-length", "content-type", "transfer-encoding");

    private final HttpResponseStatus status;
    private final String contentType;
    private final Map<String, String> headers;
    private final byte[] body;
    private final @Nullable BodyStream stream;
    private final @Nullable Takeover takeover;

    private Response(
            HttpResponseStatus status,
            String contentType,
            Map<String, String> headers,
            byte[] body,
            @Nullable BodyStream stream,
            @Nullable Takeover takeover) {
        checkValue("content-type", contentType);
        this.status = status;
        this.contentType = contentType;
        this.headers = headers;
        this.body = body;
        this.stream = stream;
        this.takeover = takeover;
    }

    /** Creates a response. The body is not copied, and must not change afterwards. */
    public static Response of(HttpResponseStatus status, String contentType, byte[] body) {
        return new Response(status, contentType, Map.of(), body, null, null);
    }

    public static Response of(HttpResponseStatus status, String contentType, String body) {
        return of(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    public static Response empty(HttpResponseStatus status) {
        return of(status, "", NO_BODY);
    }

    public static Response text(HttpResponseStatus status, String body) {
        return of(status, TEXT, body);
    }

    public static Response json(HttpResponseStatus status, String body) {
        return of(status, JSON, body);
    }

    /** A response of unknown length, with status 200. It is the last response on an HTTP/1.1 connection. */
    public static Response stream(String contentType, BodyStream body) {
        return new Response(HttpResponseStatus.OK, contentType, Map.of(), NO_BODY, body, null);
    }

    /** Accepts a request of a {@linkplain Route#mounted mounted route}, and leaves its response to the takeover. */
    public static Response takenOver(Takeover takeover) {
        return new Response(HttpResponseStatus.OK, "", Map.of(), NO_BODY, null, takeover);
    }

    public Response withHeader(String name, String value) {
        return withHeaders(Map.of(name, value));
    }

    /**
     * Adds headers, which replace the server's defaults of the same name.
     *
     * @throws IllegalArgumentException if a header is malformed, or is one that only the server may set
     */
    public Response withHeaders(Map<String, String> more) {
        more.forEach(Response::checkHeader);
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new Response(status, contentType, Collections.unmodifiableMap(all), body, stream, takeover);
    }

    static void checkHeader(String name, String value) {
        if (name.isEmpty()
                || HttpHeaderValidationUtil.validateToken(name) >= 0
                || SERVER_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("a response cannot set the header '" + name + "'");
        }
        checkValue(name, value);
    }

    /** A line break would let text from a client inject headers. */
    private static void checkValue(String name, String value) {
        if (value.startsWith(" ") || !value.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw new IllegalArgumentException(
                    "the value of the header '" + name + "' must be printable ASCII without a leading space");
        }
    }

    /** This response as the result of a synchronous {@link Handler}. */
    public CompletionStage<Response> now() {
        return CompletableFuture.completedFuture(this);
    }

    public HttpResponseStatus status() {
        return status;
    }

    /** Empty for a response without a body. */
    public String contentType() {
        return contentType;
    }

    public Map<String, String> headers() {
        return headers;
    }

    /** The complete body, which the caller must not modify. Empty for a streamed response. */
    public byte[] body() {
        return body;
    }

    public Optional<BodyStream> stream() {
        return Optional.ofNullable(stream);
    }

    public Optional<Takeover> takeover() {
        return Optional.ofNullable(takeover);
    }
}
