// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Hands a connection that starts with {@code MERIDIAN EDGE HTTP} to the REST server. It removes itself after the first
 * bytes of any connection, so the bytes behind that command never reach the RESP decoder.
 */
final class TunnelSwitch extends ByteToMessageDecoder {
    private static final AsciiString COMMAND = AsciiString.of("*3\r\n$8\r\nMERIDIAN\r\n$4\r\nEDGE\r\n$4\r\nHTTP\r\n");
    private static final byte[] OK = AsciiString.of("+OK\r\n").toByteArray();

    private final RespConnection connection;
    private final Function<Channel, Optional<Reply.Failure>> handOver;

    /**
     * @param connection the next handler
     * @param handOver appends the REST server's handlers, or returns an error
     */
    TunnelSwitch(RespConnection connection, Function<Channel, Optional<Reply.Failure>> handOver) {
        this.connection = connection;
        this.handOver = handOver;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int count = Math.min(in.readableBytes(), COMMAND.length());
        for (int i = 0; i < count; i++) {
            if (Character.toUpperCase(in.getUnsignedByte(in.readerIndex() + i)) != COMMAND.charAt(i)) {
                ctx.pipeline().remove(this);
                return;
            }
        }
        if (count == COMMAND.length()) {
            in.skipBytes(count);
            handOver.apply(ctx.channel()).ifPresentOrElse(connection::refuse, () -> switchToHttp(ctx));
            ctx.pipeline().remove(this);
        }
    }

    private void switchToHttp(ChannelHandlerContext ctx) {
        // This ends the RESP session, and leaves the socket open.
        connection.channelInactive(ctx);
        ctx.pipeline().remove(connection);
        var _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(OK), ctx.voidPromise());
        ctx.fireChannelActive();
    }
}
