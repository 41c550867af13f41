// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a client that reads slowly from one that has stopped. It does work only when asked. Confined to the event loop.
 *
 * <p>Linux reports a socket as writable only once a third of its send buffer is free, which can take a slow reader
 * minutes. So a native socket is asked how much its peer has acknowledged, and an NIO socket, which cannot be asked, is
 * offered the pending output. Both work below TLS.
 */
public final class WriteProgress {
    private static final Logger LOG = LoggerFactory.getLogger(WriteProgress.class);

    // From linux/tcp.h.
    private static final int SOL_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int TCP_NOTSENT_LOWAT = 25;
    private static final int TCPI_BYTES_ACKED_OFFSET = 120;

    private static final int RELAY_UNSENT_BYTES_MAX = 128 << 10;

    private final Channel channel;
    private final LongSupplier writtenBytes;
    private boolean hasControlFrames;
    private long sentBytes;
    private long acknowledgedBytes;

    /** @param writtenBytes the total that was written to the channel */
    public WriteProgress(Channel channel, LongSupplier writtenBytes) {
        this.channel = channel;
        this.writtenBytes = writtenBytes;
    }

    /** Declares that the channel also sends bytes that the total omits, and that sending those is not progress. */
    public void ignoreControlFrames() {
        hasControlFrames = true;
    }

    /** Starts a period. */
    public void mark() {
        sentBytes = writtenBytes.getAsLong() - unsentBytes(channel);
        acknowledgedBytes = acknowledgedBytes();
    }

    /** Returns whether the client has taken output in this period, and starts the next. It may complete writes. */
    public boolean hasAdvanced() {
        if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio && unsentBytes(channel) > 0) {
            nio.forceFlush();
        }
        long unsent = unsentBytes(channel);
        // Netty adds an overhead per buffer, so a new write lowers this value slightly, and never raises it.
        long sent = writtenBytes.getAsLong() - unsent;
        long acknowledged = unsent > 0 ? acknowledgedBytes() : acknowledgedBytes;
        boolean hasAdvanced = sent > sentBytes || acknowledged > acknowledgedBytes;
        sentBytes = hasControlFrames ? Math.max(sent, sentBytes) : sent;
        acknowledgedBytes = acknowledged;
        return hasAdvanced;
    }

    /** The bytes that the socket has not taken yet, including Netty's overhead per buffer. */
    public static long unsentBytes(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        // Netty counts the first buffer in full until all of it is sent.
        return unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
    }

    /**
     * Makes a proxy's native socket to its client writable after little progress. The proxy then reads from its origin
     * in small steps too, so that the origin sees the client's progress.
     */
    public static void relayInSmallSteps(Channel channel) {
        if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
            try {
                socket.setIntOpt(SOL_TCP, TCP_NOTSENT_LOWAT, RELAY_UNSENT_BYTES_MAX);
            } catch (IOException unsupported) {
                LOG.debug("cannot limit the unsent bytes of {}: {}", channel, unsupported.toString());
            }
        }
    }

    /** 0 if the system does not tell. */
    private long acknowledgedBytes() {
        if (channel.isActive() && channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
            ByteBuffer info = ByteBuffer.allocate(TCPI_BYTES_ACKED_OFFSET + Long.BYTES);
            try {
                socket.getRawOpt(SOL_TCP, TCP_INFO, info);
                return info.order(ByteOrder.nativeOrder()).getLong(TCPI_BYTES_ACKED_OFFSET);
            } catch (IOException unsupported) {
                LOG.debug("cannot read the TCP state of {}: {}", channel, unsupported.toString());
            }
        }
        return 0;
    }
}
