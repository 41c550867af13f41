// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import io.meridian.chaos.history.Events;
import io.meridian.chaos.queue.check.Arrival;
import io.meridian.chaos.queue.check.Incident;
import io.meridian.chaos.queue.check.Publish;
import io.meridian.chaos.queue.check.QueueAudit;
import io.meridian.chaos.queue.check.QueueHistory;
import io.meridian.chaos.queue.check.Restore;
import io.meridian.chaos.queue.check.StepResult;
import java.util.Comparator;
import java.util.List;

/** Collects what the clients, the receiver and the faults report. Thread-safe. */
final class QueueEvents extends Events {
    /** Records an incident that has just ended. */
    void ended(Incident.Type type, String description, long startMillis) {
        add(new Incident(type, description, startMillis, System.currentTimeMillis()));
    }

    /** In the order of their starts. */
    List<Arrival> arrivals() {
        return all(Arrival.class).stream()
                .sorted(Comparator.comparingLong(Arrival::startMillis))
                .toList();
    }

    /** Requires that the run has reached its second audit. */
    QueueHistory history() {
        return new QueueHistory(
                all(Publish.class),
                arrivals(),
                all(StepResult.class),
                all(Incident.class),
                all(QueueAudit.class).getFirst(),
                all(Restore.class).getFirst(),
                all(QueueAudit.class).getLast());
    }
}
