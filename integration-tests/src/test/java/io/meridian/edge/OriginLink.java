// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.server.demo.DelayingProxy;
import io.meridian.testkit.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The network between an edge and one origin, which a test can delay, cut or break. */
public final class OriginLink implements AutoCloseable {
    private final int port = Ports.next();
    private final InetSocketAddress origin;
    private @Nullable DelayingProxy proxy;
    private volatile long oneWayNanos;
    private volatile boolean isCut;

    public OriginLink(InetSocketAddress origin) {
        this.origin = origin;
        heal();
    }

    /** The loopback port at which the edge reaches the origin. */
    public int port() {
        return port;
    }

    public void roundTripMillis(long millis) {
        oneWayNanos = TimeUnit.MILLISECONDS.toNanos(millis) / 2;
    }

    /** Holds back all bytes in both directions. Connections stay open, and new ones are accepted. */
    public void cut() {
        isCut = true;
    }

    /** Closes all connections, loses the bytes that were held back, and refuses new connections. */
    public synchronized void refuse() {
        if (proxy != null) {
            proxy.close();
            proxy = null;
        }
    }

    /** Ends a cut or a refusal. The bytes that were held back arrive. */
    public synchronized void heal() {
        isCut = false;
        try {
            if (proxy == null) {
                proxy = new DelayingProxy(port, () -> Optional.of(origin), () -> isCut ? Long.MAX_VALUE : oneWayNanos);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        refuse();
    }
}
