// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The checks of the restore, and of the run's coverage. {@link Histories#withRestore} has the times. */
class QueueChecksTest {
    private final Histories history = new Histories();

    private String violationOf(String check) {
        return Histories.violationOf(Objects.requireNonNull(
                QueueChecks.of(history.withRestore(true), true).get(check)));
    }

    @Test
    void aMessageThatWaitedInTheBackupMustArriveAgain() {
        history.accepted("plain-1", 0)
                .delivered("plain-1", 10)
                .accepted("delayed-2", 19_000)
                .delivered("delayed-2", 25_000);
        history.accepted("plain-3", 20_500).delivered("plain-3", 22_000);
        assertThat(violationOf("delivery")).isEmpty();
        assertThat(violationOf("delivery, restored")).contains("delayed-2").doesNotContain("plain-");

        history.delivered("delayed-2", 51_000);
        assertThat(violationOf("delivery, restored")).isEmpty();
        assertThat(violationOf("duplicates, restored") + violationOf("restore")).isEmpty();
    }

    @Test
    void aMessageFromAfterTheBackupMustNotSurviveTheRestore() {
        history.accepted("plain-1", 20_500)
                .delivered("plain-1", 51_000)
                .accepted("plain-2", 45_000)
                .delivered("plain-2", 51_000);
        assertThat(violationOf("origin, restored")).isEmpty();

        history.accepted("plain-3", 35_000).delivered("plain-3", 51_000);
        assertThat(violationOf("origin, restored")).contains("discarded by the restore", "plain-3");
    }

    @Test
    void theRestoredQueueIsPausedAndRepeatsNothingOld() {
        history.delivered("plain-1", 0).delivered("plain-1", 51_000).delivered("plain-2", 45_000);

        assertThat(Histories.violationOf(QueueChecks.restore(history.withRestore(false))))
                .contains("was not paused", "while the queue was paused", "had finished before the backup");
    }

    @Test
    void aRunIsVacuousUnlessItsIncidentsMetRequests() {
        history.incident(Incident.Type.DISPATCHER_KILL, 10_050, 11_000).incident(Incident.Type.MOVE, 50, 1_000);
        assertThat(violationOf("coverage"))
                .contains(
                        "too few accepted messages",
                        "kills of the dispatcher",
                        "moves without faults",
                        "waiting in the backup");

        history.delivered("plain-1", 0).delivered("plain-2", 10_000).accepted("delayed-3", 19_000);
        assertThat(violationOf("coverage"))
                .contains("moves near faults")
                .doesNotContain("kills of the dispatcher", "moves without faults", "waiting in the backup");
    }
}
