// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.command.Replay;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.model.ProducerHistory;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;

/**
 * Appends a batch that a failover has lost, at the partition's end, unless its producer has resent it. Returns a
 * warning for the operator if its records may now be stored twice.
 *
 * <p>Its producer may have gone on since, with a later sequence or epoch. The batch is then stored under an id derived
 * from the producer's, which still recognizes the retries among the lost batches.
 *
 * @param position the index of its result in the lost {@link Append}; empty if that had no result for each batch
 */
@Replay.As(Replay.REPLAYED)
public record ReplayBatch(Append.Batch batch, Optional<Integer> position)
        implements TopicOperation.Write<Optional<String>> {
    @Override
    public Optional<String> run(TopicState state) {
        BatchHeader header = Append.headerOf(batch.bytes());
        if (header.producerId() == BatchHeader.NO_PRODUCER) {
            var _ = store(state);
            return Optional.empty();
        }
        PartitionLog log = state.log(state.topics().require(Topic.Ref.of(batch.topic())), batch.partition());
        ProducerHistory history = state.producers().historyOf(log, header);
        if (history.contains(header)) {
            return Optional.empty();
        }
        ProducerHistory.Fingerprint fingerprint = ProducerHistory.Fingerprint.of(batch.bytes(), batch.minTimestamp());
        Optional<ProducerHistory> matched = history.match(header, fingerprint);
        if (matched.isPresent()) {
            state.producers().saveHistory(log, header, matched.get());
            return Optional.empty();
        }
        long offset = store(state);
        String partition = "partition " + batch.partition() + " of topic " + batch.topic();
        if (history.mayHaveRecordsOf(header, fingerprint)) {
            return Optional.of("offsets " + offset + " to " + (offset + header.lastOffsetDelta()) + " of " + partition
                    + " may be duplicates: their producer has sent records with the same timestamps since");
        }
        if (history.mayHaveForgotten(header) || state.producers().mayHaveForgotten(header)) {
            return Optional.of(partition + " may have duplicates: it no longer knows what its producers have resent");
        }
        return Optional.empty();
    }

    /** Returns the new base offset. */
    private long store(TopicState state) {
        Append.Result result = append(state, batch.bytes());
        if (isOutOfOrder(result)) {
            BatchHeader header = BatchHeader.of(batch.bytes());
            long derivedId = EntryContext.mix(EntryContext.mix(header.producerId()) + header.producerEpoch()) >>> 1;
            result = append(state, BatchHeader.withProducerId(batch.bytes(), derivedId));
        }
        if (isOutOfOrder(result)) {
            // A duplicate is better than a loss.
            result = append(state, BatchHeader.withProducerId(batch.bytes(), BatchHeader.NO_PRODUCER));
        }
        Optional<TopicError.Refusal> refusal = result.refusal();
        if (refusal.isPresent()) {
            throw refusal.get().error().because(refusal.get().reason());
        }
        return result.baseOffset();
    }

    private Append.Result append(TopicState state, Bytes bytes) {
        Append.Batch one =
                new Append.Batch(batch.topic(), batch.partition(), bytes, batch.hasNullKey(), batch.minTimestamp());
        return new Append(List.of(one)).run(state).getFirst();
    }

    private static boolean isOutOfOrder(Append.Result result) {
        return result.refusal()
                .map(TopicError.Refusal::error)
                .filter(error ->
                        error == TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER || error == TopicError.INVALID_PRODUCER_EPOCH)
                .isPresent();
    }
}
