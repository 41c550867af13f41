// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.FailingCalls;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Interferes with the control plane's writes. Each fails, or its thread stalls while its node gives up leading. The
 * stalled operation then meets the one that its successor has begun.
 */
record FailingCallsStep(Cluster cluster, Admin admin, Faults faults) {
    private static final int STALL_MILLIS_MAX = 4_000;

    Effect perform(Attempt attempt, FailingCalls calls) {
        int oneIn = attempt.oneOf(List.of(4, 12, 40));
        boolean stalls = attempt.random().nextBoolean();
        faults.announce(
                attempt,
                "the control plane's writes %s at one in %d points".formatted(stalls ? "stall" : "fail", oneIn));
        AtomicInteger hits = new AtomicInteger();
        calls.failWhen(() -> {
            if (attempt.random().nextInt(oneIn) != 0) {
                return false;
            }
            hits.incrementAndGet();
            if (stalls) {
                stall(attempt.random().nextInt(STALL_MILLIS_MAX));
            }
            return !stalls;
        });
        var _ = faults.lastUntil(attempt, () -> calls.failWhen(() -> false));
        cluster.scheduler().sleep(stalls ? STALL_MILLIS_MAX : 0);
        return hits.get() > 0 ? Effect.DONE : Effect.NONE;
    }

    private void stall(int millis) {
        Scheduler scheduler = cluster.scheduler();
        Machine node = cluster.machine(scheduler.currentProcess().name());
        cluster.timeline().add("thread " + Thread.currentThread().getName() + " stalls for " + millis + " ms");
        scheduler.spawn(scheduler.harness(), "transfer", () -> {
            var _ = admin.call(node, "transfer-leader");
        });
        scheduler.sleep(millis);
    }
}
