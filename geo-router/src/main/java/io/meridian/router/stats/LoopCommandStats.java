// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Spec;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts an event loop's commands, decides which are timed, and records their times. Confined to that loop.
 *
 * <p>Two clock reads add a few percent to a GET. So the first calls of each command are timed, then fewer and fewer,
 * down to one in 64, which represents the calls before it. A slow call represents only itself. Expensive reads run on
 * their own threads, and are all timed.
 */
public final class LoopCommandStats {
    private static final int CALLS_MAX = 64;
    private static final long LONG_NANOS = 1_000_000;

    private final Counters counters;
    private final AtomicLongArray calls;
    // By spec id: the calls since the last sample, and the count at which the next sample is due.
    private final int[] untimed;
    private final int[] due;

    public LoopCommandStats(CommandTable commands, Counters counters) {
        this.counters = counters;
        this.calls = counters.newLoopCalls();
        this.untimed = new int[commands.commands().size()];
        this.due = new int[untimed.length];
        Arrays.fill(due, 1);
    }

    /** Whether the next call should be timed. */
    public boolean isDue(Spec command) {
        int id = command.id();
        return untimed[id] + 1 >= due[id] || counters.timesAll();
    }

    /** Counts an accepted command, whether or not it was timed. */
    public void count(Spec command) {
        int id = command.id();
        // With a single writer, no atomic addition is needed.
        calls.setRelease(id, calls.getPlain(id) + 1);
        untimed[id]++;
    }

    /**
     * Records a command's run time.
     *
     * @param isSample whether the time also represents calls that were not timed
     */
    public void recordTime(Spec command, long nanos, boolean isSample) {
        int id = command.id();
        if (isSample && nanos < LONG_NANOS) {
            counters.commandStats().recordTime(command, nanos, Math.max(1, untimed[id]));
            untimed[id] = 0;
            due[id] = Math.min(CALLS_MAX, 2 * due[id]);
        } else {
            counters.commandStats().recordTime(command, nanos, 1);
            untimed[id] = Math.max(0, untimed[id] - 1);
        }
    }
}
