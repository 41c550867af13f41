// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A stretch of a run without a restore, which ends with a drained queue.
 *
 * @param arrivals in the order of their starts
 * @param inherited the labels that had arrived when the timeline began, and so need not arrive again
 */
record Timeline(
        List<Publish> publishes,
        List<Arrival> arrivals,
        List<StepResult> steps,
        List<Incident> incidents,
        Set<String> inherited,
        QueueAudit audit) {
    Map<String, Publish> publishesByLabel() {
        return publishes.stream().collect(Collectors.toMap(Publish::label, Function.identity()));
    }

    List<Publish> publishesOf(Kind kind) {
        return publishes.stream().filter(publish -> kind.has(publish.label())).toList();
    }

    List<Arrival> arrivalsOf(Kind kind) {
        return arrivals.stream().filter(arrival -> kind.has(arrival.label())).toList();
    }

    boolean isNearFault(long fromMillis, long untilMillis) {
        return incidents.stream().anyMatch(incident -> incident.isFault() && incident.isNear(fromMillis, untilMillis));
    }

    /** Whether a node has just been resumed. It may then start a request although its lease has expired meanwhile. */
    boolean isJustAfterPause(long millis) {
        return incidents.stream()
                .anyMatch(incident -> incident.type() == Incident.Type.PAUSE
                        && Math.abs(millis - incident.endMillis()) <= Incident.SLACK_MILLIS);
    }
}
