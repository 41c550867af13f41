// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.DatabaseCursor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time iteration over one database of a replica, while entries continue to be applied. Not thread-safe.
 *
 * <p>The replica takes no snapshot meanwhile. The walk therefore fails if it lasts so long that the log grows too
 * large, or if the old values that it retains exceed the node's budget.
 */
public final class DatabaseWalk implements AutoCloseable {
    private final AppliedState state;
    private final DatabaseCursor cursor;
    private @Nullable InputStream file;
    private volatile boolean isAborted;
    private volatile boolean isClosed;

    public DatabaseWalk(AppliedState state, DatabaseCursor cursor) {
        this.state = state;
        this.cursor = cursor;
    }

    /** The underlying cursor. Use this class's {@link #take} and {@link #close} instead of the cursor's own. */
    public DatabaseCursor cursor() {
        return cursor;
    }

    /** Fetches the next keys; returns false when none are left. Throws like {@link #check}. */
    public boolean take() {
        check();
        if (file == null) {
            return state.walks().take(cursor::take);
        }
        try {
            return cursor.takeFromFile();
        } catch (IOException | UncheckedIOException | CorruptBytesException unusable) {
            throw new IllegalStateException(
                    "the file of the sleeping database is unusable: " + unusable.getMessage(), unusable);
        }
    }

    /** Sets the file from which a sleeping database is read. The walk closes it. */
    public void readFrom(InputStream in) throws IOException {
        file = in;
        cursor.readFrom(in);
    }

    /** The approximate bytes of old values that the walk retains. */
    public long keptBytes() {
        return state.read(_ -> cursor.retainedBytes());
    }

    /** Throws IllegalStateException, with a reason for the operator, if the walk cannot continue. */
    public void check() {
        if (isAborted) {
            throw new IllegalStateException("the node could not postpone its next snapshot any longer");
        }
        state.inspect(_ -> cursor.keys().requireNotCancelled());
        if (!state.read(cursor::belongsTo)) {
            // The walk would retain all of the old state alongside the new one.
            throw new IllegalStateException("the node's replica is installing a snapshot");
        }
    }

    /** Makes the walk fail soon. Any thread. */
    public void abort() {
        isAborted = true;
    }

    /** Whether the walk is closed. Any thread. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        state.walks().end(cursor.keys(), cursor::close);
        isClosed = true;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
