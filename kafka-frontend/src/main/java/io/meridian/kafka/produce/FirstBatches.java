// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.model.Producer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps an idempotent producer's batches at this node from overtaking its first one for a partition. Thread-safe.
 *
 * <p>The engine's {@code Producers} does that across nodes, but only from level 5, and only if it has a complete record
 * of the producer. It has none after a failover, or for a producer that has long been idle. A partition then accepts an
 * unknown producer at any sequence, and only this class keeps the order.
 *
 * <p>A batch waits while the first is in flight. If that fails, later ones are refused until a sequence 0 arrives, in
 * the same epoch or a new one. That may never happen at this node, so only as many are refused in each epoch as can be
 * in flight. A timeout would not do: on a slow link they arrive at any time.
 */
final class FirstBatches {
    /** A producer has at most as many batches in flight as a partition remembers. */
    private static final int FOLLOWERS_MAX = Producer.RECENT_MAX - 1;

    /**
     * A producer that gives up leaves its hold behind, so the oldest are evicted.
     *
     * <p>Limit (kafka): Failed first batches of idempotent producers that a node remembers | {HOLDS_MAX} | Behind the
     * oldest, only the partition checks the order
     */
    private static final int HOLDS_MAX = 10_000;

    private final Map<Key, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private final SequencedMap<Key, Hold> holds = new LinkedHashMap<>();

    record Key(int database, String topic, int partition, long producerId) {}

    /** A batch's place among those of its producer. */
    record Position(Key key, int epoch, int sequence) {
        static Position of(int database, String topic, int partition, BatchHeader header) {
            return new Position(
                    new Key(database, topic, partition, header.producerId()),
                    header.producerEpoch(),
                    header.baseSequence());
        }

        boolean isIdempotent() {
            return key.producerId != BatchHeader.NO_PRODUCER;
        }

        /** Whether this batch comes earlier in the same epoch. Sequences wrap around. */
        boolean precedes(Position other) {
            int distance = (other.sequence - sequence) & Integer.MAX_VALUE;
            return epoch == other.epoch && distance > 0 && distance <= Integer.MAX_VALUE / 2;
        }

        boolean isFirst() {
            return isIdempotent() && sequence == 0;
        }
    }

    /** @param olderRefusals those of earlier epochs, which are bounded too, so that a fenced producer learns of that */
    private record Hold(int epoch, int refusals, int olderRefusals) {}

    /** Returns false if the batch must be refused. It may wait for the outcome of the first one. */
    boolean admit(Position batch) {
        CompletableFuture<?> first = inFlight.get(batch.key);
        if (first != null) {
            var _ = first.join();
        }
        return passHold(batch);
    }

    private synchronized boolean passHold(Position batch) {
        Hold hold = holds.get(batch.key);
        if (hold == null) {
            return true;
        }
        if (batch.epoch < hold.epoch) {
            if (hold.olderRefusals == Producer.RECENT_MAX) {
                return true;
            }
            holds.put(batch.key, new Hold(hold.epoch, hold.refusals, hold.olderRefusals + 1));
            return false;
        }
        if (batch.isFirst()) {
            holds.remove(batch.key);
            return true;
        }
        int refusals = batch.epoch > hold.epoch ? 0 : hold.refusals;
        if (refusals == FOLLOWERS_MAX) {
            return true;
        }
        holds.put(batch.key, new Hold(batch.epoch, refusals + 1, batch.epoch > hold.epoch ? 0 : hold.olderRefusals));
        return false;
    }

    /** @param reported completes once a failure of the batch, if there is one, has been passed to {@link #failed} */
    void submitted(Position batch, CompletableFuture<?> reported) {
        if (batch.isFirst()) {
            inFlight.put(batch.key, reported);
            var _ = reported.whenComplete((_, _) -> inFlight.remove(batch.key, reported));
        }
    }

    synchronized void failed(Position batch) {
        Hold hold = holds.get(batch.key);
        if (batch.isFirst() && (hold == null || hold.epoch <= batch.epoch)) {
            holds.putLast(batch.key, new Hold(batch.epoch, 0, 0));
            if (holds.size() > HOLDS_MAX) {
                var _ = holds.pollFirstEntry();
            }
        }
    }
}
