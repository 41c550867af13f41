// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.meridian.router.consistency.LastRead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Produces the response headers that Upstash's clients and browsers expect, and encodes responses for HTTP/1.1.
 *
 * <p>It bypasses Netty's encoder, so that a small response takes one buffer and few objects.
 */
public final class ResponseEncoder {
    public static final AsciiString SYNC_TOKEN = AsciiString.cached("upstash-sync-token");
    public static final String SERVED_BY = "meridian-served-by";
    public static final String CONSISTENCY = "meridian-consistency";
    public static final String STALENESS = "meridian-staleness-ms";

    private static final byte[] CONTINUE = ascii("HTTP/1.1 100 Continue\r\n\r\n");
    private static final String EXPOSED =
            "upstash-sync-token, meridian-served-by, meridian-consistency, meridian-staleness-ms, meridian-nonce,"
                    + " age, meridian-cache";
    private static final String ALLOWED = "authorization, content-type, upstash-encoding, upstash-sync-token,"
            + " upstash-response-format, upstash-telemetry-runtime, upstash-telemetry-sdk, upstash-telemetry-platform,"
            + " upstash-telemetry-retry, meridian-consistency, idempotency-key, last-event-id, cache-control, pragma,"
            + " traceparent, tracestate, signature, signature-input, content-digest, meridian-request-encoding,"
            + " meridian-nonce";
    private static final String LINE_END = "\r\n";
    private static final Pattern ZERO_WEIGHT = Pattern.compile("[qQ]=0(\\.0*)?");
    private static final int GZIP_BYTES_MIN = 1024;
    /** Large enough for the headers of most responses. */
    private static final int HEADER_BYTES = 320;

    private ResponseEncoder() {}

    public static ByteBuf encodeContinue(ByteBufAllocator alloc) {
        return alloc.directBuffer(CONTINUE.length).writeBytes(CONTINUE);
    }

    /** A response body as it is sent, possibly compressed. */
    public static final class Content {
        /** The content of a streamed response, whose length is unknown. */
        public static final Content STREAMED = new Content(new byte[0], false, false);

        private final byte[] bytes;
        private final boolean isCompressible;
        private final boolean isCompressed;

        private Content(byte[] bytes, boolean isCompressible, boolean isCompressed) {
            this.bytes = bytes;
            this.isCompressible = isCompressible;
            this.isCompressed = isCompressed;
        }

        public static Content of(RestResponse response, RestRequest request) {
            byte[] body = response.body().array();
            boolean isCompressible =
                    body.length > GZIP_BYTES_MIN && !response.headers().containsKey("content-encoding");
            boolean isCompressed = isCompressible && acceptsGzip(request.headers());
            return new Content(isCompressed ? gzip(body) : body, isCompressible, isCompressed);
        }

        /** The bytes to send. The caller must not modify them. */
        public byte[] bytes() {
            return bytes;
        }
    }

    /** Receives response headers, with names in lower case. */
    public interface Fields {
        void put(String name, String value);

        /** Adds a header whose value is two parts joined by a slash. */
        default void put(String name, String left, String right) {
            put(name, left + '/' + right);
        }
    }

    /** Formats headers as HTTP/1.1 lines. */
    private record Lines(StringBuilder out) implements Fields {
        @Override
        public void put(String name, String value) {
            out.append(name).append(": ").append(value).append(LINE_END);
        }

        @Override
        public void put(String name, String left, String right) {
            out.append(name).append(": ").append(left).append('/').append(right).append(LINE_END);
        }
    }

    /** Encodes a complete response. */
    public static ByteBuf encode(
            ByteBufAllocator alloc, RestResponse response, RestRequest request, boolean keepAlive) {
        Content content = Content.of(response, request);
        byte[] head = head(response, request, content, keepAlive);
        int length = request.method().equals(HttpMethod.HEAD) ? 0 : content.bytes().length;
        return alloc.directBuffer(head.length + length).writeBytes(head).writeBytes(content.bytes(), 0, length);
    }

    /** Encodes the head of a streamed response, which is delimited by closing the connection. */
    public static ByteBuf encodeStreamHead(ByteBufAllocator alloc, RestResponse response, RestRequest request) {
        byte[] head = head(response, request, Content.STREAMED, false);
        return alloc.directBuffer(head.length).writeBytes(head);
    }

    /**
     * Builds the head as a string, so that it is copied in bulk. Netty writes text to a direct buffer one character at
     * a time.
     */
    private static byte[] head(RestResponse response, RestRequest request, Content content, boolean keepAlive) {
        StringBuilder out = new StringBuilder(HEADER_BYTES).append("HTTP/1.1 ");
        out.append(response.status().code())
                .append(' ')
                .append(response.status().reasonPhrase())
                .append(LINE_END);
        Lines lines = new Lines(out);
        if (!response.contentType().isEmpty()) {
            lines.put("content-type", response.contentType());
        }
        fields(lines, response, request, content);
        if (!keepAlive) {
            lines.put("connection", "close");
        } else if (request.isHttp10()) {
            lines.put("connection", "keep-alive");
        }
        return ascii(out.append(LINE_END).toString());
    }

    /** Adds the headers that are common to all HTTP versions, except the content type. */
    public static void fields(Fields head, RestResponse response, RestRequest request, Content content) {
        Map<String, String> own = response.headers();
        if (own.isEmpty()) {
            defaultFields(head, response, request, content);
            return;
        }
        Fields unlessReplaced = (name, value) -> {
            if (!own.containsKey(name)) {
                head.put(name, value);
            }
        };
        defaultFields(unlessReplaced, response, request, content);
        own.forEach(head::put);
    }

    private static void defaultFields(Fields head, RestResponse response, RestRequest request, Content content) {
        if (content == Content.STREAMED) {
            head.put("cache-control", "no-cache");
            // Otherwise nginx, a common TLS proxy, would hold events back until its buffer is full.
            head.put("x-accel-buffering", "no");
        } else {
            head.put("content-length", Integer.toString(content.bytes.length));
        }
        if (content.isCompressed) {
            head.put("content-encoding", "gzip");
        }
        if (!response.syncToken().isEmpty()) {
            head.put("upstash-sync-token", response.syncToken());
        }
        if (response.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
                || response.status().equals(HttpResponseStatus.TOO_MANY_REQUESTS)) {
            head.put("retry-after", "1");
        }
        if (response.status().equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
            head.put("allow", "GET, HEAD, POST, PUT, OPTIONS");
        }
        servedByFields(head, response.read());
        corsFields(head, request, content.isCompressible);
    }

    private static void servedByFields(Fields head, @Nullable LastRead read) {
        if (read == null || read.level().isEmpty()) {
            return;
        }
        head.put(SERVED_BY, read.region(), read.node());
        head.put(CONSISTENCY, read.level());
        if (read.stalenessMillis() != Long.MAX_VALUE) {
            head.put(STALENESS, Long.toString(read.stalenessMillis()));
        }
    }

    private static void corsFields(Fields head, RestRequest request, boolean isCompressible) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        boolean isEchoed = origin != null && isVisible(origin);
        if (isCompressible || isEchoed) {
            head.put(
                    "vary",
                    isCompressible && isEchoed ? "accept-encoding, origin" : isEchoed ? "origin" : "accept-encoding");
        }
        if (origin == null || !isEchoed) {
            return;
        }
        head.put("access-control-allow-origin", origin);
        head.put("access-control-allow-credentials", "true");
        head.put("access-control-expose-headers", EXPOSED);
        if (request.method().equals(HttpMethod.OPTIONS)) {
            head.put("access-control-allow-methods", "GET, HEAD, POST, PUT, OPTIONS");
            head.put("access-control-allow-headers", ALLOWED);
            head.put("access-control-max-age", "86400");
        }
    }

    /** Whether text from a client is safe to echo in a response header. */
    private static boolean isVisible(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Whether Accept-Encoding lists gzip with a non-zero weight (RFC 9110 §12.5.3). */
    static boolean acceptsGzip(HttpHeaders headers) {
        for (String accepted : headers.getAll(HttpHeaderNames.ACCEPT_ENCODING)) {
            for (String part : accepted.split(",", -1)) {
                String coding = part.strip();
                int semicolon = coding.indexOf(';');
                String name =
                        semicolon < 0 ? coding : coding.substring(0, semicolon).strip();
                String weight =
                        semicolon < 0 ? "" : coding.substring(semicolon + 1).strip();
                if (name.equalsIgnoreCase("gzip")) {
                    return !ZERO_WEIGHT.matcher(weight).matches();
                }
            }
        }
        return false;
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(body.length / 2);
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(body);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
