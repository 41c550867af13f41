// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.history.Outcome;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that a run has observed. All times are Unix milliseconds of the machine that also runs the nodes.
 *
 * @param arrivals in the order of their starts
 * @param before the audit before the restore, which follows the backup
 * @param after the audit at the end
 */
public record QueueHistory(
        List<Publish> publishes,
        List<Arrival> arrivals,
        List<StepResult> steps,
        List<Incident> incidents,
        QueueAudit before,
        Restore restore,
        QueueAudit after) {

    /** The run up to the first audit. */
    Timeline original() {
        long endMillis = before.millis();
        return new Timeline(
                publishes.stream()
                        .filter(publish -> publish.callMillis() < endMillis)
                        .toList(),
                arrivals.stream()
                        .filter(arrival -> arrival.startMillis() < endMillis)
                        .toList(),
                steps.stream().filter(step -> step.millis() < endMillis).toList(),
                incidents,
                Set.of(),
                before);
    }

    /** The run of the restored database, with each earlier publish's outcome as it applies to that database. */
    Timeline restored() {
        long startMillis = restore.resumeMillis();
        Set<String> inherited = arrivals.stream()
                .filter(arrival -> arrival.startMillis() <= restore.backupEndMillis())
                .map(Arrival::label)
                .collect(Collectors.toSet());
        return new Timeline(
                publishes.stream().map(this::asRestored).toList(),
                arrivals.stream()
                        .filter(arrival -> arrival.startMillis() >= startMillis)
                        .toList(),
                steps.stream().filter(step -> step.millis() >= startMillis).toList(),
                incidents,
                inherited,
                after);
    }

    private Publish asRestored(Publish publish) {
        if (!publish.isAccepted()
                || publish.returnMillis() < restore.backupStartMillis()
                || publish.callMillis() >= restore.restoreEndMillis()) {
            return publish;
        }
        return publish.callMillis() <= restore.backupEndMillis()
                ? publish.with(Outcome.UNKNOWN, "published during the backup")
                : publish.with(Outcome.FAIL, "discarded by the restore");
    }
}
