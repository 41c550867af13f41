// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import java.util.LinkedHashMap;
import java.util.function.Supplier;

/**
 * Tracks the recent runs of a background operation, which execute one at a time. Thread-safe.
 *
 * <p>The caller polls with the same run id, so each run starts only once.
 */
public final class BackgroundRuns {
    private static final int KEPT = 8;

    private final String what;
    // By run id, oldest first. Guarded by the monitor.
    private final LinkedHashMap<String, Run> runs = new LinkedHashMap<>();

    /** Reports a run's progress or result; does not block. */
    @FunctionalInterface
    public interface Run {
        Outcome outcome();
    }

    /** @param what names one run in messages: {@code a backup} */
    public BackgroundRuns(String what) {
        this.what = what;
    }

    /** Returns the outcome of the run with this id. A new run starts only after the previous one has finished. */
    public synchronized Outcome poll(String name, Supplier<Run> start) {
        Run run = runs.get(name);
        if (run == null) {
            if (!runs.isEmpty() && runs.lastEntry().getValue().outcome().state() == Outcome.State.UNDER_WAY) {
                return Outcome.inProgress("waiting for " + what + " that was requested earlier");
            }
            run = start.get();
            runs.put(name, run);
            if (runs.size() > KEPT) {
                var _ = runs.pollFirstEntry();
            }
        }
        return run.outcome();
    }
}
