// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.redis;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.Partitioner;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.capture.FeedChanges;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records of one feed that wait for the end of their log entry. */
final class FeedBatches {
    /** The approximate bytes of a record besides its key and its value. */
    static final int RECORD_BYTES = 128;

    private static final Bytes EVENTS = Bytes.of("events");

    private final ChangeFeed feed;
    private final Topic topic;
    private final long timestamp;
    private final Map<Integer, List<BatchBuilder>> byPartition = new TreeMap<>();
    private final boolean isSuspended;
    private boolean hasOverflowed;

    FeedBatches(ChangeFeed feed, TopicState state) {
        this.feed = feed;
        this.topic = state.topics().require(Topic.Ref.of(feed.topic()));
        this.timestamp = state.nowMillis();
        this.isSuspended = feed.isSuspended() || FeedRetention.lacksSpace(state);
    }

    ChangeFeed feed() {
        return feed;
    }

    /** Whether the feed takes no records in this entry. */
    boolean isSuspended() {
        return isSuspended;
    }

    Topic topic() {
        return topic;
    }

    /** Adds the record of a key. */
    void add(Bytes key, @Nullable Bytes value, String events, List<BatchBuilder.Header> others) {
        add(Partitioner.partitionOf(key, topic.partitions()), key, value, events, others);
    }

    /** Adds a record with the empty key to each partition. Its value keeps compaction from taking it as a tombstone. */
    void addReset(FeedChanges.Reset reset) {
        String name = reset.name().toLowerCase(Locale.ROOT);
        for (int partition = 0; partition < topic.partitions(); partition++) {
            add(partition, Bytes.EMPTY, Bytes.of(name), name, List.of());
        }
    }

    private void add(int partition, Bytes key, @Nullable Bytes value, String events, List<BatchBuilder.Header> others) {
        List<BatchBuilder> batches = byPartition.computeIfAbsent(partition, _ -> new ArrayList<>());
        long bytes = (long) RECORD_BYTES + key.length() + (value == null ? 0 : value.length());
        if (batches.isEmpty()
                || batches.getLast().totalBytes() + bytes > topic.config().batchBytesMax()) {
            batches.add(new BatchBuilder(timestamp));
        }
        List<BatchBuilder.Header> headers = new ArrayList<>();
        headers.add(new BatchBuilder.Header(EVENTS, Bytes.of(events)));
        headers.addAll(others);
        batches.getLast().add(key, value, headers);
    }

    /** Notes that changes were left out. One reset after all other records says so. */
    void overflow() {
        hasOverflowed = true;
    }

    /** Appends the batches, even over the quota: {@link FeedRetention} makes room afterwards. */
    boolean appendTo(TopicState state) {
        if (isSuspended) {
            FeedRetention.suspend(state, feed.topic());
        } else {
            append(state);
        }
        return true;
    }

    /** Tells the consumers of a feed that changes were left out. */
    static void appendOverflow(ChangeFeed feed, TopicState state) {
        FeedBatches batches = new FeedBatches(feed, state);
        batches.overflow();
        batches.append(state);
    }

    private void append(TopicState state) {
        if (hasOverflowed) {
            addReset(FeedChanges.Reset.OVERFLOW);
        }
        byPartition.forEach((partition, batches) -> {
            PartitionLog log = state.log(topic, partition);
            batches.forEach(batch -> log.append(batch.build()));
            FeedRetention.checkSoon(state, log);
        });
    }
}
