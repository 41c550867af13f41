// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commands of one request from the cache, so that each sees what those before it have seen.
 *
 * <p>Hits are read in order. At a miss the later misses are requested too, so that a pipeline takes one round
 * trip. If such a result is older than an earlier command's, it is read again.
 */
final class CachedReads implements Exchange {
    /** The largest pipeline that {@code @upstash/redis} builds by itself. */
    static final int COMMANDS_MAX = 1000;

    /** Larger responses are passed through, which streams them instead of building them in memory. */
    private static final long RESPONSE_BYTES_MAX = 4 << 20;

    /** Bounds the replies that are fetched in vain if the response turns out to be too large. */
    private static final int EARLY_MAX = 128;

    /** Receives the outcome; exactly one method is called, unless the reads are cancelled. */
    interface Outcome {
        void served(List<ReadResult.Served> results, Position position, long bytes);

        void bypass();

        void unavailable(Reply.Failure error);
    }

    private final EdgeCache cache;
    private final List<Args> lines;
    private final BiFunction<Args, Position, ReadRequest> requests;
    private final Responder responder;
    private final Outcome outcome;
    private final List<ReadResult.Served> results = new ArrayList<>();
    // The misses that were requested ahead of their turn, by their commands' indexes; all are below "examined".
    private final Map<Integer, CompletableFuture<ReadResult>> early = new HashMap<>();
    private int examined;
    private @Nullable CompletableFuture<ReadResult> current;
    private boolean isCurrentEarly;
    private Position position;
    private long bytes;
    private boolean isCancelled;

    CachedReads(
            EdgeCache cache,
            List<Args> lines,
            Position position,
            BiFunction<Args, Position, ReadRequest> requests,
            Responder responder,
            Outcome outcome) {
        this.cache = cache;
        this.lines = lines;
        this.position = position;
        this.requests = requests;
        this.responder = responder;
        this.outcome = outcome;
    }

    @Override
    public void start() {
        advance();
    }

    private void advance() {
        while (!isCancelled) {
            if (results.size() == lines.size()) {
                outcome.served(results, position, bytes);
                return;
            }
            CompletableFuture<ReadResult> read = current == null ? next() : current;
            current = read;
            if (!read.isDone()) {
                requestLaterMisses();
                var _ = read.thenRun(() -> responder.execute(this::advance));
                return;
            }
            switch (read.join()) {
                case ReadResult.Served served -> take(served);
                case ReadResult.Bypass _ -> {
                    outcome.bypass();
                    return;
                }
                case ReadResult.Unavailable unavailable -> {
                    outcome.unavailable(unavailable.error());
                    return;
                }
            }
            if (bytes > RESPONSE_BYTES_MAX) {
                outcome.bypass();
                return;
            }
        }
    }

    private CompletableFuture<ReadResult> next() {
        CompletableFuture<ReadResult> requested = early.remove(results.size());
        isCurrentEarly = requested != null;
        return requested == null ? cache.read(requestFor(results.size())) : requested;
    }

    private ReadRequest requestFor(int index) {
        return requests.apply(lines.get(index), position);
    }

    /** Hits wait for their turn, because each read of one is metered. */
    private void requestLaterMisses() {
        examined = Math.max(examined, results.size() + 1);
        for (; examined < lines.size() && early.size() < EARLY_MAX; examined++) {
            ReadRequest request = requestFor(examined);
            if (!cache.isCached(request)) {
                early.put(examined, cache.read(request));
            }
        }
    }

    private void take(ReadResult.Served served) {
        if (!isCurrentEarly || served.position().covers(position)) {
            position = served.position();
        } else if (!served.level().isEventual() || !position.covers(served.position())) {
            isCurrentEarly = false;
            current = cache.read(requestFor(results.size()));
            return;
        }
        current = null;
        results.add(served);
        bytes += ReplySize.onWire(served.reply(), RESPONSE_BYTES_MAX);
    }

    @Override
    public void cancel() {
        isCancelled = true;
    }
}
