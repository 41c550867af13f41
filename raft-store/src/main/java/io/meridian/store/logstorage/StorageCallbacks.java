// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import java.io.IOException;
import java.nio.file.Path;

/** Checks and events that the log and snapshot storage delegate to their replica. */
public interface StorageCallbacks {
    /** Whether a log that ends at this index has everything that it must have. If not, it is not opened. */
    default boolean isComplete(long lastIndex) {
        return true;
    }

    /** Reports that the log may have lost entries up to this index. It has not been changed since. */
    default void brokenUpTo(long index) throws IOException {}

    /** The term in which the replica starts, given the persisted term (0 if there is none). */
    default long initialTerm(long recorded) {
        return recorded;
    }

    /** Whether a snapshot from the leader may replace the local state. */
    default boolean accepts(Path snapshot) throws IOException {
        return true;
    }

    /** Reports that the leader sent a different entry for an index applied here. The log and the replica stop. */
    default void contradicted(long index) {}

    /** Reports how long it took to write entries to the log and sync them. */
    default void synced(long nanos) {}

    /** Whether a failed write of the log or the vote should be repeated. If so, blocks until it is time for that. */
    default boolean awaitRetry(IOException failed) {
        return false;
    }

    /** Reports why the log cannot be opened. The replica's start fails next. */
    default void openFailed(String reason) {}

    /** Reports, on any thread, why the log cannot be read or written. The receiver must stop the replica. */
    default void logFailed(String reason) {}
}
