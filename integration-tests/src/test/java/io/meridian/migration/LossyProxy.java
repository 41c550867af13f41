// SPDX-License-Identifier: Apache-2.0
package io.meridian.migration;

import io.meridian.testkit.Link;
import io.meridian.testkit.Link.Action;
import io.meridian.testkit.TcpProxy;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy that closes the connection instead of forwarding every n-th integer reply. */
final class LossyProxy implements AutoCloseable {
    private static final int RECORDED_BYTES = 1 << 16;

    private final AtomicInteger integerReplies = new AtomicInteger();
    private final ByteArrayOutputStream firstBytes = new ByteArrayOutputStream();
    private final int every;
    private final TcpProxy proxy;

    LossyProxy(InetSocketAddress server, int every) {
        this.every = every;
        this.proxy = TcpProxy.open(server, Link.filtered(this::onRequest), Link.filtered(this::onReply));
    }

    private Action onRequest(byte[] request) {
        if (firstBytes.size() < RECORDED_BYTES) {
            firstBytes.writeBytes(request);
        }
        return Action.FORWARD;
    }

    private Action onReply(byte[] reply) {
        return reply[0] == ':' && integerReplies.incrementAndGet() % every == 0 ? Action.CLOSE : Action.FORWARD;
    }

    int port() {
        return proxy.port();
    }

    /** Returns the number of dropped replies. */
    int lost() {
        return integerReplies.get() / every;
    }

    /** Returns the first bytes that clients sent. */
    String firstBytes() {
        return firstBytes.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
