// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Limits how many tasks of one database run at once. The others wait in their order of arrival. Thread-safe. */
public final class DatabasePermits {
    private final int perDatabase;

    // Only the databases that have a task running or waiting.
    private final Map<Integer, Share> shares = new ConcurrentHashMap<>();

    private record Share(Semaphore permits, int users) {}

    public DatabasePermits(int perDatabase) {
        this.perDatabase = perDatabase;
    }

    /** Runs a task on this thread once it has a permit. */
    public <T> T run(int database, Supplier<T> task) {
        Semaphore permits = join(database);
        try {
            permits.acquireUninterruptibly();
            return runAndRelease(task, permits);
        } finally {
            leave(database);
        }
    }

    /** The same, but returns nothing if the task gets no permit in time. */
    public <T> Optional<T> tryRun(int database, long timeoutMillis, Supplier<T> task) {
        Semaphore permits = join(database);
        try {
            return permits.tryAcquire(timeoutMillis, TimeUnit.MILLISECONDS)
                    ? Optional.of(runAndRelease(task, permits))
                    : Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            leave(database);
        }
    }

    private static <T> T runAndRelease(Supplier<T> task, Semaphore permits) {
        try {
            return task.get();
        } finally {
            permits.release();
        }
    }

    private Semaphore join(int database) {
        Share share = shares.compute(
                database,
                (_, known) -> known == null
                        ? new Share(new Semaphore(perDatabase, true), 1)
                        : new Share(known.permits, known.users + 1));
        return share.permits;
    }

    private void leave(int database) {
        shares.computeIfPresent(
                database, (_, known) -> known.users == 1 ? null : new Share(known.permits, known.users - 1));
    }
}
