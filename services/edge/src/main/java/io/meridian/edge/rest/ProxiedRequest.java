// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.origin.NoOriginException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes one request through a tunnel, and its response back, with backpressure in both directions. A request is sent
 * again only if it is repeatable, and the client has seen nothing of the response.
 *
 * <p>Limit (edge-http): Streamed bytes that the other side has not taken |
 * {io.netty.channel.WriteBufferWaterMark.DEFAULT_HIGH_WATER_MARK:bytes} plus one read, per request and direction | The
 * sender is not read. A client that reads nothing for {Timeouts.UNREAD_MILLIS_MAX} is disconnected
 */
final class ProxiedRequest implements Exchange, Tunnel.Listener {
    private static final int ATTEMPTS_MAX = 3;

    /** Gives the probe of a failed origin time to finish, so that the next attempt goes to another. */
    private static final long RETRY_MILLIS = 100;

    private static final Reply.Failure OUTCOME_UNKNOWN =
            FailureKind.UNKNOWN.failure("no answer from the edge's origin, the request may have been applied");

    /**
     * What is sent.
     *
     * @param head encodes the head for a body of the given length
     * @param isStreamed whether the body is only the beginning, and the rest follows with {@link #onBody}
     * @param declaredLength of the whole body; -1 if unknown
     * @param isRepeatable whether sending it twice does no harm
     */
    record Message(
            LongFunction<ByteBuf> head,
            RequestBody body,
            boolean isStreamed,
            long declaredLength,
            boolean isRepeatable) {}

    /** Has a say before the request is sent, and sees the head of the response before the client does. */
    interface Observer {
        /**
         * The error to respond with instead of sending the request on this channel, if any.
         *
         * @param isInProgress whether the request is still using the channel
         */
        Reply.@Nullable Failure beforeSending(Channel origin, BooleanSupplier isInProgress);

        /** May add headers. */
        void onResponse(HttpResponse head);
    }

    private final TunnelPool pool;
    private final EdgeCounters counters;
    private final Message message;
    private final Observer observer;
    private final Responder responder;
    // Null until the request is sent, and once it has ended.
    private @Nullable Tunnel tunnel;
    private int attempts;
    private boolean isSentCompletely;
    private boolean isEnded;

    ProxiedRequest(TunnelPool pool, EdgeCounters counters, Message message, Observer observer, Responder responder) {
        this.pool = pool;
        this.counters = counters;
        this.message = message;
        this.observer = observer;
        this.responder = responder;
    }

    @Override
    public void start() {
        counters.count(EdgeEvent.REST_PASSED);
        attempt(pool.acquire(responder.loop()));
    }

    private void attempt(Future<Tunnel> acquired) {
        attempts++;
        var _ = acquired.addListener(_ -> responder.orAbort(() -> onAcquired(acquired)));
    }

    private void onAcquired(Future<Tunnel> acquired) {
        if (isEnded) {
            if (acquired.isSuccess()) {
                pool.release(acquired.getNow());
            }
        } else if (acquired.isSuccess()) {
            send(acquired.getNow());
        } else if (acquired.cause() instanceof NoOriginException none) {
            failUnavailable(String.valueOf(none.getMessage()));
        } else {
            retry(String.valueOf(acquired.cause().getMessage()));
        }
    }

    private void send(Tunnel open) {
        Reply.Failure refusal = observer.beforeSending(open.channel(), () -> open.equals(tunnel));
        if (refusal != null) {
            pool.release(open);
            fail(refusal);
            return;
        }
        tunnel = open;
        open.begin(this, responder.request().method().equals(HttpMethod.HEAD));
        byte[] body = message.body().bytes();
        open.write(message.head().apply(message.isStreamed() ? message.declaredLength() : body.length));
        write(open, Unpooled.wrappedBuffer(body), !message.isStreamed());
        if (message.isStreamed()) {
            responder.resumeBody();
        }
    }

    @Override
    public boolean acceptsBody() {
        return tunnel != null && tunnel.channel().isWritable();
    }

    @Override
    public void onBody(ByteBuf bytes, boolean isLast) {
        write(Objects.requireNonNull(tunnel), bytes.retain(), isLast);
    }

    private void write(Tunnel open, ByteBuf bytes, boolean isLast) {
        boolean isChunked = message.isStreamed() && message.declaredLength() < 0;
        open.write(isChunked ? TunnelRequest.chunk(bytes) : bytes);
        if (isChunked && isLast) {
            open.write(TunnelRequest.lastChunk());
        }
        isSentCompletely = isLast;
        open.channel().flush();
    }

    @Override
    public void onWritable() {
        if (!isSentCompletely) {
            responder.resumeBody();
        }
    }

    @Override
    public void onHead(HttpResponse head) {
        message.body().release();
        observer.onResponse(head);
        head.headers().remove(HttpHeaderNames.CONNECTION).remove(HttpHeaderNames.TRANSFER_ENCODING);
        responder.relayHead(head.status(), head.headers());
    }

    @Override
    public void onContent(ByteBuf bytes, boolean isLast) {
        Tunnel open = Objects.requireNonNull(tunnel);
        if (isLast) {
            end();
            if (isSentCompletely && open.keepsAlive()) {
                pool.release(open);
            } else {
                open.close();
            }
        }
        responder.relayContent(bytes, isLast);
        if (!isEnded && !responder.isWritable()) {
            open.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void onClientWritable() {
        if (tunnel != null) {
            tunnel.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void onLost() {
        pool.reportLost(Objects.requireNonNull(tunnel));
        tunnel = null;
        if (responder.hasStarted()) {
            end();
            responder.abort(new IOException("the origin's response is incomplete"));
        } else if (message.isRepeatable()) {
            retry("the origin closed the connection");
        } else {
            counters.count(EdgeEvent.UNKNOWN_OUTCOME);
            fail(OUTCOME_UNKNOWN);
        }
    }

    /** Tries again on a new tunnel, because the idle ones may lead to the origin that has just failed. */
    private void retry(String reason) {
        if (attempts == ATTEMPTS_MAX) {
            failUnavailable(reason);
            return;
        }
        Runnable again = () -> {
            if (!isEnded) {
                attempt(pool.open(responder.loop()));
            }
        };
        var _ = responder.loop().schedule(again, attempts * RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void failUnavailable(String reason) {
        counters.count(EdgeEvent.UNAVAILABLE);
        fail(FailureKind.CLUSTERDOWN.failure(reason + "; nothing was applied"));
    }

    private void fail(Reply.Failure failure) {
        end();
        responder.respond(Responses.failure(responder.request(), failure));
    }

    @Override
    public void cancel() {
        Tunnel open = tunnel;
        end();
        if (open != null) {
            open.close();
        }
    }

    private void end() {
        tunnel = null;
        isEnded = true;
    }
}
