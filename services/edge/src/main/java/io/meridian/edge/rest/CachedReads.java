// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.cache.HitBatch;
import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.metadata.Consistency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commands of one request from the cache, so that each sees what those before it have seen.
 *
 * <p>Hits are read in order. At a miss the later misses are requested too, so that a pipeline takes one round
 * trip. If such a result is older than an earlier command's, it is read again.
 *
 * <p>After its first read, an {@code eventual} pipeline is a session of its own, which ignores the client's token.
 */
final class CachedReads implements Exchange {
    /** The largest pipeline that {@code @upstash/redis} builds by itself. */
    static final int COMMANDS_MAX = 1000;

    /** Larger responses are passed through, which streams them instead of building them in memory. */
    private static final long RESPONSE_BYTES_MAX = 4 << 20;

    /**
     * Limit (edge-http): Misses that one pipeline requests ahead | {EARLY_MAX} | The others wait
     *
     * <p>Bounds the replies that are fetched in vain if the response turns out to be too large.
     */
    private static final int EARLY_MAX = 128;

    /** The client's side of the reads, which runs tasks on its event loop. */
    interface Recipient extends Executor {
        boolean canHold(long responseBytes);
    }

    /** Receives the outcome; exactly one method is called, unless the reads are cancelled. */
    interface Outcome {
        void served(List<ReadResult.Served> results, Position position);

        void bypass();

        void unavailable(Reply.Failure error);
    }

    private final EdgeCache cache;
    private final List<Args> lines;
    private final BiFunction<Args, Position, ReadRequest> requests;
    private final Recipient recipient;
    private final Outcome outcome;
    private final List<ReadResult.Served> results = new ArrayList<>();
    private final HitBatch usage = new HitBatch();
    // The misses that were requested ahead of their turn, by their commands' indexes; all are below "examined".
    private final Map<Integer, CompletableFuture<ReadResult>> early = new HashMap<>();
    private int examined;
    private @Nullable CompletableFuture<ReadResult> current;
    private boolean isCurrentEarly;
    // Whether an origin has counted an earlier attempt at the current read.
    private boolean isCurrentCounted;
    // The client's session token, raised by the results.
    private Position position;
    // A position beyond which the results include no write.
    private Position seen = Position.NONE;
    private long bytes;
    private boolean isCancelled;

    CachedReads(
            EdgeCache cache,
            List<Args> lines,
            Position position,
            BiFunction<Args, Position, ReadRequest> requests,
            Recipient recipient,
            Outcome outcome) {
        this.cache = cache;
        this.lines = lines;
        this.position = position;
        this.requests = requests;
        this.recipient = recipient;
        this.outcome = outcome;
    }

    @Override
    public void start() {
        advance();
    }

    private void advance() {
        while (!isCancelled) {
            if (results.size() == lines.size()) {
                finish();
                return;
            }
            CompletableFuture<ReadResult> read = current == null ? next() : current;
            current = read;
            if (!read.isDone()) {
                requestLaterMisses();
                var _ = read.thenRun(() -> recipient.execute(this::advance));
                return;
            }
            switch (read.join()) {
                case ReadResult.Served served -> {
                    if (!takeOrRepeat(served)) {
                        outcome.bypass();
                        return;
                    }
                }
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

    private void finish() {
        if (recipient.canHold(bytes) && usage.tryCount()) {
            outcome.served(results, position);
        } else {
            outcome.bypass();
        }
    }

    private CompletableFuture<ReadResult> next() {
        CompletableFuture<ReadResult> requested = early.remove(results.size());
        isCurrentEarly = requested != null;
        isCurrentCounted = false;
        return requested == null ? cache.read(requestFor(results.size())) : requested;
    }

    private ReadRequest requestFor(int index) {
        ReadRequest request = requests.apply(lines.get(index), position);
        return isEventual() ? request.atLeastAt(seen) : request;
    }

    /** False until the first result, because the credential's default level is unknown here. */
    private boolean isEventual() {
        return !results.isEmpty() && results.getFirst().level().isEventual();
    }

    /** Hits wait for their turn, when the position that they must reach is known. */
    private void requestLaterMisses() {
        examined = Math.max(examined, results.size() + 1);
        for (; examined < lines.size() && early.size() < EARLY_MAX; examined++) {
            ReadRequest request = requestFor(examined);
            if (!cache.isCached(request)) {
                early.put(examined, cache.read(request));
            }
        }
    }

    /** Takes a result, or repeats a read that was requested too early. Returns false if neither is possible. */
    private boolean takeOrRepeat(ReadResult.Served served) {
        boolean isNewEnough = !isCurrentEarly || served.lowerBound().covers(isEventual() ? seen : position);
        Position nextPosition = covering(position, served.position(), served);
        Position nextSeen = covering(seen, served.upperBound(), served);
        if (isNewEnough && nextPosition != null && nextSeen != null) {
            position = nextPosition;
            seen = nextSeen;
            take(isCurrentCounted ? served.afterOwnFill() : served);
            return true;
        }
        if (!isCurrentEarly) {
            return false;
        }
        isCurrentEarly = false;
        isCurrentCounted = served.isCounted();
        current = cache.read(requestFor(results.size()));
        return true;
    }

    /** A position that covers both. An edge cannot merge tokens, so it is one of them, or one of the result's. */
    private static @Nullable Position covering(Position earlier, Position later, ReadResult.Served served) {
        for (Position candidate : List.of(later, earlier, served.lowerBound(), served.position())) {
            if (candidate.covers(earlier) && candidate.covers(later)) {
                return candidate;
            }
        }
        return null;
    }

    private void take(ReadResult.Served served) {
        long wireBytes = ReplySize.onWire(served.reply(), RESPONSE_BYTES_MAX);
        usage.add(lines.get(results.size()), served, wireBytes);
        results.add(isEventual() ? served.withLevel(Consistency.EVENTUAL) : served);
        bytes += wireBytes;
        current = null;
    }

    @Override
    public void cancel() {
        isCancelled = true;
    }
}
