// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.uring.IoUringSocketChannel;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Handles the ways in which a client's socket behaves differently on io_uring than on epoll (ADR 0092). */
public final class IoUringSockets {
    private static final long CHECK_MILLIS = 1_000;

    private IoUringSockets() {}

    /** Whether a flush only submits the output, so that unsent bytes right after it do not mean a full socket. */
    public static boolean flushesAsynchronously(Channel channel) {
        return channel instanceof IoUringSocketChannel;
    }

    /**
     * Half-closes a socket; on io_uring only once its pending output is sent. With a send in flight, Netty would fail
     * on that send's completion, and could never close the socket.
     */
    static void shutdownOutput(DuplexChannel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (flushesAsynchronously(channel) && first != null) {
            var _ = first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
                var _ = channel.shutdownOutput();
            });
        } else {
            var _ = channel.shutdownOutput();
        }
    }

    /**
     * Closes the connection if it is reset after its client has half-closed it. Nothing polls such a socket, so it
     * would stay open until its next reply, which may never come.
     */
    static void watchForReset(Channel channel) {
        if (channel instanceof IoUringSocketChannel socket) {
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                    ctx.fireUserEventTriggered(event);
                    if (event instanceof ChannelInputShutdownEvent) {
                        checkUntilClosed(socket);
                    }
                }
            });
        }
    }

    private static void checkUntilClosed(IoUringSocketChannel socket) {
        Runnable check = () -> {
            if (socket.isOpen() && hasFailed(socket)) {
                var _ = socket.close();
            }
        };
        var checks =
                socket.eventLoop().scheduleWithFixedDelay(check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        var _ = socket.closeFuture().addListener(_ -> checks.cancel(false));
    }

    private static boolean hasFailed(IoUringSocketChannel channel) {
        try {
            return channel.fd() instanceof Socket socket && socket.getSoError() != 0;
        } catch (IOException _) {
            // A socket that cannot even report its state is unusable.
            return true;
        }
    }
}
