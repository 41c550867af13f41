// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.topic.model.TopicTotals;
import java.util.concurrent.TimeUnit;

/**
 * The records that a database's topics have taken by day, and the history of their size on disk. Like
 * {@link QueueUsage}, it is kept apart from the keys. All times are those of the agreed wall clock. Immutable.
 */
public final class TopicUsage {
    private static final int COLUMNS = 2;

    public static final TopicUsage NONE = new TopicUsage(DayTable.empty(COLUMNS), 0, 0, 0, new StorageByDay(0));

    private final DayTable closed;
    // The time of the last batch, and the counts of its day that are not in the table yet. They spare each batch a copy
    // of the table.
    private final long producedMillis;
    private final long openRecords;
    private final long openBytes;
    // Never changed after the constructor.
    private final StorageByDay disk;

    /**
     * The usage of some days, and the topics at the time of the read.
     *
     * @param diskBytes what counts against the disk quota
     * @param producedMillis the time of the last batch; 0 if there was none
     * @param produced the records in column 0, and the size of their batches in column 1
     * @param diskByteSeconds in column 0
     */
    public record Report(
            int topics,
            int partitions,
            long diskBytes,
            long producedMillis,
            DayTable produced,
            DayTable diskByteSeconds) {
        public static final Report NONE = new Report(0, 0, 0, 0, DayTable.empty(COLUMNS), DayTable.empty(1));

        private static final long RECENT_MILLIS = TimeUnit.MINUTES.toMillis(15);

        /** Whether to read the lag of its consumers. A read keeps a database awake, so that of an idle one is not. */
        public boolean hasRecentRecords(long nowMillis) {
            return nowMillis - producedMillis < RECENT_MILLIS;
        }

        void writeTo(ByteWriter out) {
            out.varint(topics);
            out.varint(partitions);
            out.varint(diskBytes);
            out.varint(producedMillis);
            produced.writeTo(out);
            diskByteSeconds.writeTo(out);
        }

        static Report readFrom(ByteReader in) {
            return new Report(
                    (int) in.varint(),
                    (int) in.varint(),
                    in.varint(),
                    in.varint(),
                    DayTable.readFrom(in, COLUMNS),
                    DayTable.readFrom(in, 1));
        }
    }

    private TopicUsage(DayTable closed, long producedMillis, long openRecords, long openBytes, StorageByDay disk) {
        this.closed = closed;
        this.producedMillis = producedMillis;
        this.openRecords = openRecords;
        this.openBytes = openBytes;
        this.disk = disk;
    }

    /** A copy that has counted one more batch. */
    public TopicUsage plusProduced(int records, int bytes, long nowMillis) {
        long today = UsageByDay.dayOf(nowMillis);
        return today == UsageByDay.dayOf(producedMillis)
                ? new TopicUsage(closed, nowMillis, openRecords + records, openBytes + bytes, disk)
                // The clock may have been set back. Days in the future would displace the real ones.
                : new TopicUsage(produced().between(Long.MIN_VALUE, today + 1), nowMillis, records, bytes, disk);
    }

    /** A copy whose topics have this size from now on. */
    public TopicUsage withDiskBytes(long bytes, long nowMillis) {
        if (bytes == disk.bytes()) {
            return this;
        }
        StorageByDay resized = disk.copy();
        resized.resize(bytes, TimeUnit.MILLISECONDS.toSeconds(nowMillis));
        return new TopicUsage(closed, producedMillis, openRecords, openBytes, resized);
    }

    private DayTable produced() {
        return openBytes == 0 ? closed : closed.plus(UsageByDay.dayOf(producedMillis), openRecords, openBytes);
    }

    /** Reports the days from one to another, both included. */
    public Report report(TopicTotals totals, long nowSecond, long firstDay, long lastDay) {
        return new Report(
                totals.topics(),
                totals.partitions(),
                disk.bytes(),
                producedMillis,
                produced().between(firstDay, lastDay),
                disk.until(nowSecond).between(firstDay, lastDay));
    }

    /**
     * Serializes the usage.
     *
     * <pre>
     * topics = count:varint (day:varint counts)* producedMillis:varint counts history      see StorageByDay
     * counts = records:varint bytes:varint
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        closed.writeTo(out);
        out.varint(producedMillis);
        out.varint(openRecords);
        out.varint(openBytes);
        disk.writeTo(out);
    }

    public static TopicUsage readFrom(ByteReader in) {
        return new TopicUsage(
                DayTable.readFrom(in, COLUMNS), in.varint(), in.varint(), in.varint(), StorageByDay.readFrom(in));
    }
}
