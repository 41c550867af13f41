// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicTotals;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The offsets and segments of one partition. */
public final class PartitionLog {
    /** The most segments that one step deletes. Changing any of these constants needs a feature level. */
    public static final int DELETIONS_MAX = 64;

    /** Caps a topic's segment.bytes. Only the simulator does so, since its topics are below that setting's minimum. */
    private static final Threshold SEGMENT_BYTES = new Threshold("topic segment bytes", Integer.MAX_VALUE, 1 << 10);

    /** A segment of this size can always be rolled, and each of them entitles the database to one more file. */
    private static final int AMPLE_SEGMENT_BYTES = 16 << 20;

    /**
     * Limit (maintenance): Segments of a database | {SEGMENTS_PER_PARTITION} × {@code kafka.partitions-max}, plus one
     * per {AMPLE_SEGMENT_BYTES} of records | A segment is not rolled before it has {AMPLE_SEGMENT_BYTES}, whatever
     * {@code segment.ms} and {@code segment.bytes} say
     */
    private static final int SEGMENTS_PER_PARTITION = 4;

    private final TopicState state;
    private final Tables tables;
    private final Topic topic;
    private final int index;
    private final Key key;

    PartitionLog(TopicState state, Topic topic, int index) {
        this.state = state;
        this.tables = state.tables();
        this.topic = topic;
        this.index = index;
        this.key = topic.keyOf(index);
    }

    public Topic topic() {
        return topic;
    }

    public int index() {
        return index;
    }

    /** See {@link Topic#keyOf}. */
    public Key key() {
        return key;
    }

    public Partition partition() {
        return tables.find(TopicTables.PARTITIONS, key).orElse(Partition.EMPTY);
    }

    /** The segments that end after an offset, oldest first. The caller must bound how many it takes. */
    public Stream<Segment> segmentsFrom(long offset) {
        Key from = tables.descending(Segment.TABLE, key, key.then(offset).next())
                .findFirst()
                .map(Tables.Row::key)
                .orElse(key);
        return tables.ascending(Segment.TABLE, from, key.end())
                .map(Tables.Row::value)
                .filter(segment -> segment.endOffset() > offset);
    }

    public Optional<Segment> lastSegment() {
        return tables.descending(Segment.TABLE, key, key.end()).findFirst().map(Tables.Row::value);
    }

    /** Gives a batch the next offsets and stores it, without any check. Returns its header as stored. */
    public BatchHeader append(Bytes batch) {
        Partition partition = partition();
        int epoch = state.totals().epoch();
        Bytes records = batch.slice(BatchHeader.BYTES, batch.length());
        BatchHeader header = BatchHeader.of(batch).at(partition.endOffset(), epoch);
        if (topic.config().timestamps().isAppendTime() && !header.isControl()) {
            header = header.withAppendTime(state.nowMillis(), records);
        }
        if (!partition.isIn(epoch)) {
            // A lost history may have extended the active segment. Files of one name must be prefixes of each other,
            // because a replica may still have the other's when a move or a restore brings the row.
            seal();
        }
        save(state.write(segmentFor(header), header, records));
        Partition longer = partition.with(header, epoch, state.nowMillis());
        tables.put(TopicTables.PARTITIONS, key, longer);
        if (exceedsRetention(longer)) {
            checkBy(state.nowMillis());
        }
        if (!header.isControl()) {
            state.meterProduced(header);
        }
        state.notifyChange(topic, index);
        return header;
    }

    private boolean exceedsRetention(Partition partition) {
        TopicConfig config = topic.config();
        return config.isEnoughToRetain(partition.bytes())
                && tables.first(Segment.TABLE, key)
                        .filter(oldest -> config.isEnoughToRetain(
                                partition.bytes() - oldest.value().length()))
                        .isPresent();
    }

    /** The active segment, or a new one if that is too large or too old for this batch. */
    private Segment segmentFor(BatchHeader batch) {
        Optional<Segment> reusable = lastSegment().filter(last -> !last.isSealed() && !mustRoll(last, batch));
        if (reusable.isPresent()) {
            return reusable.get();
        }
        seal();
        checkBy(state.nowMillis());
        return Segment.empty(state.nonceOf(state.nextNumber()), batch.baseOffset(), state.nowMillis());
    }

    private boolean mustRoll(Segment active, BatchHeader batch) {
        TopicConfig config = topic.config();
        boolean isWanted = active.length() + batch.totalBytes() > Math.min(config.segmentBytes(), SEGMENT_BYTES.get())
                || state.nowMillis() - active.createdMillis() >= config.segmentMillis();
        return isWanted && maySeal(active);
    }

    /** Whether the database can afford another file. Without this limit, a tiny segment.ms would make one per batch. */
    public boolean maySeal(Segment active) {
        TopicTotals totals = state.totals();
        long allowed =
                (long) SEGMENTS_PER_PARTITION * state.limits().partitions() + totals.diskBytes() / AMPLE_SEGMENT_BYTES;
        return active.length() >= AMPLE_SEGMENT_BYTES || totals.segments() < allowed;
    }

    /** Schedules a check of this partition for no later than a second after this time. */
    public void checkBy(long millis) {
        state.maintenanceSchedule().add(key, millis);
    }

    /** Makes the next batch start a new segment. */
    public void seal() {
        lastSegment().filter(last -> !last.isSealed()).ifPresent(last -> save(last.sealed()));
    }

    /**
     * Raises the start offset, at most to the end, and deletes the segments that lie before it. If they are many, the
     * maintenance deletes the rest.
     */
    public void trimTo(long offset) {
        Partition partition = partition();
        long start = Math.clamp(offset, partition.startOffset(), partition.endOffset());
        if (start > partition.startOffset()) {
            tables.put(TopicTables.PARTITIONS, key, partition.withStart(start));
            state.extensions().forEach(extension -> extension.onTrimmed(state, this));
        }
        List<Segment> obsolete = segmentsFrom(0)
                .takeWhile(segment -> segment.endOffset() <= start)
                .limit(DELETIONS_MAX)
                .toList();
        obsolete.forEach(this::remove);
        if (obsolete.size() == DELETIONS_MAX) {
            state.maintenanceSchedule().resume(key);
        }
    }

    /** Deletes a segment with its file. */
    public void remove(Segment segment) {
        state.delete(key.then(segment.baseOffset()), segment);
        tables.put(TopicTables.PARTITIONS, key, partition().plusBytes(-segment.length()));
    }

    /** Adds a written segment in the place of removed ones. */
    public void insert(Segment segment) {
        save(segment);
        tables.put(TopicTables.PARTITIONS, key, partition().plusBytes(segment.length()));
    }

    private void save(Segment segment) {
        tables.put(Segment.TABLE, key.then(segment.baseOffset()), segment);
    }
}
