// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs a blocking resolver on a bounded number of threads, of which one database gets only a few.
 *
 * <p>The system's resolver cannot be interrupted, so a lookup that has timed out counts against its database until
 * it returns.
 */
public final class Lookups {
    /**
     * Limit (dispatcher): DNS lookups | {PER_DATABASE_MAX} per database and {PER_NODE_MAX} per node at a time;
     * {SenderSettings.CONNECT_MILLIS} each, including the wait | They wait; the attempt fails
     */
    static final int PER_DATABASE_MAX = 8;

    static final int PER_NODE_MAX = 256;

    private static final long THREAD_IDLE_SECONDS = 5;

    private final Resolver resolver;
    private final long timeoutMillis;
    // Platform threads, because a native call would block the carrier of a virtual one.
    private final Executor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("queue-dns-", 1).factory());

    // All guarded by the monitor.
    private final Map<Query, CompletableFuture<List<InetAddress>>> results = new HashMap<>();
    private final Set<Query> waiting = new LinkedHashSet<>();
    private final Map<String, Integer> runningByDatabase = new HashMap<>();
    private int running;

    private record Query(String database, String name) {}

    public Lookups(Resolver resolver, long timeoutMillis) {
        this.resolver = resolver;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Resolves a name, or fails with UnknownHostException or TimeoutException. Concurrent calls of one database for
     * one name share their future, so the caller must not complete it.
     */
    public synchronized CompletableFuture<List<InetAddress>> resolve(String database, String name) {
        Query query = new Query(database, name);
        CompletableFuture<List<InetAddress>> result = results.get(query);
        if (result == null) {
            result = new CompletableFuture<>();
            results.put(query, result);
            waiting.add(query);
            var _ = result.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).whenComplete((_, _) -> timedOut(query));
            startWaiting();
        }
        return result;
    }

    /** A running query keeps its entry, so that a name that hangs occupies only one thread. */
    private synchronized void timedOut(Query query) {
        CompletableFuture<List<InetAddress>> result = results.get(query);
        if (result != null && result.isDone() && waiting.remove(query)) {
            results.remove(query);
        }
    }

    private void startWaiting() {
        for (Iterator<Query> each = waiting.iterator(); each.hasNext() && running < PER_NODE_MAX; ) {
            Query query = each.next();
            if (runningByDatabase.getOrDefault(query.database, 0) < PER_DATABASE_MAX) {
                threads.execute(() -> run(query));
                each.remove();
                runningByDatabase.merge(query.database, 1, Integer::sum);
                running++;
            }
        }
    }

    private void run(Query query) {
        List<InetAddress> addresses;
        try {
            addresses = resolver.resolve(query.name);
        } catch (UnknownHostException | RuntimeException failed) {
            finish(query).completeExceptionally(failed);
            return;
        }
        finish(query).complete(addresses);
    }

    private synchronized CompletableFuture<List<InetAddress>> finish(Query query) {
        CompletableFuture<List<InetAddress>> result = Objects.requireNonNull(results.remove(query));
        runningByDatabase.computeIfPresent(query.database, (_, count) -> count == 1 ? null : count - 1);
        running--;
        startWaiting();
        return result;
    }
}
