// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.queue.check.Arrival;
import io.meridian.chaos.queue.check.Incident;
import io.meridian.chaos.queue.check.Publish;
import io.meridian.chaos.queue.check.QueueAudit;
import io.meridian.chaos.queue.check.QueueHistory;
import io.meridian.chaos.queue.check.Restore;
import io.meridian.chaos.queue.check.StepResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects what the clients, the receiver and the faults report. Thread-safe. */
final class QueueEvents {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Queue<Record> events = new ConcurrentLinkedQueue<>();

    void add(Record event) {
        events.add(event);
    }

    <T extends Record> List<T> all(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Records an incident that has just ended. */
    void ended(Incident.Type type, String description, long startMillis) {
        add(new Incident(type, description, startMillis, System.currentTimeMillis()));
    }

    /** Requires that the run has reached its second audit. */
    QueueHistory history() {
        return new QueueHistory(
                all(Publish.class),
                all(Arrival.class).stream()
                        .sorted(Comparator.comparingLong(Arrival::startMillis))
                        .toList(),
                all(StepResult.class),
                all(Incident.class),
                all(QueueAudit.class).getFirst(),
                all(Restore.class).getFirst(),
                all(QueueAudit.class).getLast());
    }

    /** Writes one event per line, in the order in which they ended. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Record event : events) {
            lines.add(JSON.writeValueAsString(Map.of(event.getClass().getSimpleName(), event)));
        }
        Files.write(file, lines);
    }
}
