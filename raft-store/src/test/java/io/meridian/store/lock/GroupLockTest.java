// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short queries and the applier exclude each other, whether a query has a reader slot or the shared lock. */
final class GroupLockTest {
    private static final int DATABASE = 0;
    private static final Executor NEW_THREAD =
            task -> Thread.ofPlatform().daemon().start(task);

    private final GroupLock lock = new GroupLock();

    @Test
    void writerWaitsForAShortQueryAndLaterQueriesStillRun() {
        long first = lock.tryLockShared(DATABASE);
        CompletableFuture<Long> writer = CompletableFuture.supplyAsync(lock::lockExclusively, NEW_THREAD);
        Await.until("the writer waits", lock::isWriterWaiting);

        long second = lock.tryLockShared(DATABASE);
        assertThat(second).isNotZero();
        lock.unlockShared(second);
        assertThat(writer).isNotDone();

        lock.unlockShared(first);
        long exclusive = writer.join();
        assertThat(lock.isWriterWaiting()).isFalse();
        assertThat(lock.tryLockShared(DATABASE)).isZero();
        lock.unlockExclusive(exclusive);
    }

    @Test
    void endOfANestedQueryDoesNotReleaseTheOuterOne() {
        long outer = lock.tryLockShared(DATABASE);
        lock.unlockShared(lock.tryLockShared(DATABASE));

        CompletableFuture<Long> writer = CompletableFuture.supplyAsync(lock::lockExclusively, NEW_THREAD);
        Await.until("the writer waits", lock::isWriterWaiting);
        lock.unlockShared(outer);
        lock.unlockExclusive(writer.join());
    }

    @Test
    void queriesGetTheirSlotAgainAfterAnUnlockOrADowngrade() {
        long inSlot = lock.tryLockShared(DATABASE);
        lock.unlockShared(inSlot);

        lock.unlockExclusive(lock.lockExclusively());
        assertThat(lock.tryLockShared(DATABASE)).isEqualTo(inSlot);
        lock.unlockShared(inSlot);

        long downgraded = lock.downgrade(lock.lockExclusively());
        assertThat(lock.tryLockShared(DATABASE)).isEqualTo(inSlot);
        lock.unlockShared(inSlot);
        lock.unlockShared(downgraded);
    }

    @Test
    @Tag("scaled")
    void noQuerySeesHalfAWriteWithMoreThreadsThanSlots() {
        // Odd while a write is in progress.
        AtomicLong version = new AtomicLong();
        AtomicBoolean isDone = new AtomicBoolean();
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i <= ReaderSlots.COUNT; i++) {
            readers.add(CompletableFuture.runAsync(() -> readUntil(isDone, version), NEW_THREAD));
        }
        try {
            for (int i = 0; i < Suite.scaled(200, 1_000); i++) {
                long stamp = lock.lockExclusively();
                version.incrementAndGet();
                Thread.onSpinWait();
                version.incrementAndGet();
                lock.unlockExclusive(stamp);
                LockSupport.parkNanos(1);
            }
        } finally {
            isDone.set(true);
        }
        readers.forEach(CompletableFuture::join);
    }

    private void readUntil(AtomicBoolean isDone, AtomicLong version) {
        while (!isDone.get()) {
            long stamp = lock.tryLockShared(DATABASE);
            if (stamp != 0) {
                long before = version.get();
                LockSupport.parkNanos(1);
                long after = version.get();
                lock.unlockShared(stamp);
                assertThat(before).isEven().isEqualTo(after);
            }
            LockSupport.parkNanos(1);
        }
    }
}
