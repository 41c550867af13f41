// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import io.meridian.router.listener.ClientPort;
import io.netty.channel.Channel;

/** Serves the clients of one port. The port itself handles the PROXY protocol, TLS and the connection limit. */
public interface Frontend extends AutoCloseable {
    ClientPort.Protocol protocol();

    /**
     * Takes no further request from a client, and closes its connection once the requests in flight are answered. Runs
     * on the connection's event loop.
     */
    void drain(Channel client);

    /** Releases what the clients shared, after all of them have been disconnected. */
    @Override
    default void close() {}
}
