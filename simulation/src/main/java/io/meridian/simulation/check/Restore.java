// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.simulation.cluster.Database;
import java.util.function.Predicate;

/**
 * A restore that may have happened, and the writes that it may have undone.
 *
 * <p>Its end stays open until it is known, and opens again if a failover or another restore may repeat it.
 */
public final class Restore {
    private final Predicate<Database> covers;
    private final long keepsUntilNanos;
    private final long dropsFromNanos;
    private final long requestedNanos;
    private long endedNanos = Long.MAX_VALUE;
    private boolean isCompleted;

    /**
     * @param keepsUntilNanos the backup has all writes that were acknowledged before this
     * @param dropsFromNanos it has none that were sent after this
     */
    public Restore(Predicate<Database> covers, long keepsUntilNanos, long dropsFromNanos, long requestedNanos) {
        this.covers = covers;
        this.keepsUntilNanos = keepsUntilNanos;
        this.dropsFromNanos = dropsFromNanos;
        this.requestedNanos = requestedNanos;
    }

    public void completed(long nanos) {
        endedNanos = nanos;
        isCompleted = true;
    }

    void reopen() {
        endedNanos = Long.MAX_VALUE;
        isCompleted = false;
    }

    boolean covers(Database database) {
        return covers.test(database);
    }

    boolean mayUndo(Write write) {
        return write.returnNanos() > keepsUntilNanos && write.callNanos() < endedNanos;
    }

    boolean mustUndo(Write write) {
        return isCompleted && write.isAcknowledged() && write.callNanos() > dropsFromNanos && precedes(write);
    }

    boolean precedes(Write write) {
        return write.returnNanos() < requestedNanos;
    }
}
