// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs numbered tasks on several threads. */
public final class Workers {
    /** The task with a given number. */
    public interface Task {
        void run(int number) throws IOException, InterruptedException;
    }

    private Workers() {}

    /** Runs the tasks 0 to {@code count - 1}. After a failure no further one starts, and the first is rethrown. */
    public static void run(int threads, int count, Task task) throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger();
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().daemon().start(() -> {
                try {
                    for (int number = next.getAndIncrement();
                            number < count && failure.get() == null;
                            number = next.getAndIncrement()) {
                        task.run(number);
                    }
                } catch (IOException | InterruptedException | RuntimeException e) {
                    failure.compareAndSet(null, e);
                }
            }));
        }
        for (Thread worker : workers) {
            worker.join();
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new IOException(Objects.requireNonNullElse(failed.getMessage(), failed.toString()), failed);
        }
    }
}
