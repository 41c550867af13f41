// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A local RESP port and the credentials for it.
 *
 * @param user the user name; for Meridian it may end in a consistency level, as in {@code default+eventual}
 * @param token the password; empty to skip AUTH
 * @param tlsPort the port for TLS clients; Redis has a separate one
 */
public record Target(int port, String user, String token, int tlsPort) {
    public static final String HOST = "127.0.0.1";

    public Target(int port, String user, String token) {
        this(port, user, token, port);
    }

    /** A port that requires no password. */
    public static Target open(int port) {
        return new Target(port, "default", "");
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** The same port, as a user that reads at this consistency level. */
    public Target withConsistency(String level) {
        return new Target(port, "default+" + level, token, tlsPort);
    }

    public Target withTlsPort(int other) {
        return new Target(port, user, token, other);
    }
}
