// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;

/** Reads the offsets and the leader epochs of partitions. The result has an item for each of them. */
public record ReadBounds(List<Wanted> partitions) implements TopicOperation.Read<List<ReadBounds.Result>> {
    /** Names a partition. */
    public record Wanted(String topic, int partition) {}

    /**
     * One partition, or why there is none.
     *
     * @param epoch the current leader epoch
     * @param stableOffset the first offset of an open transaction, or else the end
     */
    public record Result(TopicError error, Topic.Id topic, int epoch, Partition partition, long stableOffset) {
        static Result of(TopicError.Refusal refusal) {
            return new Result(refusal.error(), Topic.Id.NONE, -1, Partition.EMPTY, -1);
        }
    }

    @Override
    public List<Result> run(TopicState state) {
        int epoch = state.totals().epoch();
        return partitions.stream()
                .map(wanted -> state.attempt(() -> read(state, wanted, epoch), Result::of))
                .toList();
    }

    private static Result read(TopicState state, Wanted wanted, int epoch) {
        Topic topic = state.topics().require(Topic.Ref.of(wanted.topic));
        PartitionLog log = state.log(topic, wanted.partition);
        return new Result(
                TopicError.NONE, topic.id(), epoch, log.partition(), new OpenTransactions(state).stableOffset(log));
    }
}
