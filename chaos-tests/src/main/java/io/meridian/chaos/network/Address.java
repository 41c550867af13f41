// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.network;

import io.meridian.testkit.Ports;
import java.net.InetSocketAddress;

/** The address of a listener. */
public record Address(String host, int port) {
    /** Returns a loopback address that stays free while its node is down. */
    public static Address free() {
        return new Address("127.0.0.1", Ports.next());
    }

    InetSocketAddress toSocketAddress() {
        return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
