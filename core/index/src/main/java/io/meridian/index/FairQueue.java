// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.Executor;

/**
 * Gives the databases turns on a pool of threads, however many tasks each has queued. The last free thread is only for
 * a database that has none, so one database never holds them all. Thread-safe.
 */
public final class FairQueue {
    private final Executor pool;
    private final int threads;

    // The non-empty queues, in round-robin order, and the database of each task in the pool. Guarded by the monitor.
    private final SequencedMap<Integer, Queue<Runnable>> queues = new LinkedHashMap<>();
    private final List<Integer> running = new ArrayList<>();

    /** @param threads how many tasks the pool runs at once; at least two */
    public FairQueue(Executor pool, int threads) {
        this.pool = pool;
        this.threads = threads;
    }

    Executor of(int database) {
        return task -> add(database, task);
    }

    private synchronized void add(int database, Runnable task) {
        queues.computeIfAbsent(database, _ -> new ArrayDeque<>()).add(task);
        startDue();
    }

    private synchronized void finished(int database) {
        running.remove(Integer.valueOf(database));
        startDue();
    }

    private void startDue() {
        while (running.size() < threads) {
            Optional<Integer> due = queues.keySet().stream()
                    .filter(database -> running.size() < threads - 1 || !running.contains(database))
                    .findFirst();
            if (due.isEmpty()) {
                return;
            }
            start(due.get());
        }
    }

    private void start(int database) {
        Queue<Runnable> queue = Objects.requireNonNull(queues.remove(database));
        Runnable task = queue.remove();
        if (!queue.isEmpty()) {
            queues.putLast(database, queue);
        }
        running.add(database);
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                finished(database);
            }
        });
    }
}
