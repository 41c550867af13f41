// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import io.meridian.simulation.workload.WaitingReaders;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;

/**
 * Pauses a leader until another has taken a write. It then finds reads in its sockets, and for a moment no message from
 * its peers.
 */
record PausedLeaderStep(Cluster cluster, History history, Faults faults) {
    /** Allows for an election. */
    private static final Duration PAUSE = Duration.ofSeconds(6);

    Effect perform(Attempt attempt, Machine leader) {
        Scheduler scheduler = cluster.scheduler();
        SimulatedProcess process = leader.process().orElse(null);
        if (process == null || !attempt.database().exists()) {
            return Effect.NONE;
        }
        try (WaitingReaders readers = new WaitingReaders(cluster, history, attempt.database(), leader)) {
            faults.announce(attempt, "the leader " + leader + " pauses", leader.region());
            long endNanos = scheduler.nowNanos() + PAUSE.toNanos();
            Runnable reconnect = faults.isolate(leader.host()::equals);
            // Without the pause, it has time to notice that it is cut off.
            if (attempt.random().nextInt(4) != 0) {
                scheduler.pause(process, PAUSE);
            }
            if (scheduler.await(readers::writeElsewhere, PAUSE.minusSeconds(2))) {
                scheduler.sleep(attempt.oneOf(List.of(0L, Level.BOUND.toMillis() + 1)));
            }
            readers.read();
            scheduler.delay(Math.max(0, endNanos - scheduler.nowNanos()));
            scheduler.sleep(attempt.random().nextInt(500));
            reconnect.run();
            return Effect.DONE;
        } catch (ConnectException _) {
            return Effect.NONE;
        }
    }
}
