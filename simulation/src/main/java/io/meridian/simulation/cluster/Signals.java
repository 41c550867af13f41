// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lets a step wait until a node reaches a state, and the clients until their next burst. */
public final class Signals {
    /** Long enough for a step without a delay to begin. */
    private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final Set<Trigger> TRANSITIONS = EnumSet.of(
            Trigger.SOURCE_LEFT,
            Trigger.TARGET_SERVING,
            Trigger.SWEEPING,
            Trigger.VOTERS_CHANGING,
            Trigger.EPOCH_BEGUN,
            Trigger.ELECTED,
            Trigger.RESTORE_SWAPPED);

    private final Scheduler scheduler;
    private final List<Waiter> waiters = new ArrayList<>();
    private CompletableFuture<Boolean> burst = new CompletableFuture<>();
    private int events;

    private record Waiter(Trigger trigger, int occurrence, Set<Object> seen, CompletableFuture<String> node) {}

    public Signals(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Reports a state that the calling node has reached. */
    public void fire(Trigger trigger) {
        var _ = fire(trigger, events++);
        if (TRANSITIONS.contains(trigger)) {
            beginBurst();
        }
    }

    public void beginBurst() {
        burst.complete(true);
    }

    /** Returns whether a burst begins within this time, as soon as it does. */
    public boolean awaitBurst(Duration timeout) {
        burst = burst.isDone() ? new CompletableFuture<>() : burst;
        return burst.copy()
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Counts each failpoint once, and holds the calling thread there if a step has waited for it. */
    public void reach(String failpoint) {
        if (fire(Trigger.FAILPOINT, failpoint)) {
            scheduler.delay(HOLD_NANOS);
        }
    }

    private boolean fire(Trigger trigger, Object event) {
        boolean isAwaited = false;
        for (Waiter waiter : waiters) {
            if (waiter.trigger() == trigger
                    && waiter.seen().add(event)
                    && waiter.seen().size() == waiter.occurrence()) {
                isAwaited |= waiter.node().complete(scheduler.currentProcess().name());
            }
        }
        return isAwaited;
    }

    /** Returns the node at which the state is reached for the given time from now; empty after the timeout. */
    public Optional<String> await(Trigger trigger, int occurrence, Duration timeout) {
        Waiter waiter = new Waiter(trigger, occurrence, new HashSet<>(), new CompletableFuture<>());
        waiters.add(waiter);
        String node = waiter.node()
                .completeOnTimeout("", timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        waiters.removeIf(other -> other.node().isDone());
        return Optional.of(node).filter(name -> !name.isEmpty());
    }
}
