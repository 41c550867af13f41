// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Ports for programs that must know theirs before they start. */
final class FreePorts {
    // The UDP ports of the same numbers: while these are held, no other test process gives the port.
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();
    // Below those that Linux gives to connections, so that none of them takes one meanwhile.
    private static int next = ThreadLocalRandom.current().nextInt(12_000, 19_000);

    private FreePorts() {}

    static synchronized int next() throws IOException {
        while (true) {
            int port = next++;
            try {
                CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port).close();
                return port;
            } catch (BindException _) {
                // Somebody has it: the next one.
            }
        }
    }
}
