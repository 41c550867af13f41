// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.edge.origin.MessageDecoder;
import io.meridian.engine.Args;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.edge.protocol.Progress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a {@link Link}: matches replies to requests, and translates the origin's durations into times on
 * the edge's clock. Confined to its event loop.
 */
final class LinkConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(LinkConnection.class);

    /**
     * Limit (edge-cache): Request on a cache link | {REPLY_TIMEOUT_MILLIS} | The link reconnects, and its reads pass
     * through
     *
     * <p>Longer than an origin's default request timeout, after which it replies with an error.
     */
    private static final long REPLY_TIMEOUT_MILLIS = 15_000;

    /**
     * A replica's time may lag behind its leader's by its staleness, up to this much; see docs/concepts/consistency.md.
     */
    private static final long CLOCK_LAG_MILLIS_MAX = 500;

    /** Receives a connection's events, until it calls {@link #close}. */
    interface Owner {
        void pushed(LinkConnection connection, Reply.Push push);

        void lost(LinkConnection connection);
    }

    private record Request(long sentAtMillis, Consumer<Reply> onReply) {}

    private final Channel channel;
    private final Executor loop;
    private final LongSupplier clockMillis;
    private final Owner owner;
    private final long openedAtMillis;
    private final MessageDecoder decoder = new MessageDecoder(this::received);
    private final Queue<Request> unanswered = new ArrayDeque<>();
    private Position lastParsed = Position.NONE;
    private int silentTicks;
    private boolean isFlushScheduled;
    private boolean hasFilled;
    /** Whether further input must be ignored. */
    private boolean isBroken;

    private boolean isClosed;

    LinkConnection(Channel channel, Executor loop, LongSupplier clockMillis, Owner owner) {
        this.channel = channel;
        this.loop = loop;
        this.clockMillis = clockMillis;
        this.owner = owner;
        this.openedAtMillis = clockMillis.getAsLong();
    }

    Channel channel() {
        return channel;
    }

    long openedAtMillis() {
        return openedAtMillis;
    }

    /** Whether a read has been answered. Before that, an origin ignores reported hits. */
    boolean hasFilled() {
        return hasFilled;
    }

    /** Sends a request. If the connection ends first, the callback is never called. */
    void send(Args request, Consumer<Reply> onReply) {
        unanswered.add(new Request(clockMillis.getAsLong(), onReply));
        ByteBuf out = channel.alloc().buffer();
        ByteBufUtil.writeAscii(out, "*" + request.count() + "\r\n");
        for (int i = 0; i < request.count(); i++) {
            ByteBufUtil.writeAscii(out, "$" + request.lengthAt(i) + "\r\n");
            out.writeBytes(request.array(), request.startAt(i), request.lengthAt(i));
            ByteBufUtil.writeAscii(out, "\r\n");
        }
        var _ = channel.write(out, channel.voidPromise());
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loop.execute(() -> {
                isFlushScheduled = false;
                channel.flush();
            });
        }
    }

    void read(int number, Args line, Link.ReadListener listener) {
        long sentAtMillis = clockMillis.getAsLong();
        send(EdgeRequests.read(number, line), reply -> {
            if (reply.equals(Fill.TOO_LARGE)) {
                listener.tooLarge();
            } else if (!(reply instanceof Reply.Array array)) {
                listener.refused();
            } else if (array.items().contains(MessageDecoder.SKIPPED)) {
                listener.tooLarge();
            } else {
                hasFilled = true;
                listener.read(readOf(Fill.of(reply), sentAtMillis));
            }
        });
    }

    private OriginRead readOf(Fill fill, long sentAtMillis) {
        long ttlMillis = fill.ttlMillis() - Math.min(fill.stalenessMillis(), CLOCK_LAG_MILLIS_MAX);
        return new OriginRead(
                fill.reply(),
                positionOf(fill.lowerBound()),
                positionOf(fill.upperBound()),
                new Freshness(sentAtMillis, fill.stalenessMillis()),
                sentAtMillis + Math.min(ttlMillis, Long.MAX_VALUE / 2),
                fill.region().intern(),
                fill.node().intern());
    }

    LinkProgress watermarkOf(Progress progress) {
        long atMillis = openedAtMillis + progress.ping() + progress.sincePingMillis();
        return new LinkProgress(
                positionOf(progress.token()),
                new Freshness(Math.min(atMillis, clockMillis.getAsLong()), progress.stalenessMillis()));
    }

    /** Consecutive messages mostly have the same token, which entries then share. */
    private Position positionOf(String token) {
        if (!token.equals(lastParsed.text())) {
            lastParsed = Position.parse(token);
            if (lastParsed.isNone() && !token.isEmpty()) {
                // A reply without its position could take a session back in time.
                throw new CorruptBytesException("an origin's session token has an unknown format");
            }
        }
        return lastParsed;
    }

    /** Sends a ping. Its id is the time since the connection was opened, so the echo needs no table. */
    void ping() {
        send(EdgeRequests.ping(clockMillis.getAsLong() - openedAtMillis), _ -> {});
    }

    /** Ends the connection if the origin is silent. Counting ticks keeps a pause of this process from doing so. */
    void tick(long silentTicksMax) {
        Request oldest = unanswered.peek();
        boolean isOverdue = oldest != null && clockMillis.getAsLong() - oldest.sentAtMillis() > REPLY_TIMEOUT_MILLIS;
        if (++silentTicks > silentTicksMax || isOverdue) {
            lose();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf in) {
        silentTicks = 0;
        decoder.decode(in);
    }

    private void received(Reply message) {
        if (isBroken) {
            return;
        }
        if (message instanceof Reply.Push push) {
            owner.pushed(this, push);
            return;
        }
        Request request = unanswered.poll();
        if (request == null) {
            throw new CorruptBytesException("an origin sent a reply without a request");
        }
        request.onReply().accept(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        lose();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!isBroken && !(cause instanceof IOException)) {
            LOG.warn("closing a cache link to {}", channel.remoteAddress(), cause);
        }
        isBroken = true;
        // A failed write arrives here while the owner is still sending.
        loop.execute(this::lose);
    }

    private void lose() {
        if (!isClosed) {
            close();
            owner.lost(this);
        }
    }

    /** Closes the connection after what has been sent, and reports no more events. */
    void close() {
        isBroken = true;
        isClosed = true;
        unanswered.clear();
        var _ = channel.flush().close();
    }
}
