// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.link.Position;
import io.meridian.engine.Casing;
import io.meridian.rest.message.EdgeHeaders;
import io.meridian.router.listener.ClientPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Encodes a client's request as HTTP/1.1 for a tunnel. Everything that a signature can cover stays as it is; Netty's
 * encoder would change the bytes of a target that is not ASCII.
 *
 * <p>Clients take turns on a tunnel, so a request must never be read as two. The framing is therefore always the edge's
 * own, and no text from the client can end a line.
 */
final class TunnelRequest {
    private static final String LINE_END = "\r\n";

    /** The headers that describe a connection or frame a body. Host is written separately. */
    private static final Set<String> DROPPED = Set.of(
            "connection",
            "content-length",
            "expect",
            "host",
            "http2-settings",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** The prefixes of the headers that only an edge may send, and of those that Netty's HTTP/2 codec adds. */
    private static final List<String> DROPPED_PREFIXES = List.of("meridian-edge-", "x-http2-");

    private TunnelRequest() {}

    /** Whether a request means the same in HTTP/1.1. HTTP/2 can carry text that HTTP/1.1 cannot. */
    static boolean isEncodable(HttpRequest request) {
        if (request.uri().isEmpty()
                || request.uri().chars().anyMatch(c -> c <= ' ')
                || !isToken(request.method().name())) {
            return false;
        }
        for (Map.Entry<String, String> header : request.headers()) {
            String value = header.getValue();
            if (!isToken(header.getKey()) || value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
                return false;
            }
        }
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        return hosts.stream().allMatch(host -> host.equalsIgnoreCase(hosts.getFirst()));
    }

    private static boolean isToken(String text) {
        return !text.isEmpty() && HttpHeaderValidationUtil.validateToken(text) < 0;
    }

    /** The length that a request declares; -1 if it declares none. The decoders hold the body to it. */
    static long declaredLength(HttpRequest request) {
        return HttpUtil.isTransferEncodingChunked(request) ? -1 : HttpUtil.getContentLength(request, -1L);
    }

    /**
     * Encodes the head of a request that {@link #isEncodable}.
     *
     * @param remembered what the client has seen apart from its own session token
     * @param bodyLength -1 for a chunked body
     */
    static ByteBuf head(EdgeRequest request, List<Position> remembered, long bodyLength) {
        HttpHeaders headers = request.headers();
        StringBuilder head = new StringBuilder(512);
        head.append(request.head().method().name()).append(' ').append(request.target());
        head.append(" HTTP/1.1").append(LINE_END);
        appendField(head, "host", headers.get(HttpHeaderNames.HOST, ""));
        for (Map.Entry<String, String> header : headers) {
            String name = Casing.lower(header.getKey());
            if (!DROPPED.contains(name) && DROPPED_PREFIXES.stream().noneMatch(name::startsWith)) {
                appendField(head, header.getKey(), header.getValue());
            }
        }
        appendField(head, EdgeHeaders.CLIENT, ClientPort.text(request.client()));
        if (request.isTls()) {
            appendField(head, EdgeHeaders.TLS, "1");
        }
        remembered.forEach(position -> appendField(head, EdgeHeaders.SESSION, position.text()));
        if (bodyLength < 0) {
            appendField(head, "transfer-encoding", "chunked");
        } else if (bodyLength > 0 || headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            appendField(head, "content-length", Long.toString(bodyLength));
        }
        return bytesOf(head.append(LINE_END).toString());
    }

    static void appendField(StringBuilder head, CharSequence name, String value) {
        head.append(name).append(": ").append(value).append(LINE_END);
    }

    /** Frames part of a chunked body, and takes over the buffer. An empty chunk would end the body. */
    static ByteBuf chunk(ByteBuf bytes) {
        return bytes.isReadable()
                ? Unpooled.wrappedBuffer(
                        bytesOf(Integer.toHexString(bytes.readableBytes()) + LINE_END), bytes, bytesOf(LINE_END))
                : bytes;
    }

    static ByteBuf lastChunk() {
        return bytesOf("0" + LINE_END + LINE_END);
    }

    /** The decoders give one character for each byte. */
    private static ByteBuf bytesOf(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
