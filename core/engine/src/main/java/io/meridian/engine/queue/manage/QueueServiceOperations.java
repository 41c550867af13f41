// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Totals;
import io.meridian.engine.queue.schedule.Schedules;

/** The operations on a database's queue as a whole. */
public final class QueueServiceOperations {
    private QueueServiceOperations() {}

    /** Reads the counters, and whether the queue is paused. */
    public record ReadQueueTotals() implements QueueOperation.Read<Totals.Stored> {
        @Override
        public Totals.Stored run(QueueState queue) {
            return queue.totals().current();
        }
    }

    /**
     * Pauses or resumes all deliveries and ticks. On resuming, each schedule that has missed ticks fires once, as after
     * an outage.
     */
    @Replay.As(Replay.REPLAYED)
    public record SetQueuePaused(boolean isPaused) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            queue.totals().setPaused(isPaused);
            if (!isPaused) {
                new Schedules(queue).releaseHeld();
            }
            return isPaused;
        }
    }
}
