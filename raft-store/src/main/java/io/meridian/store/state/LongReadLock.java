// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Errors;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.lock.LockPause;
import io.meridian.store.lock.GroupLock;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A long query's hold on its group's shared lock. A database that was created at run time releases it between slices.
 */
final class LongReadLock implements AutoCloseable {
    private final GroupLock lock;
    private final int database;
    private final LongSupplier nanoTime;
    private long stamp;
    private long pausedNanos;

    /** Blocks until the lock is acquired. */
    LongReadLock(GroupLock lock, int database, LongSupplier nanoTime) {
        this.lock = lock;
        this.database = database;
        this.nanoTime = nanoTime;
        this.stamp = lock.lockShared(database);
    }

    /** @param isCurrent whether the view's state is still the replica's, and readable; called under the lock */
    void allowPauses(NumberedView view, BooleanSupplier isCurrent) {
        if (!DatabaseIds.isCreated(database)) {
            return;
        }
        view.pauseWith(new LockPause() {
            @Override
            public void letWritesPass() {
                if (lock.isWriterWaiting()) {
                    pause(view, isCurrent);
                }
            }

            @Override
            public long nanos() {
                return pausedNanos;
            }
        });
    }

    private void pause(NumberedView view, BooleanSupplier isCurrent) {
        Object ownership = view.partialOwnership();
        long generation = view.generation();
        long sinceNanos = nanoTime.getAsLong();
        lock.unlockShared(stamp);
        lock.letWritesPass();
        stamp = lock.lockShared(database);
        pausedNanos += nanoTime.getAsLong() - sinceNanos;
        if (!isCurrent.getAsBoolean()
                || generation != view.generation()
                || !Objects.equals(ownership, view.partialOwnership())) {
            // The router repeats such a read at the leader.
            throw new CommandException(Errors.KEYS_MOVING);
        }
    }

    @Override
    public void close() {
        lock.unlockShared(stamp);
    }
}
