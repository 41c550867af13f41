// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.link.Credential;
import io.meridian.engine.FailureKind;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.parse.RequestParser;
import io.meridian.rest.transport.RequestRefusals;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.rest.transport.StrictRequestDecoder;
import io.meridian.rest.transport.Timeouts;
import io.meridian.rest.transport.UnsentResponseBudget;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.listener.Proxies;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/1.1 connection or HTTP/2 stream. It assembles requests, and has them served one at a time, in order. While
 * input is waiting for its turn, no more is read. Confined to the event loop.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final StrictRequestDecoder.Refused TOO_MANY_REQUESTS = new StrictRequestDecoder.Refused(
            HttpResponseStatus.TOO_MANY_REQUESTS,
            FailureKind.BUSY
                    .failure("too many requests are in progress at this edge; the request was not run")
                    .line());

    private final Dispatcher dispatcher;
    private final Proxies proxies;
    private final RestLimits limits;
    private final Timeouts timeouts;
    private final ResponseWire wire;
    private final UnsentResponseBudget unsent;
    private final HeadBudget heads;
    private final RequestBody body;
    private final ArrayDeque<Object> input = new ArrayDeque<>(2);
    private @Nullable ChannelHandlerContext context;
    // The current request, from its head to the end of its response; the exchange starts later.
    private @Nullable Responder responder;
    private @Nullable EdgeRequest request;
    private @Nullable Exchange exchange;
    private @Nullable Runnable releaseHead;
    private long declaredLength;
    // Whether more of the current request is to come.
    private boolean isReceiving;
    private boolean isProcessing;
    private boolean isDraining;
    // Whether no further request is served, so that input is discarded.
    private boolean isFinished;

    ClientConnection(
            Dispatcher dispatcher,
            Proxies proxies,
            RestLimits limits,
            Timeouts timeouts,
            ResponseWire wire,
            UnsentResponseBudget unsent,
            HeadBudget heads,
            RequestBody body) {
        this.dispatcher = dispatcher;
        this.proxies = proxies;
        this.limits = limits;
        this.timeouts = timeouts;
        this.wire = wire;
        this.unsent = unsent;
        this.heads = heads;
        this.body = body;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) {
        if (isFinished) {
            ReferenceCountUtil.release(part);
        } else {
            input.add(part);
            process();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            if (exchange != null) {
                exchange.onClientWritable();
            }
            process();
        }
    }

    /** Consumes as much of the waiting input as the current request, or the next, can take. */
    void process() {
        if (isProcessing) {
            return;
        }
        isProcessing = true;
        try {
            while (!input.isEmpty() && wantsInput()) {
                Object part = input.remove();
                try {
                    accept(part);
                } finally {
                    ReferenceCountUtil.release(part);
                }
            }
        } finally {
            isProcessing = false;
        }
        context().channel().config().setAutoRead(input.isEmpty());
    }

    private boolean wantsInput() {
        if (responder == null) {
            return !wire.isPipelined() || context().channel().isWritable();
        }
        return isReceiving && (exchange == null || exchange.acceptsBody());
    }

    private void accept(Object part) {
        if (part instanceof StrictRequestDecoder.Refused refused) {
            refuse(refused);
        } else if (((HttpObject) part).decoderResult().isFailure()) {
            refuse(RequestRefusals.ofMalformed(
                    ((HttpObject) part).decoderResult().cause(), limits));
        } else {
            if (part instanceof HttpRequest head) {
                acceptHead(head);
            }
            if (part instanceof HttpContent content && !isFinished) {
                acceptContent(content);
            }
        }
    }

    private void acceptHead(HttpRequest head) {
        timeouts.onHeader();
        isReceiving = true;
        RestRequest parsed = RestRequest.of(head, Optional.empty(), ClientOrigin.UNKNOWN, null);
        responder = new Responder(this, context(), wire, unsent, parsed);
        releaseHead = heads.tryAdmit(head, !wire.isPipelined());
        if (releaseHead == null) {
            refuse(TOO_MANY_REQUESTS);
            return;
        }
        if (!RequestRefusals.hasSupportedFraming(head.headers())) {
            refuse(RequestRefusals.UNSUPPORTED_FRAMING);
            return;
        }
        if (!TunnelRequest.isEncodable(head)) {
            refuse(badRequest(StrictRequestDecoder.MALFORMED));
            return;
        }
        Channel channel = context().channel();
        InetSocketAddress client;
        try {
            client = proxies.clientOf(
                    Objects.requireNonNull(Proxies.addressOf(channel)),
                    head.headers().getAll(Proxies.FORWARDED_FOR));
        } catch (IllegalArgumentException malformed) {
            refuse(badRequest("ERR " + malformed.getMessage()));
            return;
        }
        boolean isTls =
                (wire.isPipelined() ? channel : channel.parent()).pipeline().get(SslHandler.class) != null;
        String token = RequestParser.tokenOf(head);
        request =
                new EdgeRequest(parsed, head.uri(), client, isTls, token.isEmpty() ? null : Credential.ofToken(token));
        declaredLength = TunnelRequest.declaredLength(head);
        if (HttpUtil.is100ContinueExpected(head)) {
            wire.sendContinue(context());
        }
    }

    private void acceptContent(HttpContent content) {
        Responder to = Objects.requireNonNull(responder);
        boolean isLast = content instanceof LastHttpContent;
        if (exchange == null && (declaredLength > limits.bodyBytesMax() || !body.tryAdd(content.content()))) {
            // This part waits until a tunnel is ready for it.
            input.addFirst(content.retain());
            dispatcher.stream(Objects.requireNonNull(request), body, declaredLength, to, this::start);
            return;
        }
        if (isLast) {
            isReceiving = false;
            timeouts.onRequest();
        }
        if (exchange != null) {
            exchange.onBody(content.content(), isLast);
        } else if (isLast) {
            dispatcher.serve(Objects.requireNonNull(request), body, to, this::start);
        }
    }

    private void start(Exchange next) {
        exchange = next;
        next.start();
    }

    private static StrictRequestDecoder.Refused badRequest(String line) {
        return new StrictRequestDecoder.Refused(HttpResponseStatus.BAD_REQUEST, line);
    }

    /** Answers a malformed request, which is the last of its connection. */
    private void refuse(StrictRequestDecoder.Refused refused) {
        cancelExchange();
        isReceiving = true;
        Responder to = responder;
        if (to == null) {
            RestRequest unreadable = RestRequest.unreadable(RestResponse.error(refused.status(), refused.line()));
            to = new Responder(this, context(), wire, unsent, unreadable);
        }
        if (to.hasStarted()) {
            exceptionCaught(context(), new DecoderException(refused.line()));
        } else {
            to.respond(Responses.error(to.request(), refused.status(), refused.line()));
        }
    }

    /** Whether another request may follow the current one. */
    boolean mayKeepAlive() {
        return !isReceiving && !isDraining;
    }

    /** Records that the response has no length, and may last as long as the client stays connected. */
    void onStreaming() {
        timeouts.onStreaming(context());
    }

    /** Ends the current request, whose whole response is written. */
    void onAnswered(boolean keepsAlive) {
        responder = null;
        request = null;
        exchange = null;
        body.release();
        if (wire.isPipelined()) {
            // A stream counts until it closes, because its response may remain unread.
            releaseHead();
        }
        context().flush();
        timeouts.onAllAnswered();
        if (!keepsAlive || isDraining) {
            boolean isUnread = isReceiving || !input.isEmpty();
            finish();
            wire.end(context(), isUnread);
        }
        process();
    }

    /** Closes an HTTP/1.1 connection after the current request. */
    void drain() {
        isDraining = true;
        if (responder == null && !isFinished) {
            finish();
            wire.end(context(), true);
        }
    }

    private void finish() {
        isFinished = true;
        input.forEach(ReferenceCountUtil::release);
        input.clear();
        cancelExchange();
        body.release();
    }

    private void releaseHead() {
        if (releaseHead != null) {
            releaseHead.run();
            releaseHead = null;
        }
    }

    private void cancelExchange() {
        Exchange running = exchange;
        exchange = null;
        if (running != null) {
            running.cancel();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        finish();
        releaseHead();
        wire.onClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof Http2Exception || cause instanceof DecoderException) {
            // Omit the message of a decoding error, which contains the input and so may contain a token.
            LOG.debug("{}: {}", ctx.channel().remoteAddress(), cause.getClass());
        } else {
            LOG.error(
                    "closing the connection from {} after an internal error",
                    ctx.channel().remoteAddress(),
                    cause);
        }
        finish();
        wire.fail(ctx, cause);
    }
}
