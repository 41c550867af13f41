// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.simulation.client.HttpMessage;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Listener;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The destination of all messages of the queue. */
public final class Receiver {
    private static final int PORT = 3000;

    private final Cluster cluster;
    private final Set<String> received = new LinkedHashSet<>();

    Receiver(Cluster cluster) {
        this.cluster = cluster;
    }

    String url() {
        return "http://" + cluster.harnessHost().address().getHostAddress() + ":" + PORT + "/hook";
    }

    void start() {
        Scheduler scheduler = cluster.scheduler();
        scheduler.spawn(scheduler.harness(), "receiver", () -> {
            try {
                Listener listener = cluster.network().listen(PORT);
                while (listener.isOpen()) {
                    BlockingSocket socket = new BlockingSocket(scheduler, listener.accept(), Duration.ofHours(1));
                    scheduler.spawn(scheduler.harness(), "delivery", () -> serve(socket));
                }
            } catch (BindException impossible) {
                throw new UncheckedIOException(impossible);
            }
        });
    }

    private void serve(BlockingSocket socket) {
        try (socket) {
            while (true) {
                received.add(HttpMessage.read(socket).body());
                socket.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
            }
        } catch (IOException _) {
            // The node has closed the connection, or has crashed.
        }
    }

    /** The bodies of all messages so far, each once. */
    public List<String> received() {
        return List.copyOf(received);
    }
}
