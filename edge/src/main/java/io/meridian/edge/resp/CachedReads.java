// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's consecutive cacheable reads, which are answered in order. Confined to the event loop.
 *
 * <p>The misses of a pipeline are fetched together. A hit is looked up only when its turn has come, with the token that
 * the reads before it have left, so that the session never goes back in time.
 */
final class CachedReads {
    private static final int READS_MAX = 1024;
    private static final long BYTES_MAX = 256 * 1024;

    private static final class Read {
        private final Args line;
        private @Nullable CompletableFuture<ReadResult> result;
        // The session's position when the result was requested.
        private Position position = Position.NONE;
        private boolean wasCached;
        private boolean isAwaited;

        private Read(Args line) {
            this.line = line;
        }
    }

    private final Services services;
    private final Client client;
    private final ConnectionState state;
    private final ArrayDeque<Read> reads = new ArrayDeque<>(1);
    private long bytes;

    CachedReads(Services services, Client client) {
        this.services = services;
        this.client = client;
        this.state = client.state();
    }

    int size() {
        return reads.size();
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }

    /**
     * Takes a read, unless too many are waiting.
     *
     * @param isDue whether no command at the origin precedes it
     */
    boolean offer(Args line, boolean isDue) {
        if (reads.size() >= READS_MAX || bytes >= BYTES_MAX) {
            return false;
        }
        CompletableFuture<ReadResult> result =
                isDue && reads.isEmpty() ? services.cache().read(request(line)) : null;
        if (result != null && result.isDone() && answer(result.join())) {
            return true;
        }
        Read read = new Read(line.retained());
        read.result = result;
        read.position = state.position();
        reads.add(read);
        bytes += line.heapBytes();
        return true;
    }

    /**
     * Answers reads for as long as their results are there.
     *
     * @return false if the first read has to bypass the cache
     */
    boolean advance() {
        boolean wasSurprised = false;
        for (Read read = reads.peek(); read != null; read = reads.peek()) {
            if (!client.output().isWritable()) {
                // The results may be large. They are in the cache, and need not be held for a slow client.
                reads.forEach(each -> each.result = null);
                return true;
            }
            if (read.result == null || isOutdated(read, read.result)) {
                wasSurprised = read.wasCached || read.result != null;
                start(read);
            }
            CompletableFuture<ReadResult> result = read.result;
            if (result == null || !result.isDone()) {
                prefetch(wasSurprised);
                await(read);
                return true;
            }
            if (!answer(result.join())) {
                return false;
            }
            removeFirst();
        }
        return true;
    }

    /** Whether a prefetched result is older than what the session has seen since. */
    private boolean isOutdated(Read read, CompletableFuture<ReadResult> result) {
        return result.isDone()
                && result.join() instanceof ReadResult.Served served
                && !read.position.equals(state.position())
                && !served.suits(state.position());
    }

    private void start(Read read) {
        read.position = state.position();
        read.result = services.cache().read(request(read.line));
        read.isAwaited = false;
    }

    /** @param isRepeated whether to look again at reads that were cached before */
    private void prefetch(boolean isRepeated) {
        for (Read read : reads) {
            if (read.result == null && (isRepeated || !read.wasCached)) {
                read.wasCached = services.cache().isCached(request(read.line));
                if (!read.wasCached) {
                    start(read);
                }
            }
        }
    }

    private void await(Read read) {
        if (read.result != null && !read.isAwaited) {
            read.isAwaited = true;
            var _ = read.result.thenRun(client::resume);
        }
    }

    private ReadRequest request(Args line) {
        return new ReadRequest(
                state.credential(),
                state.selected(),
                line,
                state.readLevel(),
                false,
                state.position(),
                ReadRequest.DEFAULT_MAX_AGE_MILLIS,
                client.address().getAddress(),
                client.hosts());
    }

    /** Writes the reply, unless the read has to bypass the cache. */
    private boolean answer(ReadResult result) {
        switch (result) {
            case ReadResult.Served served -> {
                services.counters()
                        .count(
                                switch (served.source()) {
                                    case HIT -> EdgeEvent.HIT;
                                    case MISS -> EdgeEvent.MISS;
                                    case STALE -> EdgeEvent.STALE;
                                });
                state.served(served);
                client.reply(served.reply());
            }
            case ReadResult.Unavailable unavailable -> {
                services.counters().count(EdgeEvent.UNAVAILABLE);
                client.reply(unavailable.error());
            }
            case ReadResult.Bypass _ -> {
                return false;
            }
        }
        return true;
    }

    Args first() {
        return reads.element().line;
    }

    void removeFirst() {
        bytes -= reads.remove().line.heapBytes();
    }

    void clear() {
        reads.clear();
        bytes = 0;
    }
}
