// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.router.common.Environment;
import io.meridian.router.common.Loop;
import io.meridian.router.testing.ManualTime;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ReplyHandoverTest {
    @Test
    void theApplierWaitsForABusyLoopOnceItsRepliesExceedTheLimit() throws InterruptedException {
        Reply[] replies = {new Reply.Bulk(Bytes.of(new byte[(int) (ReplyHandover.BYTES_MAX / 3)]))};
        CompletableFuture<Void> isFree = new CompletableFuture<>();
        AtomicInteger passed = new AtomicInteger();
        AtomicInteger delivered = new AtomicInteger();
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor()) {
            ReplyHandover handover = new ReplyHandover(new Loop(loop, 1), Environment.of(NodeClock.ofSystem()));
            loop.execute(isFree::join);

            Thread applier = Thread.ofPlatform().start(() -> {
                while (passed.get() < 10) {
                    passed.incrementAndGet();
                    handover.pass(replies, delivered::incrementAndGet);
                }
            });
            try {
                Await.until("the applier to wait", () -> applier.getState() == Thread.State.TIMED_WAITING);
                assertThat(passed.get()).isBetween(3, 4);
            } finally {
                isFree.complete(null);
            }
            applier.join();
        }

        assertThat(delivered).hasValue(10);
    }

    @Test
    void nothingWaitsForALoopThatHasStopped() {
        Reply[] replies = {new Reply.Bulk(Bytes.of(new byte[(int) ReplyHandover.BYTES_MAX + 1]))};
        ManualTime time = new ManualTime();
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        loop.close();

        new ReplyHandover(new Loop(loop, 1), time.environment(() -> 1)).pass(replies, () -> {});

        assertThat(time.nanos()).isEqualTo(new ManualTime().nanos());
    }
}
