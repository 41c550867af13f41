// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.Xxh3;
import io.meridian.engine.segment.BatchHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a partition has stored of an idempotent producer, in enough detail to recognize a lost batch that the producer
 * has resent after a failover.
 *
 * <p>A producer resends the batches in flight with their old sequence numbers. If the partition refuses those, it bumps
 * its epoch, and the resent batches are the first ones of the new epoch.
 *
 * @param epochs the producer's last epochs, oldest first
 */
public record ProducerHistory(List<Epoch> epochs) {
    public static final ProducerHistory NONE = new ProducerHistory(List.of());

    /**
     * Limit (maintenance): Epochs of an idempotent producer that a partition remembers for {@code admin replay-lost} |
     * {EPOCHS_MAX}, each with its first {Producer.RECENT_MAX} batches | The oldest is forgotten; the replay warns of
     * possible duplicates
     *
     * <p>Changing it needs a feature level.
     */
    private static final int EPOCHS_MAX = 3;

    /** Sequence numbers wrap, so one that is further behind than this counts as being ahead. */
    private static final int DISTANCE_MAX = 1 << 30;

    /**
     * The consecutive sequence numbers that are stored of one epoch.
     *
     * @param firstBatches as many as may have been in flight; none in epoch 0, which follows no other
     */
    public record Epoch(int number, int firstSequence, int lastSequence, List<FirstBatch> firstBatches) {
        private boolean contains(int sequence) {
            int stored = (lastSequence - firstSequence) & Integer.MAX_VALUE;
            return ((lastSequence - sequence) & Integer.MAX_VALUE) <= Math.min(stored, DISTANCE_MAX);
        }

        private Epoch withFirstBatches(List<FirstBatch> batches) {
            return new Epoch(number, firstSequence, lastSequence, batches);
        }
    }

    /**
     * One of the first batches of an epoch.
     *
     * @param original the lost batch that a replay has matched with it. Another one with equal records is no duplicate
     */
    public record FirstBatch(Fingerprint fingerprint, Optional<Original> original) {}

    /** Identifies a lost batch among those of its producer. */
    public record Original(int epoch, int sequence) {}

    /** What stays the same when a batch is resent with another epoch and sequence. */
    public record Fingerprint(long recordsHash, long minTimestamp, long maxTimestamp) {
        public static Fingerprint of(Bytes batch, long minTimestamp) {
            return new Fingerprint(
                    Xxh3.hash(batch.slice(BatchHeader.BYTES, batch.length())),
                    minTimestamp,
                    BatchHeader.of(batch).maxTimestamp());
        }

        private boolean overlaps(Fingerprint other) {
            return minTimestamp <= other.maxTimestamp && other.minTimestamp <= maxTimestamp;
        }
    }

    /** This history with one more batch, as its producer has sent it. */
    public ProducerHistory with(Bytes batch, long minTimestamp) {
        BatchHeader header = BatchHeader.of(batch);
        List<Epoch> all = new ArrayList<>(epochs);
        Epoch current = !all.isEmpty() && all.getLast().number == header.producerEpoch()
                ? all.removeLast()
                : new Epoch(header.producerEpoch(), header.baseSequence(), header.lastSequence(), List.of());
        List<FirstBatch> first = current.firstBatches;
        if (current.number > 0 && first.size() < Producer.RECENT_MAX) {
            first = new ArrayList<>(first);
            first.add(new FirstBatch(Fingerprint.of(batch, minTimestamp), Optional.empty()));
        }
        all.add(new Epoch(current.number, current.firstSequence, header.lastSequence(), first));
        if (all.size() > EPOCHS_MAX) {
            all.removeFirst();
        }
        return new ProducerHistory(all);
    }

    /** Whether a batch is stored with its own epoch and sequence numbers. */
    public boolean contains(BatchHeader batch) {
        return epochs.stream()
                .anyMatch(epoch -> epoch.number == batch.producerEpoch()
                        && epoch.contains(batch.baseSequence())
                        && epoch.contains(batch.lastSequence()));
    }

    /** Matches a lost batch with an equal one of a later epoch, and returns the history that records this, if any. */
    public Optional<ProducerHistory> match(BatchHeader lost, Fingerprint fingerprint) {
        FirstBatch matched =
                new FirstBatch(fingerprint, Optional.of(new Original(lost.producerEpoch(), lost.baseSequence())));
        if (firstBatchesAfter(lost).anyMatch(matched::equals)) {
            return Optional.of(this);
        }
        for (int i = 0; i < epochs.size(); i++) {
            Epoch epoch = epochs.get(i);
            int unmatched = epoch.firstBatches.indexOf(new FirstBatch(fingerprint, Optional.empty()));
            if (epoch.number > lost.producerEpoch() && unmatched >= 0) {
                Epoch changed = epoch.withFirstBatches(replaced(epoch.firstBatches, unmatched, matched));
                return Optional.of(new ProducerHistory(replaced(epochs, i, changed)));
            }
        }
        return Optional.empty();
    }

    /** Whether a lost batch's records may have been resent in other batches. They would have kept their timestamps. */
    public boolean mayHaveRecordsOf(BatchHeader lost, Fingerprint fingerprint) {
        return firstBatchesAfter(lost)
                .anyMatch(first -> first.original.isEmpty() && first.fingerprint.overlaps(fingerprint));
    }

    /** Whether the epoch of a lost batch, or the next one, may have been dropped from this history. */
    public boolean mayHaveForgotten(BatchHeader lost) {
        return epochs.size() == EPOCHS_MAX && epochs.getFirst().number > lost.producerEpoch();
    }

    private Stream<FirstBatch> firstBatchesAfter(BatchHeader lost) {
        return epochs.stream()
                .filter(epoch -> epoch.number > lost.producerEpoch())
                .flatMap(epoch -> epoch.firstBatches.stream());
    }

    private static <T> List<T> replaced(List<T> items, int index, T item) {
        List<T> copy = new ArrayList<>(items);
        copy.set(index, item);
        return copy;
    }
}
