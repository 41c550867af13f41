// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.RequestTarget;
import io.meridian.http.Takeover;
import io.meridian.rest.transport.BodyBudget;
import io.meridian.rest.transport.LentWire;
import io.meridian.rest.transport.Timeouts;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One REST request on a connection that another port has lent. Like an HTTP/2 stream, it has a {@link RestConnection}
 * and a session of its own. Confined to the event loop.
 *
 * <p>It keeps reading while the request runs, to notice a disconnect. A pipelined request is therefore dropped, and
 * the connection closes after the response, which tells the client to send it again.
 *
 * <p>Limit (management): Bodies and responses of a [database's REST API](../guides/databases.md#a-databases-rest-api)
 * at the console port | Those of the REST port, from the same budgets. No body is buffered before the caller and the
 * database are checked | As on the REST port
 *
 * <p>Limit (management): Requests pipelined behind one to a database's REST API | None | They are dropped, and the
 * connection closes after the response
 */
final class MountedRequest extends ChannelInboundHandlerAdapter {
    /** How often the credential of an event stream or a blocked command is checked. */
    private static final long CHECK_MILLIS = 500;

    private final RestServer server;
    private final Admission admission;
    private final Takeover.Loan loan;
    private final BooleanSupplier isStopping;
    private final BodyBudget budget;
    private final LentWire wire;
    private final RestConnection connection;
    private final List<ChannelHandler> handlers;
    /** Handling a part may turn auto-read on, which delivers the next part before the call has returned. */
    private final ArrayDeque<HttpObject> undelivered = new ArrayDeque<>();

    private @Nullable Future<?> checks;
    private boolean isDelivering;
    private boolean wantsKeepAlive;
    private boolean isComplete;
    private boolean isEnded;

    MountedRequest(RestServer server, Admission admission, Takeover.Loan loan, BooleanSupplier isStopping) {
        this.server = server;
        this.admission = admission;
        this.loan = loan;
        this.isStopping = isStopping;
        var channel = loan.input().channel();
        Timeouts timeouts = server.newTimeouts();
        this.budget = new BodyBudget(channel, server.router().requestBudget(), () -> isEnded);
        this.wire = new LentWire(loan.headers(), this::end);
        this.connection = new RestConnection(
                server,
                server.router().loopContext(channel.eventLoop()),
                timeouts,
                server.jsonOf(channel.eventLoop()),
                wire,
                budget,
                admission);
        this.handlers = List.of(this, budget, timeouts, connection);
    }

    void start(String path) {
        ChannelHandlerContext input = loan.input();
        handlers.reversed().forEach(handler -> input.pipeline().addAfter(input.name(), null, handler));
        checks =
                input.executor().scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        ChannelHandlerContext own = input.pipeline().context(this);
        own.fireChannelActive();
        HttpRequest head = (HttpRequest) loan.received().getFirst();
        wantsKeepAlive = HttpUtil.isKeepAlive(head);
        undelivered.add(asOnRestPort(head, path));
        undelivered.addAll(loan.received().subList(1, loan.received().size()));
        deliver(own);
        budget.read(true);
    }

    private static HttpRequest asOnRestPort(HttpRequest head, String path) {
        String query = RequestTarget.query(head.uri());
        HttpRequest request = new DefaultHttpRequest(
                head.protocolVersion(),
                head.method(),
                query.isEmpty() ? path : path + "?" + query,
                // Without an origin, the response has no CORS headers. A service must not pass the credential on.
                head.headers().copy().remove(HttpHeaderNames.ORIGIN).remove(HttpHeaderNames.AUTHORIZATION));
        // The RestConnection ends with this request. The wire decides whether the socket stays open.
        HttpUtil.setKeepAlive(request, false);
        return request;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) {
        undelivered.add((HttpObject) part);
        deliver(ctx);
    }

    private void deliver(ChannelHandlerContext ctx) {
        if (isDelivering) {
            return;
        }
        isDelivering = true;
        for (HttpObject part = undelivered.poll(); part != null; part = undelivered.poll()) {
            if (isComplete || isEnded) {
                wire.setReusable(false);
                ReferenceCountUtil.release(part);
                continue;
            }
            if (part instanceof LastHttpContent) {
                isComplete = true;
                wire.setReusable(wantsKeepAlive && part.decoderResult().isSuccess());
            }
            ctx.fireChannelRead(part);
        }
        isDelivering = false;
    }

    private void check() {
        // A request that is still arriving is checked when it starts, and gets an error response.
        if (isComplete && !admission.isValid().getAsBoolean()) {
            connection.kill();
        } else if (isStopping.getAsBoolean()) {
            server.eventStreams(loan.input().executor()).endAll();
            connection.abortWaits(
                    server.router().loopContext(loan.input().channel().eventLoop()));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    /** Closes the session, releases the budgets, and returns the connection. */
    private void end() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        if (checks != null) {
            checks.cancel(false);
        }
        var pipeline = loan.input().pipeline();
        pipeline.context(this).fireChannelInactive();
        handlers.forEach(pipeline::remove);
        loan.onEnd().run();
    }
}
