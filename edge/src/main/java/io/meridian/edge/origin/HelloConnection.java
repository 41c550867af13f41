// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A connection that sends {@code MERIDIAN EDGE HELLO}, one at a time. Confined to its event loop. */
final class HelloConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int LINE_BYTES_MAX = 1_024;

    /** @param reason why the origin is not ready, for the log */
    record Response(Health health, String reason) {}

    private final Channel channel;
    private @Nullable Promise<Response> pending;
    // The state of the reply being read: an array of names and values, none of which contains a line break.
    private long missingElements;
    private String previousLine = "";
    private boolean isReady;

    private HelloConnection(Channel channel) {
        this.channel = channel;
    }

    static HelloConnection on(Channel channel) {
        HelloConnection connection = new HelloConnection(channel);
        channel.pipeline().addLast(new LineBasedFrameDecoder(LINE_BYTES_MAX, true, true), connection);
        return connection;
    }

    Channel channel() {
        return channel;
    }

    /** Sends the command. The future fails if the connection ends first, and has no timeout. */
    Future<Response> send(List<String> words) {
        Promise<Response> response = channel.eventLoop().newPromise();
        pending = response;
        missingElements = 1;
        isReady = false;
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
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) throws IOException {
        String line = frame.toString(StandardCharsets.US_ASCII);
        if (previousLine.startsWith("$") || line.startsWith(":") || line.startsWith("+") || line.equals("$-1")) {
            isReady |= previousLine.equals("ready") && line.equals(":1");
            missingElements--;
        } else if (line.startsWith("*")) {
            missingElements += Math.max(0, Integer.parseInt(line.substring(1))) - 1;
        } else if (line.startsWith("-")) {
            complete(refusal(line.substring(1)));
        } else if (!line.startsWith("$")) {
            throw new IOException("it does not speak RESP; is this its RESP port?");
        }
        previousLine = line.equals("$-1") ? "" : line;
        if (missingElements == 0) {
            complete(isReady ? new Response(Health.READY, "") : new Response(Health.NOT_READY, "it is not ready"));
        }
    }

    private static Response refusal(String error) {
        if (error.startsWith("NOAUTH") || error.startsWith("ERR unknown")) {
            return new Response(Health.TOO_OLD, "it lacks MERIDIAN EDGE; upgrade it to a release with edge nodes");
        }
        return new Response(error.startsWith("NOPERM") ? Health.FORBIDDEN : Health.DOWN, "it replied " + error);
    }

    private void complete(Response response) {
        if (pending != null) {
            pending.trySuccess(response);
        }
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
