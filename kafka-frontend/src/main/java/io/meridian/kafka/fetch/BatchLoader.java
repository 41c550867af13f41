// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.record.Batches;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the batches of one fetch, within its byte limits and the memory that it is granted. As in Kafka, a partition's
 * batches come from one segment.
 */
final class BatchLoader {
    /**
     * Limit (topics): Fetch: records | One segment per partition, {BYTES_MAX}, and 1/{MemoryReservation.GRANT_DIVISOR}
     * of the budget for responses; a larger first batch is returned alone | The rest follows in the next Fetch. Without
     * budget, the response is empty after {Exchange.MEMORY_WAIT_MILLIS}
     *
     * <p>A larger response would only hold memory for longer.
     */
    static final int BYTES_MAX = 8 << 20;

    private final TopicSession session;
    private final FetchMemory memory;
    private final FetchOptions options;

    // What the fetch may still read, and whether it has read nothing yet.
    private int leftBytes;
    private boolean isEmpty;

    BatchLoader(TopicSession session, FetchMemory memory, FetchOptions options) {
        this.session = session;
        this.memory = memory;
        this.options = options;
    }

    /**
     * The bytes that a position has to read, assuming that the records of a segment are equally large. It is 0 only if
     * there are none.
     */
    static long estimateBytes(FetchPosition position, ReadPartitions.Result state, FetchOptions options) {
        Segment segment = state.segment().orElse(null);
        if (segment == null) {
            return 0;
        }
        long limit = limitOf(state, options);
        long offsets = Math.min(segment.endOffset(), limit) - Math.max(segment.baseOffset(), position.offset());
        if (offsets <= 0) {
            return 0;
        }
        // Waiting would add nothing to a segment that others follow.
        return segment.endOffset() < limit
                ? BYTES_MAX
                : (long) Math.ceil((double) segment.length() * offsets / (segment.endOffset() - segment.baseOffset()));
    }

    private static long limitOf(ReadPartitions.Result state, FetchOptions options) {
        return options.isCommittedOnly() ? state.committedLimit() : state.endOffset();
    }

    boolean hasAny(List<FetchPosition> positions, List<FetchedBatches> found) {
        return IntStream.range(0, found.size()).anyMatch(i -> hasRecords(positions.get(i), found.get(i)));
    }

    private boolean hasRecords(FetchPosition position, FetchedBatches found) {
        return !found.isFailed() && estimateBytes(position, found.state(), options) > 0;
    }

    /** Adds the batches to the partitions that were found. Returns nothing if one of the segments has been deleted. */
    Optional<List<FetchedBatches>> load(List<FetchPosition> positions, List<FetchedBatches> found) {
        long wanted = 0;
        for (int i = 0; i < found.size(); i++) {
            if (hasRecords(positions.get(i), found.get(i))) {
                ReadPartitions.Result state = found.get(i).state();
                Segment segment = state.segment().orElseThrow();
                // The read may move on to a later segment.
                long stored = segment.endOffset() < limitOf(state, options) ? BYTES_MAX : segment.length();
                wanted += Math.clamp(positions.get(i).bytesMax(), 0, stored);
            }
        }
        leftBytes = memory.reserve(Math.clamp(Math.min(wanted, options.bytesMax()), 1, BYTES_MAX));
        if (leftBytes == 0) {
            return Optional.of(found);
        }
        isEmpty = true;
        List<FetchedBatches> loaded = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            FetchedBatches each = found.get(i);
            try {
                loaded.add(hasRecords(positions.get(i), each) ? readRecords(positions.get(i), each.state()) : each);
            } catch (NoSuchFileException _) {
                return Optional.empty();
            } catch (IOException unreadable) {
                loaded.add(FetchedBatches.failed(
                        KafkaErrors.of(unreadable, ApiKeys.FETCH).error()));
            }
        }
        return Optional.of(loaded);
    }

    /** Whether the latest state has this segment at a position. A lagging replica may name a deleted one. */
    private boolean isCurrent(FetchPosition position, Segment segment) {
        return session.readLinearizable(queryOf(position))
                .getFirst()
                .segment()
                .filter(latest -> latest.id() == segment.id())
                .isPresent();
    }

    private static ReadPartitions queryOf(FetchPosition position) {
        return new ReadPartitions(
                List.of(new ReadPartitions.Position(position.topic(), position.partition(), position.offset())));
    }

    /**
     * Skips batches in which compaction has left no record from the position on, because kafkajs advances only by
     * records. If nothing follows them, they are returned: they take other consumers to the end of the partition.
     */
    private FetchedBatches readRecords(FetchPosition position, ReadPartitions.Result state) throws IOException {
        while (true) {
            Segment segment = state.segment().orElseThrow();
            Bytes batches;
            try {
                int bytesMax = Math.clamp(position.bytesMax(), 0, leftBytes);
                batches = read(segment, position.offset(), limitOf(state, options), bytesMax);
            } catch (LostSegmentException _) {
                if (!isCurrent(position, segment)) {
                    throw new NoSuchFileException("segment " + segment.id());
                }
                // Consumers report this error, whereas they would retry any other one silently and forever.
                return FetchedBatches.failed(Errors.CORRUPT_MESSAGE);
            }
            if (!session.rights().mayReadFeeds() && Batches.hasFeedRecords(batches)) {
                return FetchedBatches.failed(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
            if (!batches.isEmpty() && !Batches.hasRecordFrom(batches, position.offset())) {
                long endOffset =
                        BatchHeader.of(Batches.split(batches).getLast()).endOffset();
                position = new FetchPosition(
                        position.topic(), position.partition(), endOffset, position.bytesMax(), position.leaderEpoch());
                ReadPartitions.Result later = session.read(queryOf(position)).getFirst();
                if (later.topicNumber() == state.topicNumber()
                        && later.epoch() == state.epoch()
                        && estimateBytes(position, later, options) > 0) {
                    state = later;
                    continue;
                }
            }
            leftBytes = Math.max(0, leftBytes - batches.length());
            isEmpty &= batches.isEmpty();
            return new FetchedBatches(Errors.NONE, state, batches);
        }
    }

    private Bytes read(Segment segment, long fromOffset, long untilOffset, int bytesMax) throws IOException {
        SegmentReader reader = session.segments();
        SegmentReader.Location location = session.locate(segment);
        Bytes batches = bytesMax < BatchHeader.BYTES
                ? Bytes.EMPTY
                : reader.read(location, new SegmentReader.Range(fromOffset, untilOffset, bytesMax, false));
        // The first batch of a fetch is returned whatever the limits are, but it needs memory too.
        if (batches.isEmpty() && isEmpty) {
            if (memory.reserve((int) Math.min(segment.length(), BYTES_MAX)) > 0) {
                return reader.read(location, new SegmentReader.Range(fromOffset, untilOffset, 0, true));
            }
            // The other partitions would each wait for memory in vain.
            isEmpty = false;
        }
        return batches;
    }
}
