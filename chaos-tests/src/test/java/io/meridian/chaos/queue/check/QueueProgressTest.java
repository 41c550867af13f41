// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Events;
import org.junit.jupiter.api.Test;

class QueueProgressTest {
    private final Events events = new Events();

    @Test
    void onlyDeliveriesOfNewMessagesAndTicksCount() {
        Histories history = new Histories()
                .accepted("plain-1", 11)
                .delivered("plain-1", 20)
                .accepted("fifo-2", 9)
                .delivered("fifo-2", 20)
                .accepted("delayed-3", 11)
                .arrived(new Arrival("tick-1", "id", 0, 11, 20, 21, 200, ""));
        history.publishes.forEach(events::add);
        history.arrivals.forEach(events::add);

        assertThat(QueueProgress.stalled(events, 10, false))
                .containsExactly("queue DELAYED", "queue FIFO", "queue TRANSACTION");
        assertThat(QueueProgress.stalled(events, 12, false)).contains("queue TICK");
    }

    @Test
    void workflowCountsOnceANewResultOfItsLastStepIsReplayed() {
        events.add(new StepResult("run", "last", "value", true, 11));
        assertThat(QueueProgress.stalled(events, 10, true)).contains("queue WORKFLOW");

        events.add(new StepResult("run", "last", "value", false, 13));

        assertThat(QueueProgress.stalled(events, 10, true)).doesNotContain("queue WORKFLOW");
        assertThat(QueueProgress.stalled(events, 12, true)).contains("queue WORKFLOW");
    }
}
