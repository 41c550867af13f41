// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.resp.ConnectionFaults;
import io.meridian.resp.RespLoop;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.WriteProgress;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One RESP client's socket: feeds its input to the session, applies backpressure, and closes it. Confined to the event
 * loop.
 *
 * <p>Every event ends in {@link #advance}, which does whatever has become possible.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter {
    /** How long a client that holds memory may neither send nor read. */
    private static final long STALL_MILLIS = 10_000;

    private static final long LINGER_MILLIS = 5_000;

    private final Channel channel;
    private final Client client;
    private final ProxySession session;
    private final ClientInput input;
    private final WriteProgress progress;
    private @Nullable Future<?> timer;
    // Changes whenever the client sends, or has read enough for the edge to write again.
    private long activity;
    private boolean isInputShutdown;
    private boolean isClosing;
    private boolean isLingering;

    ClientConnection(RespContext services, RespLoop loop, ReplyMemory.Budgets budgets, Channel channel) {
        this.channel = channel;
        this.client = new Client(channel, loop, budgets, this::advance);
        this.session = new ProxySession(services, client);
        this.input = new ClientInput(session, client, services.settings().requestBytesMax());
        this.progress = new WriteProgress(channel, client.output()::writtenBytes);
        WriteProgress.relayInSmallSteps(channel);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!session.isEnding()) {
                activity++;
                session.inputArrived();
                input.receive(bytes);
                updateAutoRead();
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        advance();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            activity++;
            // This may be the middle of a write.
            client.resume();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            isInputShutdown = true;
            if (isLingering) {
                close();
            } else {
                advance();
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    /** Takes no further command, and closes the connection once those in flight are answered. */
    void drain() {
        session.end();
        advance();
    }

    private void advance() {
        if (isClosing) {
            return;
        }
        try {
            session.advance();
            if (input.resume()) {
                // An event loop runs tasks from execute() before it polls its sockets again, but not scheduled tasks.
                var _ = channel.eventLoop().schedule(this::advance, 1, TimeUnit.NANOSECONDS);
            } else if (isInputShutdown && (!input.isWaiting() || session.isBlocked())) {
                session.end();
            }
            if (session.isEnding()) {
                input.release();
            }
            session.flush();
            if (session.isFinished()) {
                closeAfterFlush();
            }
            updateAutoRead();
            watchIfNeeded();
        } catch (RuntimeException | OutOfMemoryError failed) {
            fail(failed);
        }
    }

    private void updateAutoRead() {
        if (!isInputShutdown) {
            channel.config().setAutoRead(input.wantsMore(channel.isWritable()));
        }
    }

    // ---------------------------------------------------------------- stalled clients

    private void watchIfNeeded() {
        boolean holdsMemory = isClosing
                || isNotReading()
                || input.holdsBudget()
                || client.memory().awaitsReading();
        if (timer == null && !isLingering && channel.isOpen() && holdsMemory) {
            long activityBefore = activity;
            progress.mark();
            timer = channel.eventLoop().schedule(() -> check(activityBefore), STALL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isNotReading() {
        return !channel.isWritable() && input.isWaiting();
    }

    private void check(long activityBefore) {
        boolean isIdle = !progress.hasAdvanced() && activity == activityBefore;
        timer = null;
        boolean blocksOthers = input.blocksOthers() || client.memory().awaitsReading();
        if (isIdle && (isClosing || blocksOthers || (isNotReading() && !input.wantsMore(false)))) {
            close();
        } else {
            updateAutoRead();
            watchIfNeeded();
        }
    }

    // ---------------------------------------------------------------- closing

    /**
     * Shuts down the output after the last reply, and discards input until the client closes its side. Closing a socket
     * with unread input would reset it, and lose the replies in flight.
     */
    private void closeAfterFlush() {
        isClosing = true;
        session.close();
        client.output().flushThen(() -> {
            if (isInputShutdown || !channel.isActive()) {
                close();
            } else {
                isLingering = true;
                cancelTimer();
                timer = channel.eventLoop().schedule(this::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
                ClientTls.shutdownOutput((DuplexChannel) channel);
            }
        });
    }

    private void close() {
        var _ = channel.close();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isClosing = true;
        cancelTimer();
        session.close();
        input.release();
        client.output().flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        ConnectionFaults.log(ClientPort.clientText(channel), cause);
        isClosing = true;
        session.close();
        close();
    }
}
