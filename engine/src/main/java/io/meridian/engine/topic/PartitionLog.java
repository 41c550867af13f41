// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.Optional;
import java.util.stream.Stream;

/** The offsets and segments of one partition. */
public final class PartitionLog {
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
        save(state.write(segmentFor(header), header, records));
        tables.put(TopicTables.PARTITIONS, key, partition.with(header, epoch));
        state.notifyChange(topic);
        return header;
    }

    /** The active segment, or a new one if that is too large or too old for this batch. */
    private Segment segmentFor(BatchHeader batch) {
        TopicConfig config = topic.config();
        Optional<Segment> reusable = lastSegment()
                .filter(last -> !last.isSealed()
                        && last.length() + batch.totalBytes() <= config.segmentBytes()
                        && state.nowMillis() - last.createdMillis() < config.segmentMillis());
        if (reusable.isPresent()) {
            return reusable.get();
        }
        seal();
        state.maintainBy(state.nowMillis());
        return Segment.empty(state.nonceOf(state.nextNumber()), batch.baseOffset(), state.nowMillis());
    }

    /** Makes the next batch start a new segment. */
    public void seal() {
        lastSegment().filter(last -> !last.isSealed()).ifPresent(last -> save(last.sealed()));
    }

    /** Raises the start offset, at most to the end, and deletes the segments that lie before it. */
    public void trimTo(long offset) {
        Partition partition = partition();
        if (offset > partition.startOffset()) {
            tables.put(TopicTables.PARTITIONS, key, partition.withStart(Math.min(offset, partition.endOffset())));
            segmentsFrom(0).takeWhile(segment -> segment.endOffset() <= offset).forEach(this::remove);
        }
    }

    /** Deletes a segment with its file. */
    public void remove(Segment segment) {
        tables.remove(Segment.TABLE, key.then(segment.baseOffset()));
        tables.put(TopicTables.PARTITIONS, key, partition().plusBytes(-segment.length()));
        state.changeTotals(totals -> totals.plusDiskBytes(-segment.length()));
    }

    void delete() {
        long bytes = partition().bytes();
        tables.rows(Segment.TABLE, key).forEach(row -> tables.remove(Segment.TABLE, row.key()));
        if (tables.remove(TopicTables.PARTITIONS, key)) {
            state.changeTotals(totals -> totals.plusDiskBytes(-bytes));
        }
    }

    private void save(Segment segment) {
        tables.put(Segment.TABLE, key.then(segment.baseOffset()), segment);
    }
}
