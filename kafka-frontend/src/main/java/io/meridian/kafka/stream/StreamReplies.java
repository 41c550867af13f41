// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.family.stream.PartitionRead;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.record.TopicRecord;
import io.meridian.kafka.stream.CommittedRecords.Bounds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Builds the reply to one stream command on partitions. */
final class StreamReplies {
    /**
     * Limit (feeds): Reply to {@code XREAD} on a partition | {READ_BYTES_MAX}; the first entry may be larger | The
     * reply ends
     */
    private static final long READ_BYTES_MAX = 4 << 20;

    /**
     * Limit (feeds): Reply to {@code XRANGE} on a partition | {RANGE_BYTES_MAX}; the first entry may be larger |
     * {@code ERR}
     */
    static final long RANGE_BYTES_MAX = 8 << 20;

    private static final Reply.Failure TOO_LARGE =
            new Reply.Failure("ERR the reply would take more than 8 MiB: use COUNT to ask for less at a time");

    private static final Reply KEY = Reply.Bulk.of("key");
    private static final Reply VALUE = Reply.Bulk.of("value");
    private static final Reply TIMESTAMP = Reply.Bulk.of("timestamp");
    private static final Bytes HEADER_PREFIX = Bytes.of("header:");

    private final CommittedRecords records;
    // What the reply has so far.
    private long count;
    private long bytes;

    StreamReplies(CommittedRecords records) {
        this.records = records;
    }

    Reply to(PartitionRead command) {
        List<Bounds> bounds = records.boundsOf(command.partitions());
        return switch (command) {
            case PartitionRead.Length _ ->
                Reply.Int.of(bounds.getFirst().end() - bounds.getFirst().start());
            case PartitionRead.Range range -> range(range, bounds.getFirst());
            case PartitionRead.Read read -> read(read, bounds);
        };
    }

    /** Meters the records of the reply that was built. */
    void countConsumed(TopicSession session) {
        session.countConsumed(count, bytes);
    }

    private Reply range(PartitionRead.Range range, Bounds bounds) {
        if (range.countMax() == 0) {
            return Reply.NIL_ARRAY;
        }
        long from = Math.max(range.from(), bounds.start());
        long until = Math.min(range.until(), bounds.end());
        if (!range.isAscending()) {
            return entriesOf(last(range.partition(), from, until, range.countMax()));
        }
        List<TopicRecord> found = new ArrayList<>();
        records.visit(range.partition(), from, until, record -> {
            found.add(record);
            count(record);
            checkRangeSize();
            return found.size() < range.countMax();
        });
        return entriesOf(found);
    }

    private Reply read(PartitionRead.Read read, List<Bounds> bounds) {
        long bytesMax = Math.min(read.bytesMax(), READ_BYTES_MAX);
        BooleanSupplier hasRoom = () -> count < read.totalCountMax() && bytes < bytesMax;
        List<Reply> streams = new ArrayList<>();
        for (int i = 0; i < bounds.size() && hasRoom.getAsBoolean(); i++) {
            PartitionKey partition = read.partitions().get(i);
            long offset = read.offsets().get(i);
            Bounds stored = bounds.get(i);
            List<TopicRecord> found = new ArrayList<>();
            if (offset == PartitionRead.Read.LAST) {
                found.addAll(last(partition, stored.start(), stored.end(), 1));
            } else {
                records.visit(partition, Math.max(offset, stored.start()), stored.end(), record -> {
                    found.add(record);
                    count(record);
                    return found.size() < read.countMax() && hasRoom.getAsBoolean();
                });
            }
            if (!found.isEmpty()) {
                streams.add(new Reply.Bulk(partition.bytes()));
                streams.add(entriesOf(found));
            }
        }
        return streams.isEmpty() ? Reply.NIL_ARRAY : new Reply.Streams(streams);
    }

    /**
     * The last records of a range, newest first. Batches can only be read forwards, so it reads windows of offsets
     * from the end, each twice as long as the one after it.
     */
    private List<TopicRecord> last(PartitionKey partition, long from, long until, long countMax) {
        List<TopicRecord> found = new ArrayList<>();
        long end = until;
        for (long length = countMax; end > from && found.size() < countMax; length *= 2) {
            long start = end - Math.min(length, end - from);
            Deque<TopicRecord> window = new ArrayDeque<>();
            records.visit(partition, start, end, record -> {
                window.addFirst(record);
                count(record);
                if (found.size() + window.size() > countMax) {
                    count--;
                    bytes -= window.removeLast().bytes();
                }
                if (countMax > 1) {
                    checkRangeSize();
                }
                return true;
            });
            found.addAll(window);
            end = start;
        }
        return found;
    }

    private void count(TopicRecord record) {
        count++;
        bytes += record.bytes();
    }

    private void checkRangeSize() {
        if (count > 1 && bytes > RANGE_BYTES_MAX) {
            throw new CommandException(TOO_LARGE);
        }
    }

    private static Reply entriesOf(List<TopicRecord> found) {
        return new Reply.Array(found.stream().map(StreamReplies::entryOf).toList());
    }

    /** A stream has no null values, so a missing key or value has no field. */
    private static Reply entryOf(TopicRecord record) {
        List<Reply> fields = new ArrayList<>();
        addIfPresent(fields, KEY, record.key());
        addIfPresent(fields, VALUE, record.value());
        addIfPresent(fields, TIMESTAMP, Numbers.format(record.timestamp()));
        for (BatchBuilder.Header header : record.headers()) {
            byte[] name = new byte[HEADER_PREFIX.length() + header.name().length()];
            HEADER_PREFIX.copyTo(name, 0);
            header.name().copyTo(name, HEADER_PREFIX.length());
            addIfPresent(
                    fields, new Reply.Bulk(Bytes.of(name)), Objects.requireNonNullElse(header.value(), Bytes.EMPTY));
        }
        return new Reply.Array(List.of(PartitionRead.idOf(record.offset()), new Reply.Array(fields)));
    }

    private static void addIfPresent(List<Reply> fields, Reply name, @Nullable Bytes value) {
        if (value != null) {
            fields.add(name);
            fields.add(new Reply.Bulk(value));
        }
    }
}
