// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.index.IndexHost;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Environment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's threads for expensive queries, which would otherwise stall an event loop or another node's requests.
 * {@link LocalRead} submits them.
 *
 * <p>The pool is small, because it competes with other clients for CPU. Idle threads exit, so it needs no closing.
 * Databases are served round-robin, and the last free thread is only for a database that has none. One that has used up
 * its {@linkplain TimeBudgets time budget} waits, and one that is close to that gets a single thread.
 */
public final class LongReads {
    private static final Logger LOG = LoggerFactory.getLogger(LongReads.class);

    /** A query's deadline. It may queue behind others, and then visit about a million elements. */
    public static final long DEADLINE_MILLIS = 60_000;

    /**
     * Limit (waiting): Long reads and searches that run at once | {THREADS} per node; the last thread is only for a
     * database that has none | They wait
     */
    static final int THREADS = 3;

    /**
     * Limit (waiting): Long reads waiting for a thread | {WAITING_MAX} per database and group; databases are served
     * round-robin | Retried for {DEADLINE_MILLIS}
     */
    static final int WAITING_MAX = 100;

    /** How often queued queries check their budget, which is restored as soon as the other databases are idle. */
    private static final long CHECK_MILLIS = 10;

    private static final long IDLE_SECONDS = 10;
    private static final String NO_GROUP = "";

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("long-read-", 0).factory());

    private final Environment environment;
    private final TimeBudgets budgets;
    private final IndexHost indexes;
    private final NodeBudget memory;
    // The non-empty queues, in round-robin order. Guarded by the monitor, as are the counts.
    private final SequencedMap<Account, Queue<Queued>> queues = new LinkedHashMap<>();
    private int workers;
    // The database of each running query.
    private final List<Integer> running = new ArrayList<>();

    private record Account(String group, int database) {}

    private record Queued(int database, boolean isCharged, Runnable query, long sinceNanos) {}

    /** For a node without indexes. */
    public LongReads(Environment environment) {
        this(environment, IndexHost.NONE, NodeBudget.ofHeap(Runtime.getRuntime().maxMemory()));
    }

    public LongReads(Environment environment, IndexHost indexes, NodeBudget memory) {
        this.memory = memory;
        this.indexes = indexes;
        this.environment = environment;
        this.budgets = new TimeBudgets(environment.clock()::nanos);
        threads.allowCoreThreadTimeOut(true);
    }

    Environment environment() {
        return environment;
    }

    NodeBudget memory() {
        return memory;
    }

    public IndexHost indexes() {
        return indexes;
    }

    public TimeBudgets budgets() {
        return budgets;
    }

    /** The executor for a database's queries. It throws RejectedExecutionException when the queue is full. */
    Executor executorFor(Replica replica, int database) {
        return query -> add(replica.group(), database, query);
    }

    /**
     * Computes something for a database that needs no replica; fails with BUSY if too much of that is queued. No budget
     * is charged for it, so it gets a single thread.
     */
    public <T> CompletableFuture<T> supply(int database, Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, task -> add(NO_GROUP, database, task));
        } catch (RejectedExecutionException full) {
            throw new CommandException(FailureKind.BUSY.failure(full.getMessage() + "; the command was not run"));
        }
    }

    private synchronized void add(String group, int database, Runnable query) {
        Queue<Queued> queries = queues.computeIfAbsent(new Account(group, database), _ -> new ArrayDeque<>());
        if (queries.size() >= WAITING_MAX + THREADS - 1 - Collections.frequency(running, database)) {
            throw new RejectedExecutionException("too many long queries are queued");
        }
        queries.add(new Queued(
                database, !group.equals(NO_GROUP), query, environment.clock().nanos()));
        notifyAll();
        if (workers < THREADS) {
            threads.execute(this::work);
            workers++;
        }
    }

    private void work() {
        for (Queued queued = next(); queued != null; queued = next()) {
            try {
                queued.query.run();
            } catch (RuntimeException | Error failed) {
                LOG.error("a long query failed", failed);
            }
            finished(queued);
        }
    }

    private synchronized void finished(Queued queued) {
        running.remove(Integer.valueOf(queued.database));
        notifyAll();
    }

    /** Whether a query that was queued at this time must be refused, because its database is still in debt. */
    boolean isOverdue(int database, long sinceNanos) {
        return budgets.hasCredits(database)
                && environment.clock().nanos() - sinceNanos > TimeBudgets.WAIT_NANOS_MAX
                && budgets.waitNanos(database) > 0;
    }

    private boolean isDue(Queued queued) {
        boolean hasOneThread = !queued.isCharged || running.size() == THREADS - 1 || budgets.isBusy(queued.database);
        return budgets.waitNanos(queued.database) == 0
                ? !(hasOneThread && running.contains(queued.database))
                : isOverdue(queued.database, queued.sinceNanos);
    }

    /** Waits for the next query that may run. Returns null if all queues are empty, which ends the worker. */
    private synchronized @Nullable Queued next() {
        while (!queues.isEmpty()) {
            Optional<Account> due = queues.entrySet().stream()
                    .filter(queue -> isDue(queue.getValue().element()))
                    .map(Map.Entry::getKey)
                    .findFirst();
            if (due.isPresent()) {
                Queue<Queued> queue = Objects.requireNonNull(queues.remove(due.get()));
                Queued queued = queue.remove();
                if (!queue.isEmpty()) {
                    queues.putLast(due.get(), queue);
                }
                running.add(queued.database);
                return queued;
            }
            try {
                wait(CHECK_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        workers--;
        return null;
    }
}
