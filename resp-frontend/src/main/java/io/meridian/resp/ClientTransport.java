// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;

/** The ways in which event loops can serve client sockets, fastest first (ADR 0092). */
public enum ClientTransport {
    /** Reads and writes for many connections in one system call. Container runtimes forbid it by default. */
    IO_URING,
    /** Its wake-ups are cheaper than those of the JDK's selector. */
    EPOLL,
    /** The JDK's selector, which works everywhere. */
    NIO;

    /** A full submission queue is submitted early. Rings count against RLIMIT_MEMLOCK, so they are kept small. */
    private static final int RING_ENTRIES = 256;

    /** This transport if the system supports it, otherwise the next one that it does. */
    public ClientTransport orFallback() {
        return isAvailable() ? this : fallback().orFallback();
    }

    /** The next slower transport; NIO has none and returns itself. */
    public ClientTransport fallback() {
        return this == IO_URING ? EPOLL : NIO;
    }

    public boolean isAvailable() {
        return switch (this) {
            // Buffer rings are not used. They indicate Linux 5.19, which also reports whether a socket has more input.
            case IO_URING -> IoUring.isAvailable() && IoUring.isRegisterBufferRingSupported();
            case EPOLL -> Epoll.isAvailable();
            case NIO -> true;
        };
    }

    public IoHandlerFactory handlers() {
        return switch (this) {
            case IO_URING -> IoUringIoHandler.newFactory(RING_ENTRIES);
            case EPOLL -> new HalfCloseEpoll();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    public Class<? extends ServerChannel> channelType() {
        return switch (this) {
            case IO_URING -> IoUringServerSocketChannel.class;
            case EPOLL -> EpollServerSocketChannel.class;
            case NIO -> NioServerSocketChannel.class;
        };
    }
}
