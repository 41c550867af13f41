// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LeaderTasksTest {
    private final LeaderTasks tasks = new LeaderTasks(NodeClock.ofSystem());
    private final AtomicBoolean isLeader = new AtomicBoolean(true);
    private final BlockingQueue<Thread> started = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        tasks.close();
    }

    private void tick(String name, LeaderTasks.Task task) {
        tasks.runWhile(name, isLeader::get, tenure -> {
            started.add(Thread.currentThread());
            task.run(tenure);
        });
    }

    private static void untilDeposed(LeaderTasks.Tenure tenure) {
        while (tenure.isHeld()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void aTaskRunsOnlyWhileLeaderAndRestartsAfterReelection() throws InterruptedException {
        tick("archive", LeaderTasksTest::untilDeposed);
        Thread first = started.take();

        isLeader.set(false);
        first.join();
        tick("archive", LeaderTasksTest::untilDeposed);
        assertThat(tasks.isRunning("archive")).isFalse();

        isLeader.set(true);
        tick("archive", LeaderTasksTest::untilDeposed);
        assertThat(started.take()).isNotSameAs(first);
    }

    @Test
    void onlyOneTaskOfANameRunsAtATime() throws InterruptedException {
        tick("us/0", LeaderTasksTest::untilDeposed);
        tick("us/0", LeaderTasksTest::untilDeposed);
        tick("us/1", LeaderTasksTest::untilDeposed);

        assertThat(tasks.stopGracefully(Duration.ofMinutes(1))).isTrue();
        assertThat(started).extracting(Thread::getName).containsExactlyInAnyOrder("us/0", "us/1");
    }

    @Test
    void aFailedTaskRestartsOnTheNextTick() throws InterruptedException {
        tick("move", _ -> {
            throw new IllegalStateException("expected by the test");
        });
        started.take().join();

        tick("move", LeaderTasksTest::untilDeposed);

        assertThat(tasks.isRunning("move")).isTrue();
    }

    @Test
    void aGracefulStopDoesNotInterruptButCloseDoes() throws InterruptedException {
        tick("move", _ -> new CountDownLatch(1).await());
        Thread blocked = started.take();

        assertThat(tasks.stopGracefully(Duration.ofMillis(10))).isFalse();
        tasks.close();
        blocked.join();

        tick("move", LeaderTasksTest::untilDeposed);
        assertThat(tasks.isRunning("move")).isFalse();
    }
}
