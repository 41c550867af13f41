// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.HitBatch;
import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.ReplySize;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's consecutive cacheable reads, which are answered in order. Confined to the event loop.
 *
 * <p>The misses of a pipeline are fetched together. A hit is looked up only when its turn has come, with the token that
 * the reads before it have left, so that the session never goes back in time. So is a prefetched miss for whose
 * reply there was no memory.
 */
final class CachedReads {
    /**
     * Limit (edge-resp): Reads that wait for the cache | {READS_MAX}, and {BYTES_MAX} of arguments | Further commands
     * wait
     */
    private static final int READS_MAX = 1024;

    private static final long BYTES_MAX = 256 * 1024;

    /** The heap overhead of one item of a reply. */
    private static final int ITEM_BYTES = 48;

    private static final class Read {
        private final Args line;
        private @Nullable ReadResult result;
        private long keptBytes;
        // The session's position when the result was requested.
        private Position position = Position.NONE;
        private boolean wasCached;
        private boolean wasRequested;
        private boolean isAwaited;
        // Whether an origin has counted it as usage.
        private boolean isCounted;

        private Read(Args line) {
            this.line = line;
        }
    }

    private final RespContext services;
    private final Client client;
    private final ConnectionState state;
    private final ArrayDeque<Read> reads = new ArrayDeque<>(1);
    private long bytes;

    CachedReads(RespContext services, Client client) {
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
        if (result != null && result.isDone() && answer(line, result.join())) {
            return true;
        }
        Read read = new Read(line.retained());
        reads.add(read);
        bytes += line.heapBytes();
        if (result != null) {
            await(read, result);
        }
        return true;
    }

    /**
     * Answers reads for as long as their results are there.
     *
     * @return false if the first read has to bypass the cache
     */
    boolean advance() {
        boolean mustRecheck = false;
        for (Read read = reads.peek(); read != null && client.output().isWritable(); read = reads.peek()) {
            if (!read.isAwaited && (read.result == null || isOutdated(read))) {
                mustRecheck = read.wasCached || read.wasRequested;
                start(read);
            }
            ReadResult result = read.result;
            if (result == null) {
                prefetch(mustRecheck);
                return true;
            }
            if (!answer(read.line, result)) {
                return false;
            }
            removeFirst();
        }
        return true;
    }

    /** Whether a prefetched result is older than what the session has seen since. */
    private boolean isOutdated(Read read) {
        return read.result instanceof ReadResult.Served served
                && !read.position.equals(state.position())
                && !served.suits(state.position());
    }

    /**
     * Requests the misses ahead of their turn, each at most once.
     *
     * @param mustRecheck whether to look again at reads that were cached before
     */
    private void prefetch(boolean mustRecheck) {
        for (Read read : reads) {
            if (!read.wasRequested && (mustRecheck || !read.wasCached)) {
                read.wasCached = services.cache().isCached(request(read.line));
                if (!read.wasCached) {
                    start(read);
                }
            }
        }
    }

    private void start(Read read) {
        discardResult(read);
        await(read, services.cache().read(request(read.line)));
    }

    private void await(Read read, CompletableFuture<ReadResult> result) {
        read.position = state.position();
        read.wasRequested = true;
        if (result.isDone()) {
            keep(read, result.join());
        } else {
            read.isAwaited = true;
            var _ = result.thenAcceptAsync(
                    arrived -> received(read, arrived), client.channel().eventLoop());
        }
    }

    private void received(Read read, ReadResult result) {
        if (read.isAwaited) {
            read.isAwaited = false;
            keep(read, result);
            if (read.equals(reads.peek())) {
                client.resume();
            }
        }
    }

    /** Keeps a result until its turn, if there is memory for it. One that can be written at once needs none. */
    private void keep(Read read, ReadResult result) {
        if (!(result instanceof ReadResult.Served served)) {
            read.result = result;
            return;
        }
        boolean isDue = read.equals(reads.peek()) && client.output().isWritable();
        long heapBytes = isDue ? 0 : ReplySize.of(served.reply(), ITEM_BYTES, Long.MAX_VALUE);
        if (client.memory().tryKeep(heapBytes)) {
            read.result = read.isCounted ? served.afterOwnFill() : served;
            read.keptBytes = heapBytes;
        }
        read.isCounted |= served.isCounted();
    }

    /** Also ignores a result that has yet to arrive. */
    private void discardResult(Read read) {
        client.memory().release(read.keptBytes);
        read.keptBytes = 0;
        read.result = null;
        read.isAwaited = false;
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
    private boolean answer(Args line, ReadResult result) {
        return switch (result) {
            case ReadResult.Served served -> deliver(line, served);
            case ReadResult.Unavailable unavailable -> {
                services.counters().count(EdgeEvent.UNAVAILABLE);
                client.reply(unavailable.error());
                yield true;
            }
            case ReadResult.Bypass _ -> false;
        };
    }

    /** Returns false if memory or the quotas forbid it. An origin's reply is streamed, and so takes little memory. */
    private boolean deliver(Args line, ReadResult.Served served) {
        long wireBytes = ReplySize.onWire(served.reply(), Long.MAX_VALUE);
        HitBatch usage = new HitBatch();
        usage.add(line, served, wireBytes);
        if (!client.memory().mayWrite(wireBytes) || !usage.tryCount()) {
            return false;
        }
        services.counters().count(served.source().event());
        state.served(served);
        client.reply(served.reply());
        client.memory().wrote(wireBytes);
        return true;
    }

    Args first() {
        return reads.element().line;
    }

    void removeFirst() {
        Read first = reads.remove();
        discardResult(first);
        bytes -= first.line.heapBytes();
    }

    void clear() {
        reads.forEach(this::discardResult);
        reads.clear();
        bytes = 0;
    }
}
