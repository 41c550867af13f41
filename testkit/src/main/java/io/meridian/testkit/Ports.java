// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Allocates ports below the ephemeral range, so that a restarted server finds its ports still free. */
public final class Ports {
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int TRIES = 1000;
    // Referenced here so that garbage collection does not close them.
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private Ports() {}

    /** Returns a free loopback port; no port is returned twice. */
    public static int next() {
        return first(1);
    }

    /** Returns the first of {@code count} consecutive free ports. */
    public static synchronized int first(int count) {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST - count);
            if (claimAll(port, count)) {
                return port;
            }
        }
        throw new IllegalStateException("no " + count + " free ports between " + LOWEST + " and " + HIGHEST);
    }

    private static boolean claimAll(int first, int count) {
        for (int port = first; port < first + count; port++) {
            if (!claim(port) || !isFree(port)) {
                return false;
            }
        }
        return true;
    }

    /** Holds the UDP port with the same number until this process exits, as a cross-process reservation. */
    private static boolean claim(int port) {
        try {
            return CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException claimed) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
