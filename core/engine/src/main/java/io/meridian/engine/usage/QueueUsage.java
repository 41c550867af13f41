// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.queue.model.DailyCounts;
import java.util.Arrays;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The daily counts and the current status of a database's queue. They are kept apart from its keys, so that reading
 * them wakes no database, and so that a restore does not take back what was billed. Immutable.
 */
public final class QueueUsage {
    private static final int COLUMNS = 6;

    public static final QueueUsage NONE = new QueueUsage(DayTable.empty(COLUMNS), 0, DailyCounts.ZERO, Status.EMPTY);

    private final DayTable closed;
    // The counts that are not in the table yet, and their day. They spare each write a copy of the table.
    private final long openDay;
    private final DailyCounts open;
    private final Status status;

    /** Whether deliveries are paused, and why. The order of the constants is stored. */
    public enum Pause {
        NONE,
        REQUESTED,
        /** A restore has paused them, and the tenant has not decided yet whether to resume. */
        RESTORED
    }

    /**
     * What a queue holds now.
     *
     * @param backlog the messages that wait, whether or not they are due
     */
    public record Status(long backlog, long deadLetters, Pause pause) {
        public static final Status EMPTY = new Status(0, 0, Pause.NONE);
    }

    private QueueUsage(DayTable closed, long openDay, DailyCounts open, Status status) {
        this.closed = closed;
        this.openDay = openDay;
        this.open = open;
        this.status = status;
    }

    public Status status() {
        return status;
    }

    public QueueUsage with(Status now) {
        return now.equals(status) ? this : new QueueUsage(closed, openDay, open, now);
    }

    /** A copy with more counts on a day, which is counted from 1970-01-01 in UTC. */
    public QueueUsage plus(long day, DailyCounts more) {
        return day == openDay
                ? new QueueUsage(closed, day, open.plus(more), status)
                // The clock may have been set back. Days in the future would displace the real ones.
                : new QueueUsage(all().between(Long.MIN_VALUE, day + 1), day, more, status);
    }

    private DayTable all() {
        return open.equals(DailyCounts.ZERO) ? closed : closed.plus(openDay, columnsOf(open));
    }

    public DailyCounts on(long day) {
        int row = closed.rowOf(day);
        DailyCounts counts = row < 0 ? DailyCounts.ZERO : countsOf(column -> closed.value(row, column));
        return day == openDay ? counts.plus(open) : counts;
    }

    /** The days that have counts, oldest first. */
    public LongStream days() {
        DayTable all = all();
        return IntStream.range(0, all.rows()).mapToLong(all::day);
    }

    /** A copy with only the days from one to another, both included. */
    public QueueUsage between(long firstDay, long lastDay) {
        return new QueueUsage(all().between(firstDay, lastDay), 0, DailyCounts.ZERO, status);
    }

    public boolean isEmpty() {
        return closed.rows() == 0 && open.equals(DailyCounts.ZERO) && status.equals(Status.EMPTY);
    }

    private static long[] columnsOf(DailyCounts counts) {
        return new long[] {
            counts.published(),
            counts.attempts(),
            counts.delivered(),
            counts.failed(),
            counts.canceled(),
            counts.bytes()
        };
    }

    /** Asks for the columns in order. */
    private static DailyCounts countsOf(IntToLongFunction column) {
        return new DailyCounts(
                column.applyAsLong(0),
                column.applyAsLong(1),
                column.applyAsLong(2),
                column.applyAsLong(3),
                column.applyAsLong(4),
                column.applyAsLong(5));
    }

    /**
     * Serializes the usage.
     *
     * <pre>
     * queue  = count:varint (day:varint counts)* openDay:varint counts backlog:varint deadLetters:varint pause:u8
     * counts = published:varint attempts:varint delivered:varint failed:varint canceled:varint bytes:varint
     * </pre>
     */
    // A test pins the order of the constants.
    @SuppressWarnings("EnumOrdinal")
    public void writeTo(ByteWriter out) {
        closed.writeTo(out);
        out.varint(openDay);
        Arrays.stream(columnsOf(open)).forEach(out::varint);
        out.varint(status.backlog);
        out.varint(status.deadLetters);
        out.u8(status.pause.ordinal());
    }

    // A test pins the order of the constants.
    @SuppressWarnings("EnumOrdinal")
    public static QueueUsage readFrom(ByteReader in) {
        DayTable closed = DayTable.readFrom(in, COLUMNS);
        long openDay = in.varint();
        DailyCounts open = countsOf(_ -> in.varint());
        long backlog = in.varint();
        long deadLetters = in.varint();
        int pause = in.u8();
        if (pause >= Pause.values().length) {
            throw new CorruptBytesException("unknown kind " + pause + " of a queue's pause");
        }
        return new QueueUsage(closed, openDay, open, new Status(backlog, deadLetters, Pause.values()[pause]));
    }
}
