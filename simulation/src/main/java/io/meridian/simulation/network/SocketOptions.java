// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.Set;

/** The options of a channel, which are accepted and have no effect. */
final class SocketOptions {
    static final Set<SocketOption<?>> SUPPORTED = Set.of(
            StandardSocketOptions.SO_KEEPALIVE,
            StandardSocketOptions.SO_RCVBUF,
            StandardSocketOptions.SO_REUSEADDR,
            StandardSocketOptions.SO_SNDBUF,
            StandardSocketOptions.TCP_NODELAY);

    private SocketOptions() {}

    static <T> T valueOf(SocketOption<T> option) {
        return option.type().cast(option.type().equals(Boolean.class) ? (Object) true : (Object) Endpoint.WINDOW_BYTES);
    }
}
