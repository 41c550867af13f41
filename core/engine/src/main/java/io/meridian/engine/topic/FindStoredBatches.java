// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.model.Topic;
import java.util.List;
import java.util.Optional;

/**
 * Finds the batches that {@link Append} would recognize as duplicates, for a request that may not append. The result
 * has an item for each batch.
 */
public record FindStoredBatches(List<Wanted> batches) implements TopicOperation.Poll<List<Optional<Append.Result>>> {
    /** Identifies a batch of an idempotent producer. */
    public record Wanted(String topic, int partition, long producerId, int epoch, int firstSequence, int lastSequence) {
        public static Wanted of(Append.Batch batch) {
            BatchHeader header = BatchHeader.of(batch.bytes());
            return new Wanted(
                    batch.topic(),
                    batch.partition(),
                    header.producerId(),
                    header.producerEpoch(),
                    header.baseSequence(),
                    header.lastSequence());
        }
    }

    @Override
    public List<Optional<Append.Result>> run(TopicState state) {
        return batches.stream()
                .map(wanted -> state.attempt(() -> find(state, wanted), _ -> Optional.<Append.Result>empty()))
                .toList();
    }

    static Optional<Append.Result> find(TopicState state, Wanted wanted) {
        PartitionLog log = state.log(state.topics().require(Topic.Ref.of(wanted.topic)), wanted.partition);
        return state.producers()
                .find(log, wanted.producerId)
                .filter(known -> known.epoch() == wanted.epoch)
                .flatMap(known -> Producers.findIn(known.recent(), wanted.firstSequence, wanted.lastSequence))
                .filter(stored -> !new OpenTransactions(state)
                        .isOfEarlierTransaction(wanted.producerId, log, stored.baseOffset()))
                .map(stored -> Append.resultOf(log, stored.baseOffset(), stored.maxTimestamp()));
    }
}
