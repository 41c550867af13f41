// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.router.listener.WriteProgress;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.TimeUnit;

/** Writes responses, and closes the connection if its client stops reading. Confined to the event loop. */
final class WriteTimeout {
    private final Channel channel;
    private final long timeoutMillis;
    private final WriteProgress progress;
    private long writtenBytes;
    private boolean isScheduled;

    WriteTimeout(Channel channel, long timeoutMillis) {
        this.channel = channel;
        this.timeoutMillis = timeoutMillis;
        this.progress = new WriteProgress(channel, () -> writtenBytes);
    }

    ChannelFuture write(ByteBuf frame) {
        writtenBytes += frame.readableBytes();
        ChannelFuture written = channel.writeAndFlush(frame);
        watch();
        return written;
    }

    boolean hasUnwrittenOutput() {
        return WriteProgress.unsentBytes(channel) > 0;
    }

    private void watch() {
        if (!isScheduled && hasUnwrittenOutput()) {
            isScheduled = true;
            progress.mark();
            var _ = channel.eventLoop().schedule(this::check, timeoutMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        if (progress.hasAdvanced() || !hasUnwrittenOutput()) {
            isScheduled = false;
            watch();
        } else {
            var _ = channel.close();
        }
    }
}
