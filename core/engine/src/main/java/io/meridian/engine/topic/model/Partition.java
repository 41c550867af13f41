// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.segment.BatchHeader;
import java.util.List;
import java.util.stream.Stream;

/**
 * The range of a partition's offsets.
 *
 * @param endOffset the offset of the next record, which is also the high watermark
 * @param bytes the total length of its segments
 * @param appendMillis when its last batch was stored
 * @param epochs the last leader epochs in which it has received records, oldest first
 * @param divergences the last leader epochs in which another Raft group has appended to its own copy, each with the
 *     first offset at which that copy differs
 */
public record Partition(
        long startOffset,
        long endOffset,
        long bytes,
        long appendMillis,
        List<EpochStart> epochs,
        List<EpochStart> divergences) {
    public static final Partition EMPTY = new Partition(0, 0, 0, 0, List.of(), List.of());

    /**
     * Limit (maintenance): Leader epochs that a partition remembers | {EPOCHS_MAX}, and as many of Raft groups that
     * missed a move's switch | The oldest is forgotten; a consumer that is still in it may not detect a truncation
     */
    public static final int EPOCHS_MAX = 32;

    /** The offset of the first record of a leader epoch. */
    public record EpochStart(int epoch, long offset) {}

    /** Whether its last batch was stored in this leader epoch. */
    public boolean isIn(int epoch) {
        return !epochs.isEmpty() && epochs.getLast().epoch == epoch;
    }

    /** This partition with one more batch. */
    public Partition with(BatchHeader batch, int epoch, long nowMillis) {
        List<EpochStart> all = isIn(epoch)
                ? epochs
                : Stream.concat(epochs.stream(), Stream.of(new EpochStart(epoch, endOffset)))
                        .skip(epochs.size() == EPOCHS_MAX ? 1 : 0)
                        .toList();
        return new Partition(startOffset, batch.endOffset(), bytes + batch.totalBytes(), nowMillis, all, divergences);
    }

    /**
     * This partition with the divergence of another copy, if that has records of its own.
     *
     * @param currentEpoch the copy's. It began after the two parted, even if this one has an epoch of the same number
     */
    public Partition divergedFrom(List<EpochStart> copyEpochs, int currentEpoch) {
        List<EpochStart> own = copyEpochs.reversed().stream()
                .takeWhile(start -> start.epoch == currentEpoch || !epochs.contains(start))
                .toList()
                .reversed();
        List<EpochStart> all = Stream.concat(
                        divergences.stream(),
                        own.stream().map(start -> new EpochStart(start.epoch, own.getFirst().offset)))
                .distinct()
                .toList();
        List<EpochStart> last = all.subList(Math.max(0, all.size() - EPOCHS_MAX), all.size());
        return new Partition(startOffset, endOffset, bytes, appendMillis, epochs, last);
    }

    /** Moves a position back to where the copy with this leader epoch has diverged, if it is past that. */
    public long beforeDivergence(int epoch, long offset) {
        return divergences.stream()
                .filter(divergence -> divergence.epoch == epoch)
                .mapToLong(EpochStart::offset)
                .reduce(offset, Math::min);
    }

    public Partition withStart(long offset) {
        return new Partition(offset, endOffset, bytes, appendMillis, epochs, divergences);
    }

    public Partition plusBytes(long more) {
        return new Partition(startOffset, endOffset, bytes + more, appendMillis, epochs, divergences);
    }
}
