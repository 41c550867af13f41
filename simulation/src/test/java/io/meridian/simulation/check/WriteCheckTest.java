// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.ViolationException;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.runtime.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WriteCheckTest {
    private static final LostWrites NONE = LostWrites.NONE;

    private final Database database = Database.all().getFirst();
    private final History history = new History(new Scheduler(0));

    private void write(String value, long nanos, Outcome outcome) {
        history.add(new Write(database, Clients.KEYS, "list", value, "eu-1", nanos, nanos + 1, outcome, ""));
    }

    private Optional<Invariant> violatedBy(LostWrites kept, String... found) {
        WriteCheck check = new WriteCheck(history, database, List.of(found));
        try {
            check.requireConfirmedWrites();
            check.requireAll(kept);
            return Optional.empty();
        } catch (ViolationException violation) {
            return Optional.of(violation.invariant());
        }
    }

    @Test
    void anAcknowledgedWriteIsThereOnceAnUnknownOneAtMostOnceAndARefusedOneNever() {
        write("ok", 10, Outcome.OK);
        write("unknown", 20, Outcome.UNKNOWN);
        write("refused", 30, Outcome.FAIL);

        assertThat(violatedBy(NONE, "ok")).isEmpty();
        assertThat(violatedBy(NONE, "ok", "unknown")).isEmpty();
        assertThat(violatedBy(NONE, "unknown")).contains(Invariant.ACKNOWLEDGED_WRITES);
        assertThat(violatedBy(NONE, "ok", "unknown", "unknown")).contains(Invariant.ACKNOWLEDGED_WRITES);
        assertThat(violatedBy(NONE, "ok", "refused")).contains(Invariant.ACKNOWLEDGED_WRITES);
    }

    @Test
    void aFailoverMayLoseAWriteOnlyIntoAFileThatHasNotBeenReplayed() {
        write("a", 10, Outcome.OK);
        assertThat(violatedBy(new LostWrites("a", "", Set.of("shop")))).contains(Invariant.ACKNOWLEDGED_WRITES);

        history.beginFailover();

        assertThat(violatedBy(new LostWrites("a", "", Set.of("shop")))).isEmpty();
        assertThat(violatedBy(new LostWrites("", "", Set.of("shop")))).contains(Invariant.ACKNOWLEDGED_WRITES);
        assertThat(violatedBy(new LostWrites("a", "", Set.of("blog")))).contains(Invariant.ACKNOWLEDGED_WRITES);
        assertThat(violatedBy(new LostWrites("", "a", Set.of()))).isEmpty();
    }

    @Test
    void aRestoreExcusesOnlyTheWritesBeforeItWasAppliedEvenAfterAFailover() {
        write("undone", 210, Outcome.OK);
        write("new", 410, Outcome.OK);
        Restore restore = new Restore(_ -> true, 100, 200, 300);
        history.add(restore);
        assertThat(violatedBy(NONE, "new")).contains(Invariant.RESTORES);

        restore.applied(400);
        history.beginFailover();

        assertThat(violatedBy(NONE, "new")).isEmpty();
        assertThat(violatedBy(NONE)).contains(Invariant.RESTORES);
    }

    @Test
    void aConfirmedWriteSurvivesOneFailoverButNotNecessarilyTwo() {
        write("a", 10, Outcome.OK);
        history.confirm("a", 1);

        history.beginFailover();
        assertThat(violatedBy(new LostWrites("a", "", Set.of("shop")))).contains(Invariant.CONFIRMED_WRITES);

        history.beginFailover();
        assertThat(violatedBy(new LostWrites("a", "", Set.of("shop")))).isEmpty();
    }

    @Test
    void aRestoreKeepsAPrefixThatEndsDuringItsBackup() {
        write("before", 10, Outcome.OK);
        write("first", 110, Outcome.OK);
        write("second", 120, Outcome.OK);
        write("later", 210, Outcome.OK);
        write("new", 410, Outcome.OK);
        Restore restore = new Restore(_ -> true, 100, 200, 300);
        restore.applied(400);
        restore.setCertain(true);
        history.add(restore);

        assertThat(violatedBy(NONE, "before", "new")).isEmpty();
        assertThat(violatedBy(NONE, "before", "first", "second", "new")).isEmpty();
        assertThat(violatedBy(NONE, "new")).contains(Invariant.RESTORES);
        assertThat(violatedBy(NONE, "before")).contains(Invariant.RESTORES);
        assertThat(violatedBy(NONE, "before", "second", "new")).contains(Invariant.RESTORES);
        assertThat(violatedBy(NONE, "before", "first", "second", "later", "new"))
                .contains(Invariant.RESTORES);
    }
}
