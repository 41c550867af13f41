// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

/**
 * A database's state in the old group at its first lost write. A replay compares it with the current state.
 *
 * @param incarnation the group's; 0 if the old state is unknown
 * @param restoreId that of the last restore that the group had begun; 0 for none, or if it is unknown
 * @param tokenGeneration the oldest that a lost write can have used
 * @param writesBeforeRestore how many of the database's writes precede the last step of a restore in the old log; -1
 *     if there is no such step, or if {@code restoreId} accounts for it
 * @param importId that of the last import; 0 for none, or if it is unknown
 * @param firstWriteMillis the group time of the first lost write, by which folders are ordered; 0 if it is unknown
 */
public record Baseline(
        long incarnation,
        long restoreId,
        long tokenGeneration,
        long writesBeforeRestore,
        long importId,
        long firstWriteMillis) {
    /** Differs from the state of every database that has ever had a restore, an import or a rotation. */
    public static final Baseline UNKNOWN = new Baseline(0, 0, 0, -1, 0, 0);
}
