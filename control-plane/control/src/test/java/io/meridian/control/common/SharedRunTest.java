// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class SharedRunTest {
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void concurrentCallersShareOneRunAndALaterCallerGetsANewOne() throws InterruptedException {
        CompletableFuture<Integer> gate = new CompletableFuture<>();
        SharedRun<Integer> shared = new SharedRun<>(() -> runs.incrementAndGet() + gate.join());
        List<Integer> results = new CopyOnWriteArrayList<>();
        List<Thread> callers = Stream.generate(() -> Thread.ofPlatform().start(() -> results.add(shared.get())))
                .limit(3)
                .toList();
        while (!callers.stream()
                .allMatch(caller ->
                        LockSupport.getBlocker(caller) instanceof CompletableFuture.AsynchronousCompletionTask)) {
            Thread.onSpinWait();
        }

        gate.complete(0);
        for (Thread caller : callers) {
            caller.join();
        }

        assertThat(results).containsExactly(1, 1, 1);
        assertThat(shared.get()).isEqualTo(2);
    }

    @Test
    void aFailureReachesTheCallerAndIsNotKept() {
        SharedRun<Integer> shared = new SharedRun<>(() -> 1 / runs.getAndIncrement());

        assertThatThrownBy(shared::get).isInstanceOf(ArithmeticException.class);
        assertThat(shared.get()).isEqualTo(1);
    }
}
