// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.history.Events;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the kinds of queue work that make no progress. */
public final class QueueProgress {
    private static final List<Kind> REQUIRED =
            List.of(Kind.PLAIN, Kind.DELAYED, Kind.FIFO, Kind.TRANSACTION, Kind.TICK);

    private QueueProgress() {}

    /** Earlier messages do not count, because a leader that is cut off may still send those that it has claimed. */
    public static List<String> stalled(Events events, long sinceMillis, boolean hasWorkflows) {
        Set<String> published = events.all(Publish.class).stream()
                .filter(publish -> publish.isAccepted() && publish.callMillis() > sinceMillis)
                .map(Publish::label)
                .collect(Collectors.toSet());
        List<Kind> stalled = new ArrayList<>(REQUIRED);
        events.all(Arrival.class).stream()
                .filter(Arrival::isDelivered)
                .filter(arrival -> published.contains(arrival.label()) || arrival.tickMillis() > sinceMillis)
                .forEach(arrival -> Kind.of(arrival.label()).ifPresent(stalled::remove));
        if (hasWorkflows && !hasRecordedLastStep(events, sinceMillis)) {
            stalled.add(Kind.WORKFLOW);
        }
        return stalled.stream().map(kind -> "queue " + kind).toList();
    }

    /** A replay shows that the result of an execution was recorded. */
    private static boolean hasRecordedLastStep(Events events, long sinceMillis) {
        List<StepResult> results = events.all(StepResult.class).stream()
                .filter(result -> result.millis() > sinceMillis && result.step().equals(StepResult.STEPS.getLast()))
                .toList();
        Set<String> executed = results.stream()
                .filter(StepResult::isExecution)
                .map(StepResult::value)
                .collect(Collectors.toSet());
        return results.stream().anyMatch(result -> !result.isExecution() && executed.contains(result.value()));
    }
}
