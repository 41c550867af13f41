// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies a {@link BodyStream} to a client, one chunk at a time. Confined to the channel's event loop. */
public final class StreamPump {
    private static final Logger LOG = LoggerFactory.getLogger(StreamPump.class);

    /** Frames the chunks for one version of HTTP. */
    public interface Sink {
        /** Writes and flushes a chunk. After the last one, which is empty, it also ends the response. */
        ChannelFuture write(ByteBuf chunk, boolean isLast);

        /** Ends the response prematurely. */
        void abort(Throwable cause);
    }

    private final BodyStream body;
    private final Channel channel;
    private final Sink sink;
    private boolean isClosed;

    private StreamPump(BodyStream body, Channel channel, Sink sink) {
        this.body = body;
        this.channel = channel;
        this.sink = sink;
    }

    /** Starts copying, after the response head was written. For a HEAD request it only ends the response. */
    public static void start(BodyStream body, Channel channel, Sink sink, boolean isHeadRequest) {
        StreamPump pump = new StreamPump(body, channel, sink);
        var _ = channel.closeFuture().addListener(_ -> pump.close());
        if (isHeadRequest) {
            pump.write(Optional.empty());
        } else {
            pump.pull();
        }
    }

    private void pull() {
        if (!isClosed) {
            // Always continue in a new task, so that a stream that is always ready neither recurses nor starves others.
            var _ = CompletableFuture.completedFuture(body)
                    .thenCompose(BodyStream::next)
                    .thenAcceptAsync(this::write, channel.eventLoop())
                    .exceptionally(failure -> {
                        channel.eventLoop().execute(() -> abort(failure));
                        return null;
                    });
        }
    }

    private void abort(Throwable cause) {
        if (!isClosed) {
            LOG.warn("streamed HTTP response failed", cause);
            close();
            sink.abort(cause);
        }
    }

    private void write(Optional<byte[]> chunk) {
        if (isClosed) {
            return;
        }
        if (chunk.isEmpty()) {
            close();
            var _ = sink.write(Unpooled.EMPTY_BUFFER, true);
            return;
        }
        var _ = sink.write(Unpooled.wrappedBuffer(chunk.get()), false).addListener(written -> {
            if (written.isSuccess()) {
                pull();
            } else {
                close();
                var _ = channel.close();
            }
        });
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            try {
                body.close();
            } catch (RuntimeException failure) {
                LOG.error("cannot close a streamed HTTP response", failure);
            }
        }
    }
}
