// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.topic.model.PartitionKey;
import java.util.List;

/** A stream command on partitions, in terms of offsets. The record at offset 41 is the entry {@code 41-1}. */
public sealed interface PartitionRead {
    /** The partitions that the command reads. */
    List<PartitionKey> partitions();

    /** XLEN. */
    record Length(PartitionKey partition) implements PartitionRead {
        @Override
        public List<PartitionKey> partitions() {
            return List.of(partition);
        }
    }

    /**
     * XRANGE or XREVRANGE.
     *
     * @param until the first offset after the range
     */
    record Range(PartitionKey partition, long from, long until, long countMax, boolean isAscending)
            implements PartitionRead {
        @Override
        public List<PartitionKey> partitions() {
            return List.of(partition);
        }
    }

    /**
     * XREAD.
     *
     * @param offsets for each partition the first wanted offset, or {@link #LAST}
     * @param countMax of each partition
     * @param bytesMax the size after which no more entries are added
     */
    record Read(List<PartitionKey> partitions, List<Long> offsets, long countMax, long totalCountMax, long bytesMax)
            implements PartitionRead {
        /** Stands for the offset of the last record. */
        public static final long LAST = -1;
    }

    /** Parses a command that has been answered with {@link Errors#READS_PARTITION}. */
    static PartitionRead of(Args line) {
        if (line.isWord(0, "XREAD")) {
            StreamReads read = new StreamReads(line, false);
            return new Read(
                    read.keys().stream().map(PartitionRead::partitionOf).toList(),
                    read.positions().stream().map(PartitionRead::offsetAfter).toList(),
                    read.countMax(),
                    read.totalCountMax(),
                    read.bytesMax());
        }
        PartitionKey partition = partitionOf(line.bytesAt(1));
        if (line.isWord(0, "XLEN")) {
            return new Length(partition);
        }
        StreamRange range = StreamRange.of(line, line.isWord(0, "XRANGE"));
        return new Range(
                partition, offsetFrom(range.low()), offsetAfter(range.high()), range.countMax(), range.isAscending());
    }

    /** The entry ID of a record. */
    static Reply idOf(long offset) {
        return new StreamId(offset, 1).reply();
    }

    private static PartitionKey partitionOf(Bytes key) {
        return PartitionKey.of(key).orElseThrow();
    }

    private static long offsetAfter(Bytes position) {
        Bytes word = position.beforeZero();
        if (word.isWord("+")) {
            return Read.LAST;
        }
        return word.isWord("$") ? Long.MAX_VALUE : offsetAfter(StreamId.parse(position));
    }

    private static long offsetAfter(StreamId id) {
        return id.equals(StreamId.MAX) ? Long.MAX_VALUE : offsetFrom(id.next());
    }

    /** The first offset whose ID is at least this one. Both parts of an ID are unsigned. */
    private static long offsetFrom(StreamId id) {
        if (id.millis() < 0 || id.millis() == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        return Long.compareUnsigned(id.number(), 1) <= 0 ? id.millis() : id.millis() + 1;
    }
}
