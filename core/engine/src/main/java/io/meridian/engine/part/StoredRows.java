// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The hidden keys of all databases of a group, including sleeping ones and copies that a move is bringing in or has
 * left behind. No method wakes a database. Needs the group's shared lock.
 */
public interface StoredRows {
    /** Null while the database is asleep, or has no hidden keys. A staging id gives those that a restore has staged. */
    @Nullable
    ResidentRows resident(int database);

    /** The result of {@link TablePart#summarize} for a sleeping database; empty for any other. */
    Bytes summary(TablePart part, int database);

    /**
     * The heap bytes of a part's rows. The part with the lowest tags gets what the others do not account for, so that
     * its rows need not be visited when they are loaded, and need no room in a stub.
     */
    long bytesOf(TablePart part, int database);

    /** Visits the ids of the databases that may have keys in ascending order, and then the staging ids. */
    void forEach(IntConsumer action);
}
