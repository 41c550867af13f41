// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.model.Producer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Keeps the pipelined batches of a connection from overtaking an earlier one that has failed and will be resent.
 *
 * <p>A partition checks the sequences of a producer that it knows, but takes an unknown one at any sequence. A batch
 * therefore waits while its producer's first one is in flight. After a failure, later batches are refused until the
 * failed one returns, or until it is clear that it will not return on this connection. Thread-safe.
 */
final class ProduceOrder {
    /** An idempotent producer has at most as many batches in flight as a partition remembers. */
    private static final int FOLLOWERS_MAX = Producer.RECENT_MAX - 1;

    /** A producer that starts a new epoch leaves its entry behind, so the oldest are evicted. */
    private static final int FAILED_FIRSTS_MAX = 10_000;

    private final Executor afterRetryDelay;
    private final Map<ProducerPartition, CompletableFuture<?>> firstBatches = new ConcurrentHashMap<>();
    private final Map<ProducerPartition, AdmittedBatch> failed = new ConcurrentHashMap<>();

    /**
     * How many more batches may be in flight behind a first one that has failed. No timeout can replace this count: on
     * a slow link they arrive at any time. Guarded by this.
     */
    private final SequencedMap<ProducerPartition, Integer> failedFirsts = new LinkedHashMap<>();

    /** The batches of one producer for one partition on one connection. */
    record ProducerPartition(String connection, String topic, int partition, long producerId, short producerEpoch) {}

    /**
     * An admitted batch.
     *
     * @param rank its sequence; for a producer without sequences, the oldest timestamp, which a resent batch keeps
     */
    record AdmittedBatch(ProducerPartition producerPartition, long rank) {
        boolean isFirst() {
            return producerPartition.producerId != BatchHeader.NO_PRODUCER && rank == 0;
        }
    }

    /** @param afterRetryDelay runs a task once a client has had the time to learn of a failure */
    ProduceOrder(Executor afterRetryDelay) {
        this.afterRetryDelay = afterRetryDelay;
    }

    /** Returns nothing if the batch must be refused. It may wait for the outcome of an earlier batch. */
    Optional<AdmittedBatch> admit(String connection, Append.Batch batch) {
        BatchHeader header = BatchHeader.of(batch.bytes());
        ProducerPartition producerPartition = new ProducerPartition(
                connection, batch.topic(), batch.partition(), header.producerId(), header.producerEpoch());
        long rank = header.producerId() == BatchHeader.NO_PRODUCER ? batch.minTimestamp() : header.baseSequence();
        CompletableFuture<?> first = firstBatches.get(producerPartition);
        if (first != null) {
            var _ = first.join();
        }
        AdmittedBatch earlier = failed.get(producerPartition);
        if (earlier != null) {
            if (rank > earlier.rank) {
                return Optional.empty();
            }
            failed.remove(producerPartition, earlier);
        }
        AdmittedBatch admitted = new AdmittedBatch(producerPartition, rank);
        return countAsFollower(admitted) ? Optional.empty() : Optional.of(admitted);
    }

    /** Returns whether the batch may have been sent before its producer learned that the first one had failed. */
    private synchronized boolean countAsFollower(AdmittedBatch batch) {
        Integer followers = failedFirsts.remove(batch.producerPartition);
        if (followers == null || batch.isFirst()) {
            return false;
        }
        if (followers > 1) {
            failedFirsts.put(batch.producerPartition, followers - 1);
        }
        return true;
    }

    /** @param reported completes once a failure of the batch, if there is one, has been reported to this class */
    void submitted(AdmittedBatch admitted, CompletableFuture<?> reported) {
        if (admitted.isFirst()) {
            firstBatches.put(admitted.producerPartition, reported);
            var _ = reported.whenComplete((_, _) -> firstBatches.remove(admitted.producerPartition, reported));
        }
    }

    /** Notes a failure that is not the batch's fault, and that its producer will retry. */
    void failedTemporarily(AdmittedBatch admitted) {
        if (admitted.isFirst()) {
            refused(admitted);
        } else if (failed.putIfAbsent(admitted.producerPartition, admitted) == null) {
            afterRetryDelay.execute(() -> expire(admitted));
        }
    }

    /** Notes any other failure. An idempotent producer then resends the sequence, or starts a new epoch. */
    synchronized void refused(AdmittedBatch admitted) {
        if (admitted.isFirst()) {
            failedFirsts.put(admitted.producerPartition, FOLLOWERS_MAX);
            if (failedFirsts.size() > FAILED_FIRSTS_MAX) {
                var _ = failedFirsts.pollFirstEntry();
            }
        }
    }

    // An equal entry belongs to a later failure of the same batch, and has its own expiry.
    @SuppressWarnings("ReferenceEquality")
    private void expire(AdmittedBatch admitted) {
        failed.computeIfPresent(admitted.producerPartition, (_, current) -> current == admitted ? null : current);
    }
}
