// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import java.util.Map;
import java.util.Optional;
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
    private final Executor afterHold;
    private final Map<Lane, CompletableFuture<?>> firstBatches = new ConcurrentHashMap<>();
    private final Map<Lane, Ticket> failed = new ConcurrentHashMap<>();

    /** The batches of one producer for one partition on one connection. */
    record Lane(String connection, String topic, int partition, long producerId, short producerEpoch) {}

    /**
     * An admitted batch.
     *
     * @param rank its sequence; for a producer without sequences, the oldest timestamp, which a resent batch keeps
     */
    record Ticket(Lane lane, long rank) {
        boolean isFirst() {
            return lane.producerId != BatchHeader.NO_PRODUCER && rank == 0;
        }
    }

    /** @param afterHold runs a task once a client has had the time to learn of a failure */
    ProduceOrder(Executor afterHold) {
        this.afterHold = afterHold;
    }

    /** Returns nothing if the batch must be refused. It may wait for the outcome of an earlier batch. */
    Optional<Ticket> admit(String connection, Append.Batch batch) {
        BatchHeader header = BatchHeader.of(batch.bytes());
        Lane lane = new Lane(connection, batch.topic(), batch.partition(), header.producerId(), header.producerEpoch());
        long rank = header.producerId() == BatchHeader.NO_PRODUCER ? batch.minTimestamp() : header.baseSequence();
        CompletableFuture<?> first = firstBatches.get(lane);
        if (first != null) {
            var _ = first.join();
        }
        Ticket earlier = failed.get(lane);
        if (earlier != null) {
            if (rank > earlier.rank) {
                return Optional.empty();
            }
            failed.remove(lane, earlier);
        }
        return Optional.of(new Ticket(lane, rank));
    }

    /** @param reported completes once a failure of the batch, if there is one, has been reported to this class */
    void submitted(Ticket ticket, CompletableFuture<?> reported) {
        if (ticket.isFirst()) {
            firstBatches.put(ticket.lane, reported);
            var _ = reported.whenComplete((_, _) -> firstBatches.remove(ticket.lane, reported));
        }
    }

    /** Notes a failure that is not the batch's fault, and that its producer will retry. */
    void failedTemporarily(Ticket ticket) {
        if (failed.putIfAbsent(ticket.lane, ticket) == null) {
            afterHold.execute(() -> expire(ticket));
        }
    }

    /** Notes any other failure. An idempotent producer then resends the sequence, or starts a new epoch. */
    void refused(Ticket ticket) {
        if (ticket.isFirst()) {
            failedTemporarily(ticket);
        }
    }

    // An equal ticket belongs to a later failure of the same batch, and has its own expiry.
    @SuppressWarnings("ReferenceEquality")
    private void expire(Ticket ticket) {
        failed.computeIfPresent(ticket.lane, (_, current) -> current == ticket ? null : current);
    }
}
