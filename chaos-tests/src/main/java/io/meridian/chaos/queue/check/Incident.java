// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

/** Something that the harness did to the cluster, from its start until it was healed or done. */
public record Incident(Type type, String description, long startMillis, long endMillis) {
    /** How long a result may wait to be reported before an incident, and an election may last after it. */
    static final long SLACK_MILLIS = 3_000;

    /** What was done. */
    public enum Type {
        /** A kill of the node that led the database's group, and so was sending its messages. */
        DISPATCHER_KILL,
        KILL,
        PAUSE,
        CUT,
        TRANSFER,
        RESTART,
        MOVE,
        ABORTED_MOVE,
        /** From the backup until the restored queue is resumed. */
        RESTORE
    }

    /** Whether it is a failure, which may cause duplicates, as opposed to an operator's request. */
    boolean isFault() {
        return switch (type) {
            case DISPATCHER_KILL, KILL, PAUSE, CUT -> true;
            case TRANSFER, RESTART, MOVE, ABORTED_MOVE, RESTORE -> false;
        };
    }

    boolean isNear(long fromMillis, long untilMillis) {
        return fromMillis <= endMillis + SLACK_MILLIS && untilMillis >= startMillis - SLACK_MILLIS;
    }
}
