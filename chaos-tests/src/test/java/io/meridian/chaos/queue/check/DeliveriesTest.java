// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
    private final Histories history = new Histories();

    private String violationOf(Function<Timeline, Verdict> check) {
        return Histories.violationOf(check.apply(history.timeline()));
    }

    @Test
    void anAcceptedMessageMustBeDeliveredAndAnUnknownOneNeedNot() {
        history.accepted("plain-1", 0).delivered("plain-1", 10).published("plain-2", 0, Outcome.UNKNOWN);
        assertThat(violationOf(Deliveries::nothingIsLost)).isEmpty();

        history.accepted("plain-3", 0).answered("plain-3", 10, 0, 500);
        assertThat(violationOf(Deliveries::nothingIsLost)).contains("neither delivered", "plain-3");
    }

    @Test
    void onlyAFailingMessageIsADeadLetterAndOnlyOnce() {
        history.accepted("failing-1", 0).answered("failing-1", 10, 0, 500);
        assertThat(violationOf(Deliveries::nothingIsLost)).contains("neither delivered");

        history.deadLetters.add("failing-1");
        assertThat(violationOf(Deliveries::nothingIsLost)).isEmpty();

        history.deadLetters.addAll(List.of("failing-1", "plain-2"));
        assertThat(violationOf(Deliveries::nothingIsLost))
                .contains("dead letter twice", "although the receiver accepts");
    }

    @Test
    void refusedUnpublishedAndTwiceStoredMessagesMustNotArrive() {
        history.published("plain-1", 0, Outcome.UNKNOWN).delivered("plain-1", 10);
        assertThat(violationOf(Deliveries::nothingIsInvented)).isEmpty();

        history.published("plain-2", 0, Outcome.FAIL)
                .delivered("plain-2", 10)
                .delivered("plain-3", 10)
                .accepted("invalid-4", 0);
        history.arrived(new Arrival("plain-1", "other", 0, 0, 20, 21, 200, ""));
        assertThat(violationOf(Deliveries::nothingIsInvented))
                .contains("must not arrive", "not published", "stored twice", "although it is invalid");
    }

    @Test
    void aDelayedMessageMustNotBeEarly() {
        history.publishes.add(new Publish("delayed-1", 0, 5, 1_000, Outcome.OK, "delayed-1", ""));
        history.delivered("delayed-1", 950);
        assertThat(violationOf(Deliveries::nothingIsEarly)).isEmpty();

        history.delivered("delayed-1", 949);
        assertThat(violationOf(Deliveries::nothingIsEarly)).contains("51 ms early");
    }

    @Test
    void aRetryIsNoDuplicateButARepeatedAttemptIs() {
        history.answered("plain-1", 0, 0, 500).answered("plain-1", 300, 1, 500);
        assertThat(violationOf(Deliveries::duplicatesNeedAFault)).isEmpty();

        history.answered("plain-1", 600, 1, 200);
        assertThat(violationOf(Deliveries::duplicatesNeedAFault)).contains("repeated without a fault");
    }

    @Test
    void onlyAFaultNearTheFirstRequestExcusesADuplicate() {
        history.delivered("plain-1", 0).delivered("plain-1", 15_000);
        history.incident(Incident.Type.TRANSFER, 0, 50)
                .incident(Incident.Type.RESTART, 0, 50)
                .incident(Incident.Type.MOVE, 0, 50);
        history.incident(Incident.Type.KILL, 14_000, 15_000);
        assertThat(violationOf(Deliveries::duplicatesNeedAFault)).contains("repeated without a fault");

        history.incident(Incident.Type.KILL, 50, 1_000);
        assertThat(violationOf(Deliveries::duplicatesNeedAFault)).isEmpty();
    }

    @Test
    void aTransactionHasBothItsWriteAndItsMessageOrNeither() {
        history.published("transaction-1", 0, Outcome.UNKNOWN)
                .delivered("transaction-1", 10)
                .committed
                .add("transaction-1");
        history.published("transaction-2", 0, Outcome.UNKNOWN).published("transaction-3", 0, Outcome.UNKNOWN);
        assertThat(violationOf(Deliveries::transactionsAreAtomic)).isEmpty();

        history.delivered("transaction-2", 10)
                .accepted("transaction-4", 0)
                .committed
                .add("transaction-3");
        assertThat(violationOf(Deliveries::transactionsAreAtomic))
                .contains("a message without its write", "a write without its message", "not applied");
    }
}
