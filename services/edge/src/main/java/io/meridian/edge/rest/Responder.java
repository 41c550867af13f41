// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.engine.Casing;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.rest.transport.UnsentResponseBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2Headers;
import java.nio.charset.StandardCharsets;

/** Writes the response to one request: the edge's own, or an origin's as it arrives. Confined to the event loop. */
final class Responder implements CachedReads.Recipient {
    private final ClientConnection client;
    private final ChannelHandlerContext context;
    private final ResponseWire wire;
    private final UnsentResponseBudget unsent;
    private final RestRequest request;
    private boolean hasStarted;
    private boolean keepsAlive;

    Responder(
            ClientConnection client,
            ChannelHandlerContext context,
            ResponseWire wire,
            UnsentResponseBudget unsent,
            RestRequest request) {
        this.client = client;
        this.context = context;
        this.wire = wire;
        this.unsent = unsent;
        this.request = request;
    }

    RestRequest request() {
        return request;
    }

    EventLoop loop() {
        return context.channel().eventLoop();
    }

    /** Runs an action for this request on its event loop. Safe for any thread. */
    @Override
    public void execute(Runnable action) {
        loop().execute(() -> orAbort(action));
    }

    /** Runs an action for this request. If it throws, the client must not wait forever. */
    void orAbort(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failed) {
            client.exceptionCaught(context, failed);
        }
    }

    /** Whether the client is an HTTP/2 stream. */
    private boolean isMultiplexed() {
        return !wire.isPipelined();
    }

    /** Whether a response of this size may wait in memory for the client to read it. */
    @Override
    public boolean canHold(long bytes) {
        return wire.mayRespond(true) && unsent.hasCapacity(bytes);
    }

    boolean isWritable() {
        return context.channel().isWritable();
    }

    /** Whether part of a response was written, so that no other can be. */
    boolean hasStarted() {
        return hasStarted;
    }

    /** Asks for more of a streamed request body. */
    void resumeBody() {
        client.process();
    }

    void respond(RestResponse response) {
        begin(true);
        wire.writeResponse(
                context,
                response,
                request,
                keepsAlive,
                unsent.charge(response.body().bytes().length(), context));
        client.onAnswered(keepsAlive);
    }

    private void begin(boolean hasLength) {
        hasStarted = true;
        keepsAlive = hasLength && request.keepAlive() && client.mayKeepAlive();
    }

    /**
     * Writes the head of an origin's response. Over HTTP/1.1, a response without a length ends with the connection.
     *
     * @param headers without those that describe a connection
     */
    void relayHead(HttpResponseStatus status, HttpHeaders headers) {
        boolean hasLength = headers.contains(HttpHeaderNames.CONTENT_LENGTH);
        begin(hasLength);
        var _ = context.write(isMultiplexed() ? http2Head(status, headers) : http1Head(status, headers));
        if (!hasLength) {
            client.onStreaming();
            context.flush();
        }
    }

    private static DefaultHttp2HeadersFrame http2Head(HttpResponseStatus status, HttpHeaders headers) {
        Http2Headers head = new DefaultHttp2Headers(false).status(status.codeAsText());
        headers.forEach(header -> head.add(Casing.lower(header.getKey()), header.getValue()));
        return new DefaultHttp2HeadersFrame(head, false);
    }

    private ByteBuf http1Head(HttpResponseStatus status, HttpHeaders headers) {
        StringBuilder head = new StringBuilder("HTTP/1.1 ").append(status).append("\r\n");
        headers.forEach(header -> TunnelRequest.appendField(head, header.getKey(), header.getValue()));
        if (!keepsAlive || request.isHttp10()) {
            TunnelRequest.appendField(head, "connection", keepsAlive ? "keep-alive" : "close");
        }
        return Unpooled.wrappedBuffer(head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Writes the next part of an origin's response. The caller releases the buffer. */
    void relayContent(ByteBuf bytes, boolean isLast) {
        // For HTTP/1.1 the wire would close the connection after a last chunk.
        var _ = wire.writeChunk(context, bytes.retain(), isLast && isMultiplexed());
        if (isLast) {
            client.onAnswered(keepsAlive);
        }
    }

    /** Breaks off a response that cannot be completed. */
    void abort(Throwable cause) {
        wire.fail(context, cause);
    }
}
