// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.resp.RespLoop;
import io.meridian.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Collects what is written to a channel, so that a pipeline takes few buffers. Confined to the event loop.
 *
 * <p>Limit (edge-resp): Unsent output, to the client or to its origin |
 * {io.netty.channel.WriteBufferWaterMark.DEFAULT_HIGH_WATER_MARK:bytes}, plus one command or cached reply | The other
 * side is not read. The origin applies its own limits to a slow subscriber
 */
final class Output {
    private static final int CHUNK_BYTES = 16 * 1024;
    /** Room for the length line and the line break of an argument. */
    private static final int FRAMING_BYTES = 16;

    private static final short LINE_END = '\r' << 8 | '\n';

    private final Channel channel;
    private final RespLoop loop;
    private @Nullable ByteBuf chunk;
    private boolean needsFlush;
    private long writtenBytes;

    Output(Channel channel, RespLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Whether the peer reads fast enough for more to be written. */
    boolean isWritable() {
        return channel.isWritable();
    }

    /** The total that was passed to the channel. */
    long writtenBytes() {
        return writtenBytes;
    }

    void write(Reply reply, int protocol) {
        RespWriter writer = loop.borrow();
        writer.write(reply, protocol);
        // A channel frees only whole buffers.
        for (int from = 0; from < writer.length(); from += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, writer.length() - from);
            reserve(length).writeBytes(writer.array(), from, length);
            submitIfFull();
        }
        loop.recycle(writer);
    }

    /** Writes a command as an array, even if it was inline, so that the origin cannot split it differently. */
    void write(Args line) {
        ByteBuf out = reserve(line.byteCount() + FRAMING_BYTES * (line.count() + 1));
        writeLength(out, '*', line.count());
        for (int i = 0; i < line.count(); i++) {
            writeLength(out, '$', line.lengthAt(i));
            out.writeBytes(line.array(), line.startAt(i), line.lengthAt(i)).writeShort(LINE_END);
        }
        submitIfFull();
    }

    private static void writeLength(ByteBuf out, char type, int length) {
        ByteBufUtil.writeAscii(out.writeByte(type), Integer.toString(length));
        out.writeShort(LINE_END);
    }

    void write(ByteBuf bytes, int from, int length) {
        reserve(length).writeBytes(bytes, from, length);
        submitIfFull();
    }

    private ByteBuf reserve(int bytes) {
        if (chunk == null) {
            chunk = channel.alloc().ioBuffer(bytes);
        }
        return chunk.ensureWritable(bytes);
    }

    private void submitIfFull() {
        if (chunk != null && chunk.readableBytes() >= CHUNK_BYTES) {
            submit();
        }
    }

    private void submit() {
        ByteBuf full = chunk;
        if (full != null) {
            chunk = null;
            needsFlush = true;
            writtenBytes += full.readableBytes();
            var _ = channel.write(full);
        }
    }

    /** Sends what has been written. If the channel is closed, it is released instead. */
    void flush() {
        submit();
        if (needsFlush) {
            needsFlush = false;
            channel.flush();
        }
    }

    /** Runs the action once everything written so far has been sent, or the channel has failed. */
    void whenSent(Runnable action) {
        submit();
        needsFlush = true;
        var _ = channel.write(channel.alloc().ioBuffer(0)).addListener(_ -> action.run());
    }

    void flushThen(Runnable action) {
        whenSent(action);
        flush();
    }
}
