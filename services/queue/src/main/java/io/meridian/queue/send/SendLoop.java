// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.queue.destination.ClusterPorts;
import io.meridian.queue.destination.Destination;
import io.meridian.queue.destination.DestinationRules;
import io.meridian.queue.destination.Lookups;
import io.meridian.time.NodeClock;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** One event loop of the sender, with the state that only its thread uses. */
final class SendLoop {
    private static final int CACHE_ENTRIES_MAX = 256;

    /** What all loops of a sender have in common. */
    record Shared(
            SenderSettings settings,
            ClusterPorts cluster,
            LongSupplier wallMillis,
            Lookups lookups,
            TlsClient tls,
            ResponseBudget budget,
            NodeClock clock) {}

    private final Shared shared;
    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("queue-send", true), NioIoHandler.newFactory());
    private final EventLoop thread = group.next();
    private final ConnectionPool pool = new ConnectionPool(thread);
    private final DiscardRate discardRate;
    private final Signer signer = new Signer();
    private final Set<Exchange> exchanges = new HashSet<>();
    private final Map<List<String>, DestinationRules> parsedRules = new HashMap<>();
    private final Map<String, Destination> parsedUrls = new HashMap<>();
    private boolean isClosed;

    SendLoop(Shared shared) {
        this.discardRate = new DiscardRate(shared.clock());
        this.shared = shared;
    }

    /** The node's clock. */
    NodeClock clock() {
        return shared.clock();
    }

    Shared shared() {
        return shared;
    }

    EventLoop thread() {
        return thread;
    }

    ConnectionPool pool() {
        return pool;
    }

    DiscardRate discardRate() {
        return discardRate;
    }

    Signer signer() {
        return signer;
    }

    DestinationRules rules(List<String> texts) {
        return cached(parsedRules, texts, DestinationRules::parse);
    }

    Destination destination(String url) {
        return cached(parsedUrls, url, Destination::parse);
    }

    private static <K, V> V cached(Map<K, V> cache, K text, Function<K, V> parser) {
        if (cache.size() >= CACHE_ENTRIES_MAX) {
            cache.clear();
        }
        return cache.computeIfAbsent(text, parser);
    }

    /** Queues a task from any thread; false if the loop has stopped, and so has aborted all its exchanges. */
    boolean tryExecute(Runnable task) {
        try {
            thread.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Registers an exchange to be aborted by {@link #close}; false if that has happened already. */
    boolean add(Exchange exchange) {
        return !isClosed && exchanges.add(exchange);
    }

    void remove(Exchange exchange) {
        exchanges.remove(exchange);
    }

    void close() {
        tryExecute(() -> {
            isClosed = true;
            List.copyOf(exchanges).forEach(Exchange::abortNow);
        });
        // Stopping the loop closes the idle connections.
        var stopped = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        if (!thread.inEventLoop()) {
            stopped.awaitUninterruptibly();
        }
    }
}
