// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.Args;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.family.dump.MoveChunks;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.store.state.MoveSourceReplica;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Copies the moving keys from the local replica of the source group into the target group's log. Not thread-safe.
 *
 * <p>Limit (moves): Round of changes, which the new group applies at once while its other writes wait | The keys that
 * changed since the last round, which is up to {MoveAttempt.SEGMENT_ROUND_MILLIS} earlier plus the time to send that
 * one and hear from the regions. At most a sixteenth of the heap besides its largest key. It is sent in entries of
 * {MoveChunks.CHUNK_BYTES}, and must fit into the new group's free memory, the last one also into {@code --pause-ms} |
 * Above the heap's share the copy restarts. Otherwise the move is aborted
 */
final class KeyCopier implements AutoCloseable {
    /**
     * Limit (moves): Changes during the initial scan | Sent ahead of the first round in batches of about
     * {OutboundKeys.BATCH_BYTES}, in passes, until a pass has at most {SHORT_PASS_BYTES} or shrinks by less than a
     * quarter | The rest is the first round
     *
     * <p>After a pass of at most this many heap bytes, few enough keys have changed for the first round.
     */
    private static final Threshold SHORT_PASS_BYTES = new Threshold("short move pass bytes", 4 << 20, 512);

    private final MoveSourceReplica source;
    private final OutboundKeys outbound;
    private final long roundBytesMax;
    private final LongConsumer check;
    private final MoveChunks chunks;
    private long keys;
    private long bytes;
    private String largest = "";

    /**
     * @param featureLevel a level that the target group has reached
     * @param roundBytesMax the heap bytes of a round besides its largest key; a larger one fails the copy
     * @param check called with each batch's heap size before it is sent, and with what it still needs between its
     *     chunks; may throw
     *     {@link MoveException}
     */
    KeyCopier(
            MoveSourceReplica source,
            OutboundKeys outbound,
            GroupSteps target,
            int featureLevel,
            long roundBytesMax,
            LongConsumer check) {
        this.source = source;
        this.outbound = outbound;
        this.chunks = new MoveChunks(featureLevel, new Target(target, check));
        this.roundBytesMax = roundBytesMax;
        this.check = check;
    }

    /** Copies the next batch of the initial scan; false once all keys have been copied. */
    boolean copyNextBatch() {
        OutboundKeys.Batch batch = take(_ -> outbound.takeNext());
        keys += batch.size();
        bytes += batch.memoryBytes();
        send(batch);
        return !source.with(_ -> outbound.isScanComplete());
    }

    /**
     * Ends the scan with the first round, after which the copy is complete. Most changes go ahead in small batches,
     * because a long scan leaves many.
     */
    void completeCopy() {
        repeatWhileShrinking(this::copyChangesAhead);
        copyChanges();
    }

    /**
     * Repeats a pass, which returns the bytes that it copied, until it is short or no longer shrinks by a quarter. So
     * this ends at any write rate.
     */
    static void repeatWhileShrinking(LongSupplier pass) {
        long limit = Long.MAX_VALUE;
        for (long copied = pass.getAsLong();
                copied > SHORT_PASS_BYTES.get() && copied <= limit;
                copied = pass.getAsLong()) {
            limit = copied - copied / 4;
        }
    }

    /** Copies the keys that have changed so far, in small batches, and returns their heap bytes. */
    private long copyChangesAhead() {
        long copied = 0;
        for (int left = source.with(_ -> outbound.changedCount()); left > 0; ) {
            OutboundKeys.Batch batch = take(_ -> outbound.takeChanged());
            left -= batch.size();
            copied += batch.memoryBytes();
            send(batch);
        }
        return copied;
    }

    /** Copies a round: everything that changed since it was copied, which the target applies at once. */
    void copyChanges() {
        OutboundKeys.Batch batch = take(epochMillis -> {
            if (outbound.isRoundLargerThan(roundBytesMax)) {
                throw MoveException.retryable("more than " + roundBytesMax + " bytes of keys changed in one round, "
                        + "which each node must buffer. Choose a quieter time, or give the nodes a larger heap");
            }
            return outbound.takeRound(epochMillis);
        });
        if (batch.largestBytes() > 0) {
            largest = "'" + batch.largestKey() + "' with " + batch.largestBytes() + " bytes";
        }
        send(batch);
    }

    /** Whether so many keys have changed that the next round must not wait. */
    boolean isFallingBehind() {
        return source.with(_ -> outbound.hasManyChanges());
    }

    /** How many keys the initial scan has copied. */
    long keys() {
        return keys;
    }

    /** The heap size of those keys, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Describes the largest key of the last round that had any of the clients' keys. */
    Optional<String> largest() {
        return Optional.of(largest).filter(text -> !text.isEmpty());
    }

    private OutboundKeys.Batch take(LongFunction<OutboundKeys.Batch> next) {
        return source.with(epochMillis -> {
            outbound.failure().ifPresent(reason -> {
                throw MoveException.retryable(reason);
            });
            return next.apply(epochMillis);
        });
    }

    private void send(OutboundKeys.Batch batch) {
        check.accept(batch.memoryBytes());
        if (batch.size() > 0) {
            try {
                chunks.send(batch);
            } catch (ColdValueException unreadable) {
                throw MoveException.fatal(String.valueOf(unreadable.getMessage()));
            }
        }
    }

    private record Target(GroupSteps steps, LongConsumer check) implements MoveChunks.Target {
        @Override
        public void send(LongFunction<Args> line) {
            try {
                steps.chunk(line);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw MoveException.retryable("the node is stopping");
            }
        }

        @Override
        public void expect(long bytes) {
            check.accept(bytes);
        }
    }

    @Override
    public void close() {
        var _ = source.with(_ -> {
            outbound.close();
            return outbound;
        });
    }
}
