// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import java.util.Locale;

/** A selectable part of the benchmark. */
enum Part {
    BACKLOG,
    DELIVER,
    LATENCY,
    TIMERS,
    WORKFLOW,
    CANCEL,
    WAITING,
    FAULTS;

    boolean measures(Column column) {
        return switch (this) {
            case BACKLOG, DELIVER, LATENCY, TIMERS -> true;
            case WORKFLOW -> column == Column.ONE_NODE || column == Column.THREE_NODES;
            case CANCEL -> column == Column.ONE_NODE;
            case WAITING -> column == Column.ONE_NODE || column == Column.ALWAYS;
            case FAULTS -> column == Column.THREE_NODES;
        };
    }

    /** The name for {@code --only}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
