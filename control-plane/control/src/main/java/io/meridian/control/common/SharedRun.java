// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a blocking task once for all callers that arrive while it runs. Thread-safe. */
public final class SharedRun<T> {
    private final Supplier<T> task;
    // Guarded by the monitor.
    private @Nullable CompletableFuture<T> latest;

    public SharedRun(Supplier<T> task) {
        this.task = task;
    }

    /** Waits for the current run, or for a new one if there is none. Throws what the task throws. */
    public T get() {
        try {
            return current().join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private synchronized CompletableFuture<T> current() {
        if (latest == null || latest.isDone()) {
            latest = CompletableFuture.supplyAsync(task, Thread::startVirtualThread);
        }
        return latest;
    }
}
