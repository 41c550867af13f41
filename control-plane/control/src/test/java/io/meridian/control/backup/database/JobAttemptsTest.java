// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JobAttemptsTest {
    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofNanos(10), Duration.ofNanos(100))
            .reportedAfter(2)
            .givenUpAfter(3);

    private final AtomicLong nanos = new AtomicLong();
    private final NodeClock clock = new NodeClock(nanos::get, InstantSource.system());
    private final LeaderTasks tasks = new LeaderTasks(clock);
    private final JobAttempts jobs = new JobAttempts(tasks, RETRIES, clock, () -> {});
    private final List<String> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        tasks.close();
    }

    /** Ticks with one job that always fails, and waits until its attempt has ended, if it was due. */
    private void tickFailingJob(boolean isPermanent) {
        LeaderTasks.Task work = _ -> {
            events.add("attempt");
            throw isPermanent ? JobException.permanent("no space") : JobException.retryable("no space");
        };
        jobs.startIfDue("jobs", "a backup", () -> true, work, events::add);
        jobs.endTick();
        Await.until("the attempt has ended", () -> !tasks.isRunning("jobs"));
    }

    @Test
    void theFailuresOfAJobThatATickDoesNotNameAreForgotten() {
        tickFailingJob(false);

        jobs.endTick();
        tickFailingJob(false);

        assertThat(events).containsExactly("attempt", "attempt");
        assertThat(jobs.failingJobs()).isEmpty();
    }

    @Test
    void aFailingJobBacksOffIsReportedAndIsGivenUp() {
        tickFailingJob(false);
        nanos.set(9);
        tickFailingJob(false);
        assertThat(events).containsExactly("attempt");
        assertThat(jobs.failingJobs()).isEmpty();

        nanos.set(10);
        tickFailingJob(false);
        nanos.set(29);
        tickFailingJob(false);
        assertThat(events).containsExactly("attempt", "attempt");
        assertThat(jobs.failingJobs()).isEqualTo(Map.of("a backup", "no space"));

        nanos.set(30);
        tickFailingJob(false);
        assertThat(events).containsExactly("attempt", "attempt", "attempt", "no space");
    }

    @Test
    void aPermanentFailureEndsAJobAtOnce() {
        tickFailingJob(true);

        assertThat(events).containsExactly("attempt", "no space");
    }
}
