// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.AbortedRange;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the segment from which a consumer reads next. The result has an item for each position. */
public record ReadPartitions(List<Position> positions) implements TopicOperation.Poll<List<ReadPartitions.Result>> {
    /**
     * Limit (kafka-transactions): Aborted transactions in one fetch | Per partition, those around its position and
     * {ABORTED_MAX} later ones; no further partition's after {ABORTED_TOTAL_MAX} | The records end where the list does
     */
    private static final int ABORTED_MAX = 256;

    /** Once the results list this many ranges, further partitions that have any must wait for the next fetch. */
    private static final int ABORTED_TOTAL_MAX = 10_000;

    /** The next offset that a consumer wants. The caller checks that it is in range. */
    public record Position(Topic.Ref topic, int partition, long offset) {}

    /**
     * One partition, or why there is none.
     *
     * @param topic the topic's name, for the check of the consumer's rights
     * @param stableOffset the first offset of an open transaction, or else the end
     * @param segment the first one that has records from the position on
     * @param aborted the aborted transactions that overlap the offsets from the position up to the committed limit
     * @param committedLimit a {@code read_committed} consumer gets only batches that start before this offset. It is
     *     the stable offset, or less if the list of aborted transactions had to be cut
     */
    public record Result(
            TopicError error,
            String topic,
            long topicNumber,
            int epoch,
            long startOffset,
            long stableOffset,
            long endOffset,
            Optional<Segment> segment,
            List<AbortedRange> aborted,
            long committedLimit) {
        static Result of(TopicError.Refusal refusal) {
            return new Result(refusal.error(), "", 0, -1, -1, -1, -1, Optional.empty(), List.of(), -1);
        }
    }

    @Override
    public List<Result> run(TopicState state) {
        int epoch = state.totals().epoch();
        List<Result> results = new ArrayList<>(positions.size());
        int abortedTotal = 0;
        for (Position position : positions) {
            boolean mayListAborted = abortedTotal < ABORTED_TOTAL_MAX;
            results.add(state.attempt(() -> read(state, position, epoch, mayListAborted), Result::of));
            abortedTotal += results.getLast().aborted.size();
        }
        return results;
    }

    private static Result read(TopicState state, Position position, int epoch, boolean mayListAborted) {
        Topic topic = state.topics().require(position.topic);
        PartitionLog log = state.log(topic, position.partition);
        Partition partition = log.partition();
        boolean hasRecords = position.offset >= partition.startOffset() && position.offset < partition.endOffset();
        Optional<Segment> segment =
                hasRecords ? log.segmentsFrom(position.offset).findFirst() : Optional.empty();
        long stableOffset = new OpenTransactions(state).stableOffset(log);
        AbortedRanges.Found aborted = new AbortedRanges.Found(List.of(), stableOffset);
        if (hasRecords && position.offset < stableOffset) {
            AbortedRanges ranges = new AbortedRanges(state);
            aborted = mayListAborted || ranges.isEmpty(log)
                    ? ranges.find(log, position.offset, stableOffset, ABORTED_MAX)
                    : new AbortedRanges.Found(List.of(), position.offset);
        }
        return new Result(
                TopicError.NONE,
                topic.name(),
                topic.number(),
                epoch,
                partition.startOffset(),
                stableOffset,
                partition.endOffset(),
                segment,
                aborted.ranges(),
                aborted.limit());
    }
}
