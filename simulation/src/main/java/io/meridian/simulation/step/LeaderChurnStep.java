// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Ends one term after another without a restart, so that nodes lead again with what their earlier terms have left. */
record LeaderChurnStep(Cluster cluster, Admin admin, Faults faults) {
    /** Allows for an election. */
    private static final Duration ISOLATION_MAX = Duration.ofSeconds(4);

    Effect perform(Attempt attempt, Supplier<Optional<Machine>> leader) {
        Scheduler scheduler = cluster.scheduler();
        faults.announce(attempt, "the leaders of " + attempt.database() + " change");
        long endNanos = scheduler.nowNanos()
                + TimeUnit.MILLISECONDS.toNanos(attempt.step().millis());
        int turnsPerIsolation = attempt.oneOf(List.of(1, 4, 100));
        Effect effect = Effect.NONE;
        while (scheduler.nowNanos() < endNanos) {
            Optional<Machine> old = leader.get();
            Machine node = old.orElse(attempt.target());
            if (attempt.random().nextInt(turnsPerIsolation) == 0) {
                cluster.timeline().add("the leader " + node + " is cut off");
                Runnable reconnect = faults.isolate(node.host()::equals);
                var _ = scheduler.await(() -> !leader.get().equals(old), ISOLATION_MAX);
                reconnect.run();
            } else {
                var _ = admin.call(node, "transfer-leader");
            }
            scheduler.sleep(attempt.random().nextInt(100, 900));
            effect = leader.get().equals(old) ? effect : Effect.DONE;
        }
        return effect;
    }
}
