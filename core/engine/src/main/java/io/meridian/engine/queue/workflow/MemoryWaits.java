// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.workflow.model.Run;
import java.util.concurrent.TimeUnit;

/**
 * Limits how long a run waits for memory. The runs that wait may be what holds the memory, and then nothing else would
 * ever free it.
 */
final class MemoryWaits {
    /**
     * Limit (workflows): Run: wait for memory | {WAIT_MILLIS_MAX} | The run fails, and can be resumed
     *
     * <p>Changing it needs a feature level.
     */
    private static final long WAIT_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    private final QueueState queue;
    private final Tables tables;

    MemoryWaits(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    /**
     * Records that a step of a live run cannot continue for lack of memory.
     *
     * @return false if the run has waited too long, and has now failed
     */
    boolean waitOrFail(Run run, int step) {
        Key key = Key.of(run.number());
        long sinceMillis = tables.find(WorkflowTables.MEMORY_WAITS, key).orElse(Long.MAX_VALUE);
        // A time in the future may also come from a clock that has been corrected since.
        if (sinceMillis > queue.nowMillis()) {
            tables.put(WorkflowTables.MEMORY_WAITS, key, queue.nowMillis());
            return true;
        }
        if (queue.nowMillis() - sinceMillis < WAIT_MILLIS_MAX) {
            return true;
        }
        String error = "step " + step + " has waited an hour for memory: the database is full";
        new Entries(queue).recordError(run, step, DestinationResponse.ofError(error));
        new Failures(queue).fail(run, error);
        return false;
    }

    /** Records that the run continues. */
    void end(Run run) {
        tables.remove(WorkflowTables.MEMORY_WAITS, Key.of(run.number()));
    }
}
