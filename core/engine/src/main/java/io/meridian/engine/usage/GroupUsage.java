// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.placement.KeyOwnership;
import java.util.Optional;

/**
 * What one group has recorded about one database, as nodes exchange it.
 *
 * @param isOpen false if the group has dropped the database, or has never opened it although it was created at run time
 * @param ownership empty if the group has taken no part in a move of the database
 * @param keys the current number of keys, including expired and foreign ones
 * @param bytes the current size that is metered
 * @param traffic meaningful only in the database's main group
 * @param byteSeconds in column 0, up to the time of the read
 * @param queue meaningful only in the database's main group
 * @param topics likewise
 */
public record GroupUsage(
        boolean isOpen,
        Optional<KeyOwnership> ownership,
        long keys,
        long bytes,
        UsageByDay traffic,
        DayTable byteSeconds,
        QueueUsage queue,
        TopicUsage.Report topics) {
    /** A report to which the queue and the topics have yet to add their figures. */
    public GroupUsage(
            boolean isOpen,
            Optional<KeyOwnership> ownership,
            long keys,
            long bytes,
            UsageByDay traffic,
            DayTable byteSeconds) {
        this(isOpen, ownership, keys, bytes, traffic, byteSeconds, QueueUsage.NONE, TopicUsage.Report.NONE);
    }

    public GroupUsage with(QueueUsage ofQueue) {
        return new GroupUsage(isOpen, ownership, keys, bytes, traffic, byteSeconds, ofQueue, topics);
    }

    public GroupUsage with(TopicUsage.Report ofTopics) {
        return new GroupUsage(isOpen, ownership, keys, bytes, traffic, byteSeconds, queue, ofTopics);
    }

    public Bytes encoded() {
        ByteWriter out = new ByteWriter(128);
        out.u8(isOpen ? 1 : 0);
        out.bytes(ownership.map(KeyOwnership::encoded).orElse(Bytes.EMPTY));
        out.varint(keys);
        out.varint(bytes);
        traffic.writeTo(out);
        traffic.writeExtrasTo(out);
        byteSeconds.writeTo(out);
        queue.writeTo(out);
        topics.writeTo(out);
        return out.toBytes();
    }

    /** Decodes the result of {@link #encoded}; throws CorruptBytesException for other bytes. */
    public static GroupUsage decoded(Bytes encoded) {
        ByteReader in = new ByteReader(encoded);
        boolean isOpen = in.u8() == 1;
        Optional<KeyOwnership> ownership =
                Optional.of(in.bytes()).filter(some -> !some.isEmpty()).map(KeyOwnership::decoded);
        long keys = in.varint();
        long bytes = in.varint();
        UsageByDay traffic = UsageByDay.readFrom(in);
        traffic.readExtrasFrom(in);
        return new GroupUsage(
                isOpen,
                ownership,
                keys,
                bytes,
                traffic,
                DayTable.readFrom(in, 1),
                QueueUsage.readFrom(in),
                TopicUsage.Report.readFrom(in));
    }
}
