// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.queue.manage.FifoQueueOperations.PutFifoQueue;
import io.meridian.engine.queue.manage.UrlGroupOperations.AddEndpoints;
import io.meridian.engine.queue.manage.UrlGroupOperations.SetUrlGroupDefaults;
import io.meridian.engine.queue.schedule.ScheduleOperations.PutSchedule;
import io.meridian.engine.queue.workflow.RunOperations.TriggerRuns;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which queue operations of a log that a failover has lost are kept for replay.
 *
 * <p>Those are the ones that bring new work. The others name messages, claims or ticks of the lost history, which mean
 * something else or nothing in the surviving one, or they carry signing keys, which must not lie in a file.
 */
public final class LostOperations {
    private static final Set<String> REPLAYED = Stream.<Class<?>>of(
                    Publish.class,
                    PutSchedule.class,
                    PutFifoQueue.class,
                    AddEndpoints.class,
                    SetUrlGroupDefaults.class,
                    WorkflowBatches.PublishStarts.class,
                    TriggerRuns.class)
            .map(Class::getSimpleName)
            .collect(Collectors.toUnmodifiableSet());

    private LostOperations() {}

    /** Whether a logged command carries an operation that is replayed. */
    public static boolean isReplayed(Args line) {
        return line.count() > 2
                && line.isWord(0, "MERIDIAN")
                && line.isWord(1, "QUEUE-WRITE")
                && REPLAYED.contains(line.textAt(2));
    }

    /** Names such a command for an operator. */
    public static String nameOf(Args line) {
        return "QUEUE " + line.textAt(2);
    }
}
