// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.Topic;
import java.util.Iterator;
import java.util.Optional;

/** Looks for a partition's first segment that ends after an offset, and has a timestamp of at least {@code millis}. */
public record FindSegment(Topic.Id topic, int partition, long fromOffset, long millis)
        implements TopicOperation.Poll<FindSegment.Result> {
    private static final int SEGMENTS_MAX = 256;

    /**
     * The outcome of one step of the search.
     *
     * @param maxTimestamp the highest one of the segments that were passed over
     * @param nextOffset the offset after the last segment that was examined; absent if there was none
     */
    public record Result(Optional<Segment> found, long maxTimestamp, Optional<Long> nextOffset) {}

    @Override
    public Result run(TopicState state) {
        PartitionLog log = state.log(state.topics().require(Topic.Ref.of(topic)), partition);
        long maxTimestamp = BatchHeader.NO_TIMESTAMP;
        Optional<Long> nextOffset = Optional.empty();
        for (Iterator<Segment> segments =
                        log.segmentsFrom(fromOffset).limit(SEGMENTS_MAX).iterator();
                segments.hasNext(); ) {
            Segment segment = segments.next();
            nextOffset = Optional.of(segment.endOffset());
            if (segment.maxTimestamp() >= millis) {
                return new Result(Optional.of(segment), maxTimestamp, nextOffset);
            }
            maxTimestamp = Math.max(maxTimestamp, segment.maxTimestamp());
        }
        return new Result(Optional.empty(), maxTimestamp, nextOffset);
    }
}
