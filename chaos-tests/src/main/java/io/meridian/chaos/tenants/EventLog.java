// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.tenants.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the events of a run. Times count from its creation. Thread-safe. */
final class EventLog {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final long startNanos = System.nanoTime();
    private final ProcessCluster cluster;
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();

    /** A request that is about to be sent. */
    final class Pending {
        private final int tenant;
        private final String node;
        private final long process;
        private final long callNanos;

        private Pending(int tenant, String node) {
            this.tenant = tenant;
            this.node = node;
            this.process = processOf(node);
            this.callNanos = nanos();
        }

        Event end(Kind kind, Outcome outcome, String token, String value, List<String> values, String error) {
            long returnNanos = nanos();
            long same = processOf(node) == process ? process : 0;
            Event event =
                    new Event(kind, tenant, node, same, callNanos, returnNanos, outcome, token, value, values, error);
            events.add(event);
            return event;
        }
    }

    EventLog(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    long nanos() {
        return System.nanoTime() - startNanos;
    }

    Pending begin(int tenant, String node) {
        return new Pending(tenant, node);
    }

    /** The id of a node's process; 0 while it is down. */
    long processOf(String node) {
        try {
            return cluster.process(node).pid();
        } catch (IllegalStateException down) {
            return 0;
        }
    }

    /** All events, in the order in which their requests were sent. */
    List<Event> events() {
        return events.stream()
                .sorted(Comparator.comparingLong(Event::callNanos))
                .toList();
    }

    /** Writes one event per line. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Event event : events()) {
            lines.add(JSON.writeValueAsString(event));
        }
        Files.write(file, lines);
    }
}
