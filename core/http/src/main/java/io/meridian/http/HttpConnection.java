// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of an {@link HttpListener}. It handles one request at a time, and reads the next only after the socket
 * has taken the response. A client that is too slow to send a request, or stops reading a response, is disconnected.
 *
 * <p>Confined to the listener's event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    /** How long input is discarded after a rejection. Closing with unread input resets the connection. */
    private static final long LINGER_MILLIS = 1_000;

    /**
     * Limit (management): Requests with a large body | {LARGE_BODIES_MAX} above {SMALL_BODY_BYTES_MAX} at once, per
     * port. Half are reserved for credentials that the node already knows | 503
     */
    static final int LARGE_BODIES_MAX = 32;

    static final int SMALL_BODY_BYTES_MAX = 32 << 10;

    private final Routes routes;
    private final Semaphore largeBodies;
    private final HttpListener.Options options;

    private @Nullable Future<?> deadline;
    /** The request whose body is arriving. */
    private @Nullable Call call;

    /** The parts of a mounted route's request while its handler runs; otherwise null. */
    private @Nullable List<HttpObject> undecided;

    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private boolean hasLargeBody;
    private boolean isHeadRequest;
    private boolean isHttp10;
    private boolean keepAlive;
    /** Whether the current request is the last one, so that all further input is discarded. */
    private boolean isDiscarding;

    /** @param largeBodies the listener's {@link #LARGE_BODIES_MAX} permits */
    HttpConnection(Routes routes, HttpListener.Options options, Semaphore largeBodies) {
        this.largeBodies = largeBodies;
        this.routes = routes;
        this.options = options;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        startTimeout(context);
        super.channelActive(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        cancelTimeout();
        forgetRequest();
        super.channelInactive(context);
    }

    // ---------------------------------------------------------------- requests

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        // The decoder still emits its buffered input after the client has disconnected.
        if (isDiscarding || !context.channel().isActive()) {
            return;
        }
        if (undecided != null) {
            undecided.add(ReferenceCountUtil.retain(part));
            return;
        }
        try {
            if (part.decoderResult().isFailure()) {
                throw refusalOf(part.decoderResult().cause());
            }
            if (part instanceof HttpRequest head) {
                readHead(context, head);
            }
            if (part instanceof HttpContent content && call != null) {
                readContent(context, call, content);
            }
        } catch (RuntimeException failure) {
            reject(context, options.errors().render(failure));
        }
    }

    private static HttpException refusalOf(Throwable cause) {
        return switch (cause) {
            case TooLongHttpLineException _ ->
                new HttpException(
                        HttpResponseStatus.REQUEST_URI_TOO_LONG,
                        "request line exceeds the limit of " + HttpListener.LINE_BYTES_MAX + " bytes");
            case TooLongHttpHeaderException _ ->
                new HttpException(
                        HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                        "request headers exceed the limit of " + HttpListener.HEADER_BYTES_MAX + " bytes");
            default -> new HttpException(HttpResponseStatus.BAD_REQUEST, "bad request");
        };
    }

    private void readHead(ChannelHandlerContext context, HttpRequest head) {
        isHeadRequest = head.method().equals(HttpMethod.HEAD);
        isHttp10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        keepAlive = HttpUtil.isKeepAlive(head);
        String path = RequestTarget.path(head.uri());
        Routes.Match match = routes.require(head.method(), path);
        Call accepted = Call.accept(
                match.route(),
                new Request(
                        head.method(),
                        path,
                        RequestTarget.query(head.uri()),
                        head.headers(),
                        match.rawParameters(),
                        options.peers().apply(context.channel(), head.headers())));
        if (accepted.route().isMounted()) {
            decideTakeover(context, accepted, head);
            return;
        }
        checkBodySize(accepted, HttpUtil.getContentLength(head, 0L));
        call = accepted;
        // It grows by doubling, so it ends at the limits rather than at twice their size.
        body = new ByteArrayOutputStream(SMALL_BODY_BYTES_MAX / 16);
        if (HttpUtil.is100ContinueExpected(head)) {
            var _ = context.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    /** Runs a mounted route's handler, and reads nothing meanwhile. */
    private void decideTakeover(ChannelHandlerContext context, Call accepted, HttpRequest head) {
        List<HttpObject> received = new ArrayList<>(List.of(head));
        undecided = received;
        cancelTimeout();
        context.channel().config().setAutoRead(false);
        var _ = accepted.run(new byte[0], options.errors())
                .thenAcceptAsync(response -> lendOrReject(context, response, received), context.executor());
    }

    private void lendOrReject(ChannelHandlerContext context, Response response, List<HttpObject> received) {
        undecided = null;
        Response refusal = response;
        if (response.takeover().isPresent() && context.channel().isActive()) {
            try {
                response.takeover()
                        .get()
                        .start(new Takeover.Loan(
                                context.pipeline().context(FlowControlHandler.class),
                                received,
                                response.headers(),
                                () -> awaitRequest(context)));
                return;
            } catch (HttpException refused) {
                refusal = options.errors().render(refused);
            }
        }
        received.forEach(ReferenceCountUtil::release);
        if (context.channel().isActive()) {
            reject(context, refusal);
        }
    }

    private void awaitRequest(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            isHeadRequest = false;
            startTimeout(context);
            context.channel().config().setAutoRead(true);
        }
    }

    private void readContent(ChannelHandlerContext context, Call current, HttpContent content) {
        long size = (long) body.size() + content.content().readableBytes();
        checkBodySize(current, size);
        if (size > SMALL_BODY_BYTES_MAX && !hasLargeBody) {
            // Anyone can make up a credential, and then stall in the middle of a body.
            int reserved = current.handler() instanceof Handler.Unverified ? LARGE_BODIES_MAX / 2 : 0;
            hasLargeBody = largeBodies.availablePermits() > reserved && largeBodies.tryAcquire();
            if (!hasLargeBody) {
                throw new HttpException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE, "this node is handling too many large requests");
            }
        }
        body.writeBytes(ByteBufUtil.getBytes(content.content()));
        if (content instanceof LastHttpContent) {
            byte[] bytes = body.toByteArray();
            // The handler keeps the body, even if the client disconnects.
            int permits = hasLargeBody ? 1 : 0;
            hasLargeBody = false;
            forgetRequest();
            cancelTimeout();
            context.channel().config().setAutoRead(false);
            var _ = current.run(bytes, options.errors())
                    .whenComplete((_, _) -> largeBodies.release(permits))
                    .thenAcceptAsync(response -> respond(context, response), context.executor());
        }
    }

    private static void checkBodySize(Call call, long bytes) {
        int max = call.route().bodyBytesMax();
        if (bytes > max) {
            throw new HttpException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "request body exceeds the limit of " + max + " bytes");
        }
    }

    private void forgetRequest() {
        call = null;
        body = new ByteArrayOutputStream(0);
        if (hasLargeBody) {
            hasLargeBody = false;
            largeBodies.release();
        }
    }

    /** Keeps reading, to notice a disconnect, but drops the bytes before they are decoded. */
    private void discardInput(ChannelHandlerContext context) {
        isDiscarding = true;
        forgetRequest();
        context.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext first, Object bytes) {
                ReferenceCountUtil.release(bytes);
            }
        });
        context.channel().config().setAutoRead(true);
    }

    // ---------------------------------------------------------------- responses

    /** Rejects a request that was not read completely, which makes the rest of the input unusable. */
    private void reject(ChannelHandlerContext context, Response response) {
        keepAlive = false;
        discardInput(context);
        closeAfter(context, LINGER_MILLIS);
        var _ = context.writeAndFlush(encode(response)).addListener(_ -> {
            SslHandler tls = context.pipeline().get(SslHandler.class);
            var _ = tls != null ? tls.closeOutbound() : ((DuplexChannel) context.channel()).shutdownOutput();
        });
    }

    private void respond(ChannelHandlerContext context, Response response) {
        if (!context.channel().isActive()) {
            response.stream().ifPresent(BodyStream::close);
            return;
        }
        if (response.stream().isPresent()) {
            stream(context, response, response.stream().get());
            return;
        }
        var _ = write(context, encode(response)).addListener(sent -> {
            if (!sent.isSuccess() || !keepAlive) {
                var _ = context.close();
            } else {
                awaitRequest(context);
            }
        });
    }

    private FullHttpResponse encode(Response response) {
        ByteBuf content = isHeadRequest ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(response.body());
        FullHttpResponse encoded = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, response.status(), content);
        setHeaders(encoded, response);
        HttpUtil.setContentLength(encoded, response.body().length);
        HttpUtil.setKeepAlive(encoded, keepAlive);
        return encoded;
    }

    private static void setHeaders(HttpResponse encoded, Response response) {
        if (!response.contentType().isEmpty()) {
            encoded.headers().set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
        }
        encoded.headers().set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
        response.headers().forEach(encoded.headers()::set);
    }

    private void stream(ChannelHandlerContext context, Response response, BodyStream stream) {
        discardInput(context);
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, response.status());
        setHeaders(head, response);
        // Chunked encoding lets the client tell a complete body from an aborted one.
        HttpUtil.setTransferEncodingChunked(head, !isHttp10 && !isHeadRequest);
        HttpUtil.setKeepAlive(head, false);
        var _ = write(context, head);
        StreamPump.start(
                stream,
                context.channel(),
                new StreamPump.Sink() {
                    @Override
                    public ChannelFuture write(ByteBuf chunk, boolean isLast) {
                        return isLast
                                ? HttpConnection.this
                                        .write(context, LastHttpContent.EMPTY_LAST_CONTENT)
                                        .addListener(ChannelFutureListener.CLOSE)
                                : HttpConnection.this.write(context, new DefaultHttpContent(chunk));
                    }

                    @Override
                    public void abort(Throwable cause) {
                        var _ = context.close();
                    }
                },
                isHeadRequest);
    }

    /** Writes a message, of which the client must read some more within each timeout. */
    private ChannelFuture write(ChannelHandlerContext context, HttpObject message) {
        cancelTimeout();
        ChannelFuture written = context.writeAndFlush(message);
        if (!written.isDone()) {
            requireProgress(context, written);
        }
        return written;
    }

    private void requireProgress(ChannelHandlerContext context, ChannelFuture written) {
        long before = unsentBytes(context);
        Runnable check = () -> {
            // Linux reports a socket as writable only once a third of its buffer is free, but takes bytes earlier.
            if (context.channel().unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
                socket.forceFlush();
            }
            if (written.isDone()) {
                return;
            }
            if (unsentBytes(context) < before) {
                requireProgress(context, written);
            } else {
                var _ = context.close();
            }
        };
        Future<?> timeout = context.executor().schedule(check, options.timeout().toMillis(), TimeUnit.MILLISECONDS);
        deadline = timeout;
        var _ = written.addListener(_ -> timeout.cancel(false));
    }

    private static long unsentBytes(ChannelHandlerContext context) {
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        // Netty counts the first buffer in full until all of it is sent.
        return unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
    }

    // ---------------------------------------------------------------- timeouts and failures

    private void startTimeout(ChannelHandlerContext context) {
        closeAfter(context, options.timeout().toMillis());
    }

    /** Replaces the current deadline. */
    private void closeAfter(ChannelHandlerContext context, long millis) {
        cancelTimeout();
        deadline = context.executor()
                .schedule(
                        () -> {
                            var _ = context.close();
                        },
                        millis,
                        TimeUnit.MILLISECONDS);
    }

    private void cancelTimeout() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A failed TLS handshake arrives wrapped. Anyone can cause one, so it must not fill the log.
        if (!(cause instanceof IOException || cause.getCause() instanceof SSLException)) {
            LOG.warn("a connection to the {} port failed", options.name(), cause);
        }
        var _ = context.close();
    }
}
