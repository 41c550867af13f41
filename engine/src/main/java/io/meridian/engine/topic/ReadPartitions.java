// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;

/** Finds the segments from which a consumer reads next. The result has an item for each position. */
public record ReadPartitions(List<Position> positions) implements TopicOperation.Read<List<ReadPartitions.Result>> {
    /** More than one, so that a fetch does not end early at the end of a segment. */
    private static final int SEGMENTS_MAX = 2;

    /** The next offset that a consumer wants. The caller checks that it is in range. */
    public record Position(Topic.Ref topic, int partition, long offset) {}

    /**
     * One partition, or why there is none.
     *
     * @param topic the topic's name, for the check of the consumer's rights
     * @param stableOffset the first offset of an open transaction, or else the end
     * @param segments the first ones that have records from the position on
     */
    public record Result(
            TopicError error,
            String topic,
            long topicNumber,
            int epoch,
            long startOffset,
            long stableOffset,
            long endOffset,
            List<Segment> segments) {
        static Result of(TopicError.Refusal refusal) {
            return new Result(refusal.error(), "", 0, -1, -1, -1, -1, List.of());
        }
    }

    @Override
    public List<Result> run(TopicState state) {
        int epoch = state.totals().epoch();
        return positions.stream()
                .map(position -> state.attempt(() -> read(state, position, epoch), Result::of))
                .toList();
    }

    private static Result read(TopicState state, Position position, int epoch) {
        Topic topic = state.topics().require(position.topic);
        PartitionLog log = state.log(topic, position.partition);
        Partition partition = log.partition();
        boolean hasRecords = position.offset >= partition.startOffset() && position.offset < partition.endOffset();
        List<Segment> segments = hasRecords
                ? log.segmentsFrom(position.offset).limit(SEGMENTS_MAX).toList()
                : List.of();
        return new Result(
                TopicError.NONE,
                topic.name(),
                topic.number(),
                epoch,
                partition.startOffset(),
                partition.endOffset(),
                partition.endOffset(),
                segments);
    }
}
