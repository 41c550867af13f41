// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static io.meridian.engine.queue.workflow.TestRuns.options;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.manage.QueueServiceOperations.SetQueuePaused;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PausedRunsTest {
    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private void pauseForWeeks() {
        var _ = queue.run(new SetQueuePaused(true));
        for (int week = 0; week < 3; week++) {
            queue.redis.pass(TimeUnit.DAYS.toMillis(7));
            assertThat(runs.drain()).isEmpty();
        }
    }

    @Test
    void failedRunsAndMessagesAreCountedAndKeptUntilTheQueueIsResumed() {
        queue.publish(options("message"));
        queue.respond(runs.next(), 500);
        queue.respond(runs.begin("a"), 500);

        pauseForWeeks();

        assertThat(runs.view("a").failure().orElseThrow().isDeadLetter()).isTrue();
        assertThat(queue.usage().status().deadLetters()).isEqualTo(2);
        var _ = queue.run(new SetQueuePaused(false));
        runs.assertExpiresCompletely();
        assertThat(queue.usage().status().deadLetters()).isZero();
    }

    @Test
    void overdueWaitsTakeEventsAndTimeOutOnlyWhenTheQueueIsResumed() {
        for (String id : List.of("notified", "canceled", "late", "later")) {
            Delivery first = runs.begin(id);
            runs.await(id, 1, id, 60_000);
            runs.succeed(first);
        }

        pauseForWeeks();

        assertThat(queue.run(new EventOperations.NotifyWaiters("notified", Bytes.of("paid"), 0))
                        .recipients())
                .hasSize(1);
        runs.cancel("canceled");
        assertThat(runs.drain()).isEmpty();
        var _ = queue.run(new SetQueuePaused(false));
        List<Delivery> sent = runs.drain();
        assertThat(sent.stream().map(delivery -> listOf(delivery).getLast().contains("\"waitTimeout\":true")))
                .containsExactly(false, true, true);
        List.of("notified", "late", "later").forEach(id -> runs.finish(id, ""));
        sent.forEach(runs::succeed);
        runs.assertExpiresCompletely();
    }
}
