// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import io.meridian.engine.entry.Attempts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.store.propose.Proposal.PendingBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits or rejects a leader's command batches, and queues them in arrival order until they enter a log entry.
 *
 * <p>When a batch fails, later ones of the same origin and attempt are rejected, so that none overtakes it.
 *
 * <p>Not thread-safe, except for {@link #waitingBytes}; guarded by the batcher's lock.
 */
public final class AdmissionQueue {
    static final String OVERTAKING = "an earlier batch failed";

    /** Small batches may always use the limit divided by this, however much large ones hold. */
    private static final int SHORT_SHARE = 4;

    /** Why a batch is rejected. */
    record Refusal(Outcome outcome, String reason) {}

    private final long waitingBytesMax;
    private final IntSupplier groupLevel;
    private final Attempts<Long> attempts = new Attempts<>();
    private final ArrayDeque<PendingBatch> queue = new ArrayDeque<>();
    // Totals of the queued batches.
    private int queuedCommands;
    private long queuedBytes;
    // The total bytes of queued and in-flight batches.
    private final AtomicLong waitingBytes = new AtomicLong();
    // The part of that total held by small batches.
    private long shortBytes;
    private @Nullable Refusal noWrites;
    private boolean allowsRemovals;

    /**
     * @param waitingBytesMax see {@code StoreTuning.waitingBytesMax}
     * @param groupLevel the group's feature level
     */
    public AdmissionQueue(long waitingBytesMax, IntSupplier groupLevel) {
        this.waitingBytesMax = waitingBytesMax;
        this.groupLevel = groupLevel;
    }

    /** See {@link Batcher#rejectWrites}. */
    void takeNoWrites(@Nullable String reason, boolean exceptRemovals) {
        noWrites = reason == null ? null : new Refusal(Outcome.TAKES_NO_WRITES, reason);
        allowsRemovals = exceptRemovals;
    }

    boolean takesNoWrites() {
        return noWrites != null;
    }

    /**
     * Queues a batch and returns null, or returns why it is rejected.
     *
     * @param refusalReason why batches are currently rejected; null if they are admitted
     */
    @Nullable
    Refusal admit(PendingBatch waiting, @Nullable String refusalReason) {
        Refusal refusal = refusalOf(waiting, refusalReason);
        if (refusal == null) {
            queue.add(waiting);
            queuedCommands += waiting.batch.size();
            queuedBytes += waiting.bytes;
            waitingBytes.addAndGet(waiting.bytes);
            shortBytes += isShort(waiting) ? waiting.bytes : 0;
        } else {
            recordFailed(waiting);
        }
        return refusal;
    }

    private @Nullable Refusal refusalOf(PendingBatch waiting, @Nullable String refusalReason) {
        if (refusalReason != null) {
            return new Refusal(Outcome.NOT_APPLIED, refusalReason);
        }
        if (noWrites != null && !waiting.isReadOnly() && !(allowsRemovals && isShortRemoval(waiting))) {
            return noWrites;
        }
        if (!attempts.accepts(waiting.batch.origin(), waiting.attempt)) {
            return new Refusal(Outcome.NOT_APPLIED, OVERTAKING);
        }
        String unfit = waiting.batch.rejection();
        if (unfit != null) {
            return new Refusal(Outcome.TAKES_NO_WRITES, unfit);
        }
        if (waiting.batch.featureLevel() > groupLevel.getAsInt()) {
            // The sender has already applied the entry that raises the level, so this replica soon will.
            return new Refusal(Outcome.NOT_APPLIED, "needs group level " + waiting.batch.featureLevel());
        }
        // The batch's own size is ignored, or small batches would always win over a large one. Nor may large ones use
        // up the whole limit.
        boolean fitsReservedShare = isShort(waiting) && shortBytes < waitingBytesMax / SHORT_SHARE;
        if (waitingBytes.get() >= waitingBytesMax && !fitsReservedShare) {
            return new Refusal(Outcome.NOT_APPLIED, "busy");
        }
        return null;
    }

    private static boolean isShortRemoval(PendingBatch waiting) {
        return waiting.batch.addsNothing() && isShort(waiting);
    }

    private static boolean isShort(PendingBatch waiting) {
        // The standard value, because clients of a full disk see this limit.
        return waiting.bytes <= CommandBatch.BYTES_MAX.standard();
    }

    /** The oldest queued batch; null if the queue is empty. */
    @Nullable
    PendingBatch first() {
        return queue.peekFirst();
    }

    /** The number of commands in the queued batches. */
    int queuedCommands() {
        return queuedCommands;
    }

    /** The bytes of the queued batches, including an estimate of each command's overhead. */
    long queuedBytes() {
        return queuedBytes;
    }

    /** Removes the oldest batch from the queue; null if the queue is empty or the batch does not fit into the entry. */
    @Nullable
    PendingBatch nextFor(Proposal proposal) {
        PendingBatch first = queue.peekFirst();
        if (first == null || !proposal.hasRoomFor(first)) {
            return null;
        }
        queue.removeFirst();
        dequeued(first);
        assert !queue.isEmpty() || (queuedCommands == 0 && queuedBytes == 0) : "an empty queue has totals";
        return first;
    }

    private void dequeued(PendingBatch waiting) {
        queuedCommands -= waiting.batch.size();
        queuedBytes -= waiting.bytes;
        assert queuedCommands >= 0 && queuedBytes >= 0 : "a batch left the queue twice";
    }

    /** The bytes of admitted, unreleased batches, including an estimate of each command's overhead. Thread-safe. */
    long waitingBytes() {
        return waitingBytes.get();
    }

    /** Releases the bytes of a finished batch. */
    void release(PendingBatch waiting) {
        waitingBytes.addAndGet(-waiting.bytes);
        shortBytes -= isShort(waiting) ? waiting.bytes : 0;
        assert shortBytes >= 0 && shortBytes <= waitingBytes.get() : "a batch was released twice";
    }

    /** Releases the bytes of an entry's batches and of the reads behind it. */
    void release(Proposal proposal) {
        proposal.batches.forEach(this::release);
        proposal.readsBehind.forEach(this::release);
    }

    /**
     * Records that a batch has failed or most likely will. Nothing more is admitted from the same origin and attempt.
     */
    void recordFailed(PendingBatch waiting) {
        attempts.failed(waiting.batch.origin(), waiting.attempt);
    }

    /** Records that an entry's batches, and the reads behind it, have failed or most likely will. */
    void recordFailed(Proposal proposal) {
        proposal.batches.forEach(this::recordFailed);
        proposal.readsBehind.forEach(this::recordFailed);
    }

    /** Drops all queued batches as failed. */
    List<PendingBatch> dropAll() {
        List<PendingBatch> dropped = new ArrayList<>(queue);
        queue.clear();
        queuedCommands = 0;
        queuedBytes = 0;
        dropped.forEach(this::release);
        dropped.forEach(this::recordFailed);
        return dropped;
    }

    /** Drops the queued batches that follow a failed one, since applying them would break the order. */
    List<PendingBatch> dropOvertaking() {
        List<PendingBatch> dropped = new ArrayList<>();
        queue.removeIf(waiting -> {
            boolean overtakes = !attempts.accepts(waiting.batch.origin(), waiting.attempt);
            if (overtakes) {
                release(waiting);
                dequeued(waiting);
                dropped.add(waiting);
            }
            return overtakes;
        });
        return dropped;
    }
}
