// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.simulation.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Lets a step wait until a node reaches a state. */
public final class Signals {
    private final List<Waiter> waiters = new ArrayList<>();

    private record Waiter(Trigger trigger, AtomicInteger occurrencesLeft, CompletableFuture<String> node) {}

    public void fire(Trigger trigger, String node) {
        for (Waiter waiter : waiters) {
            if (waiter.trigger() == trigger && waiter.occurrencesLeft().decrementAndGet() == 0) {
                waiter.node().complete(node);
            }
        }
    }

    /** Returns the node at which the state is reached for the given time from now; empty after the timeout. */
    public Optional<String> await(Trigger trigger, int occurrence, Duration timeout) {
        Waiter waiter = new Waiter(trigger, new AtomicInteger(occurrence), new CompletableFuture<>());
        waiters.add(waiter);
        String node = waiter.node()
                .completeOnTimeout("", timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        waiters.remove(waiter);
        return Optional.of(node).filter(name -> !name.isEmpty());
    }
}
