// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.AbstractNioChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose socket has taken none of the unwritten responses for a while. Confined to the event loop.
 *
 * <p>Linux reports a socket as writable only once a third of its buffer is free, which can take a slow reader minutes.
 * So a native socket is limited to few unsent bytes, and an NIO socket is written to before each check.
 */
final class WriteTimeout {
    /** By name, because this module does not depend on the native transports. Each ignores the other's option. */
    private static final List<ChannelOption<Long>> TCP_NOTSENT_LOWAT = List.of(
            ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT"),
            ChannelOption.valueOf("io.netty.channel.uring.IoUringChannelOption#TCP_NOTSENT_LOWAT"));

    private static final long UNSENT_BYTES_MAX = 128 << 10;

    private final Channel channel;
    private final long timeoutMillis;
    // Where the output stood when the next check was scheduled; null if none is.
    private @Nullable Position checked;

    private record Position(int buffer, long writtenBytes, long pendingBytes) {}

    WriteTimeout(Channel channel, long timeoutMillis) {
        this.channel = channel;
        this.timeoutMillis = timeoutMillis;
        TCP_NOTSENT_LOWAT.forEach(option -> channel.config().setOption(option, UNSENT_BYTES_MAX));
    }

    /** Watches the output until all of it is written. */
    void watch() {
        if (checked == null) {
            checked = position();
            if (checked != null) {
                var _ = channel.eventLoop().schedule(this::check, timeoutMillis, TimeUnit.MILLISECONDS);
            }
        }
    }

    boolean hasUnwrittenOutput() {
        return position() != null;
    }

    private void check() {
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
            nio.forceFlush();
        }
        Position before = checked;
        checked = null;
        if (before != null && before.equals(position())) {
            var _ = channel.close();
        } else {
            watch();
        }
    }

    /** Null if everything is written. It is read below TLS, which reports no progress within a response. */
    private @Nullable Position position() {
        ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
        return output == null || output.isEmpty()
                ? null
                : new Position(
                        System.identityHashCode(output.current()),
                        output.currentProgress(),
                        output.totalPendingWriteBytes());
    }
}
