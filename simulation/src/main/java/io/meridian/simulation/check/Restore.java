// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.simulation.cluster.Database;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** A restore that was requested, and the writes that it may have undone. It undoes none until it has been applied. */
public final class Restore {
    private final Predicate<Database> covers;
    private final long dropsFromNanos;
    private final long requestedNanos;
    private final long keepsUntilNanos;
    private final Set<String> abandoned = new HashSet<>();
    private long appliedNanos;
    private long firstAppliedNanos = Long.MAX_VALUE;
    private boolean isCertain;
    private boolean isUneven;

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

    /** Records that a group has replaced its data. That may happen again after a failover. */
    public void applied(long nanos) {
        firstAppliedNanos = Math.min(firstAppliedNanos, nanos);
        if (!isCertain) {
            appliedNanos = nanos;
        }
    }

    /** Sets whether the final state must show it: it has succeeded, and nothing has undone it. */
    public void setCertain(boolean certain) {
        isCertain = certain;
    }

    /** Records that its groups end at different times, so that moved keys may have no copy. */
    public void markUneven() {
        isUneven = true;
    }

    boolean wasAppliedAfter(long nanos) {
        return appliedNanos > nanos;
    }

    void acceptLoss(String database) {
        if (isUneven) {
            abandoned.add(database);
        }
    }

    long requestedNanos() {
        return requestedNanos;
    }

    boolean covers(Database database) {
        return covers.test(database);
    }

    boolean mayUndo(Write write) {
        return (write.returnNanos() > keepsUntilNanos
                        || abandoned.contains(write.database().name()))
                && write.callNanos() < appliedNanos;
    }

    /** Whether a write was sent when some group already had the restored data. */
    boolean hadBegunBefore(Write write) {
        return write.callNanos() > firstAppliedNanos;
    }

    boolean mustUndo(Write write) {
        return isCertain && write.isAcknowledged() && write.callNanos() > dropsFromNanos && precedes(write);
    }

    boolean precedes(Write write) {
        return write.returnNanos() < requestedNanos;
    }
}
