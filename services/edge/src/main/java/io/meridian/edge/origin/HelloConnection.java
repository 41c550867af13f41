// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.router.edge.protocol.EdgeHello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A connection that sends {@code MERIDIAN EDGE HELLO}, one at a time. Confined to its event loop. */
final class HelloConnection extends SimpleChannelInboundHandler<ByteBuf> {
    /** @param reason why the origin is not ready, for the log */
    record Response(Health health, String reason) {}

    private final Channel channel;
    private final MessageDecoder decoder = new MessageDecoder(this::received);
    private @Nullable Promise<Response> pending;

    private HelloConnection(Channel channel) {
        this.channel = channel;
    }

    static HelloConnection on(Channel channel) {
        HelloConnection connection = new HelloConnection(channel);
        channel.pipeline().addLast(connection);
        return connection;
    }

    Channel channel() {
        return channel;
    }

    /** Sends the command. The future fails if the connection ends first, and has no timeout. */
    Future<Response> send(List<String> words) {
        Promise<Response> response = channel.eventLoop().newPromise();
        pending = response;
        // An inline command, because before a login a node accepts no array of more than ten arguments.
        String command = words.stream().map(HelloConnection::quoted).collect(Collectors.joining(" ", "", "\r\n"));
        var _ = channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), command))
                .addListener(written -> {
                    if (!written.isSuccess()) {
                        fail(written.cause());
                    }
                });
        return response;
    }

    private static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
        try {
            decoder.decode(bytes);
        } catch (CorruptBytesException _) {
            fail(new IOException("it does not speak RESP; is this its RESP port?"));
        }
    }

    private void received(Reply reply) {
        if (pending != null) {
            pending.trySuccess(responseOf(reply));
        }
    }

    private static Response responseOf(Reply reply) {
        if (reply instanceof Reply.Failure error) {
            return refusal(error.line());
        }
        return EdgeHello.Response.of(reply)
                .map(hello -> hello.isReady()
                        ? new Response(Health.READY, "")
                        : new Response(Health.NOT_READY, "it is starting, stopping or cut off from its cluster"))
                .orElse(new Response(Health.DOWN, "its reply is not that of a Meridian node"));
    }

    private static Response refusal(String error) {
        if (error.startsWith("NOAUTH") || error.startsWith("ERR unknown")) {
            return new Response(Health.TOO_OLD, "it lacks MERIDIAN EDGE; upgrade it to a release with edge nodes");
        }
        return new Response(error.startsWith("NOPERM") ? Health.FORBIDDEN : Health.DOWN, "it replied " + error);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(new IOException("it closed the connection"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (pending != null) {
            pending.tryFailure(cause);
        }
        var _ = channel.close();
    }
}
