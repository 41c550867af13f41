// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import com.google.protobuf.ByteString;
import io.meridian.control.backup.IndexBackups;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.Replica;
import io.meridian.index.FairQueue;
import io.meridian.index.IndexModels;
import io.meridian.index.IndexNode;
import io.meridian.index.IndexedReplica;
import io.meridian.index.Indexes;
import io.meridian.index.document.EmbeddingModel;
import io.meridian.index.files.IndexCopies;
import io.meridian.proto.NodeRequest;
import io.meridian.router.NodeRequests;
import io.meridian.server.config.NodeConfig;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The node's search indexes and their threads, which exist only while there is work. */
final class IndexParts implements AutoCloseable {
    /**
     * Limit (search): Disk space of indexes | Until {SPARE_DISK_BYTES} before writes would be refused | Queries get
     * {@code TRYAGAIN}
     */
    static final long SPARE_DISK_BYTES = 256L << 20;

    private static final long QUOTA_BYTES_MIN = 1L << 30;
    private static final long TICK_MILLIS = 250;
    private static final long FOLLOW_MILLIS = 1_000;
    private static final long IDLE_SECONDS = 10;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final Indexes indexes;

    /** @param replicas a live view */
    IndexParts(
            NodeConfig config,
            NodeClock clock,
            Optional<EmbeddingModel> embeddingModel,
            Collection<Replica> replicas,
            NodeBudget budget,
            LongPredicate hasDiskSpace,
            Supplier<NodeRequests> otherNodes,
            Components components) {
        // Half of the processors stay free for clients and Raft.
        int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 4, 1, 4);
        this.indexes = new Indexes(new IndexNode(
                IndexBackups.rootIn(config.data()),
                new IndexModels(embeddingModel),
                pool("indexer-", threads),
                pool("index-merge-", 1),
                pool("index-link-", threads),
                pool("index-copy-", 2),
                new OtherNodes(otherNodes),
                clock::nanos,
                clock::wallMillis,
                budget,
                hasDiskSpace,
                QUOTA_BYTES_MIN,
                config.timeouts().request()));
        components.add("indexes", this);
        ScheduledExecutorService timer = components.timer("index-timer");
        Components.every(timer, FOLLOW_MILLIS, "following the replicas' indexes", () -> {
            indexes.follow(replicas.stream()
                    .<IndexedReplica>map(IndexedReplica.Of::new)
                    .toList());
            for (long millis = 0; millis < FOLLOW_MILLIS && indexes.openCount() > 0; millis += TICK_MILLIS) {
                var _ = timer.schedule(indexes::tick, millis, TimeUnit.MILLISECONDS);
            }
        });
    }

    private record OtherNodes(Supplier<NodeRequests> requests) implements IndexCopies.Peers {
        private static final long FIND_MILLIS = 1_000;
        private static final long READ_MILLIS = 5_000;

        @Override
        public Optional<String> find(Bytes request) {
            return requests
                    .get()
                    .askOthers(wrapped(request), FIND_MILLIS)
                    .until(Reply.Array.class::isInstance)
                    .join()
                    .replies()
                    .entrySet()
                    .stream()
                    .filter(reply -> reply.getValue() instanceof Reply.Array)
                    .map(Map.Entry::getKey)
                    .findFirst();
        }

        @Override
        public Reply ask(String node, Bytes request) {
            return requests.get()
                    .ask(node, wrapped(request), READ_MILLIS)
                    .exceptionally(_ -> Reply.NIL)
                    .join();
        }

        private static NodeRequest wrapped(Bytes request) {
            return NodeRequest.newBuilder()
                    .setIndexFiles(ByteString.copyFrom(request.toArray()))
                    .build();
        }
    }

    /** Its queue has at most a few tasks for each open index. One more thread is kept for a second database. */
    private static FairQueue pool(String name, int threadsPerDatabase) {
        int threads = threadsPerDatabase + 1;
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name, 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return new FairQueue(pool, threads);
    }

    Indexes indexes() {
        return indexes;
    }

    @Override
    public void close() {
        try {
            indexes.close(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
