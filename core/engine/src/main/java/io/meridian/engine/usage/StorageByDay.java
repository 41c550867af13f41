// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import static io.meridian.engine.database.DayTable.saturatedSum;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.database.DayTable;

/**
 * The integral of one database's size over time, in byte-seconds per day. Not thread-safe.
 *
 * <p>The size is constant between two changes, so time passes without any work: a change adds the time since the
 * previous one, and a reader extrapolates. All times are seconds of the agreed wall clock.
 */
public final class StorageByDay {
    private static final long DAY_SECONDS = 86_400;
    private static final DayTable NO_DAYS = DayTable.empty(1);

    private long bytes;
    private long sinceSecond;
    // The part of the day of sinceSecond that is not in the table yet. It keeps a change free of allocation.
    private long openByteSeconds;
    private DayTable days = NO_DAYS;

    /** Creates an empty history. */
    public StorageByDay(long nowSecond) {
        this.sinceSecond = nowSecond;
    }

    /** The size as of the last change. */
    public long bytes() {
        return bytes;
    }

    void resize(long newBytes, long nowSecond) {
        advance(nowSecond);
        bytes = newBytes;
    }

    private void advance(long nowSecond) {
        long today = dayOf(nowSecond);
        if (today == dayOf(sinceSecond)) {
            openByteSeconds = saturatedSum(openByteSeconds, product(bytes, Math.max(0, nowSecond - sinceSecond)));
        } else {
            closeDay();
            // The clock may have been set back. Days in the future would displace the real ones.
            days = spread(days.between(Long.MIN_VALUE, today), bytes, sinceSecond, nowSecond);
        }
        sinceSecond = nowSecond;
    }

    private void closeDay() {
        if (openByteSeconds > 0) {
            days = days.plus(dayOf(sinceSecond), openByteSeconds);
            openByteSeconds = 0;
        }
    }

    /** Takes back what was counted since an earlier time for bytes that had expired, or belonged to another group. */
    void refund(long excessBytes, long fromSecond, long nowSecond) {
        advance(nowSecond);
        closeDay();
        days = spread(days, -excessBytes, fromSecond, nowSecond);
    }

    /** Adds what another group has counted, including the time up to now. */
    void add(StorageByDay other, long nowSecond) {
        DayTable more = other.until(nowSecond);
        for (int row = 0; row < more.rows(); row++) {
            days = days.plus(more.day(row), more.value(row, 0));
        }
    }

    /** The byte-seconds of each day, in column 0, if the size stays as it is until the given time. */
    public DayTable until(long nowSecond) {
        StorageByDay copy = copy();
        copy.advance(Math.max(nowSecond, sinceSecond));
        copy.closeDay();
        return copy.days;
    }

    /** Adds a size for an interval to the days that it overlaps. */
    private static DayTable spread(DayTable days, long bytes, long fromSecond, long toSecond) {
        DayTable sum = days;
        long start = Math.max(fromSecond, (dayOf(toSecond) - DayTable.DAYS_MAX + 1) * DAY_SECONDS);
        while (bytes != 0 && start < toSecond) {
            long end = Math.min(toSecond, (dayOf(start) + 1) * DAY_SECONDS);
            sum = sum.plus(dayOf(start), Long.signum(bytes) * product(Math.abs(bytes), end - start));
            start = end;
        }
        return sum;
    }

    /** The saturated product of two numbers that are not negative. */
    private static long product(long bytes, long seconds) {
        long product = bytes * seconds;
        return Math.multiplyHigh(bytes, seconds) != 0 || product < 0 ? Long.MAX_VALUE : product;
    }

    private static long dayOf(long second) {
        return Math.floorDiv(second, DAY_SECONDS);
    }

    public StorageByDay copy() {
        StorageByDay copy = new StorageByDay(sinceSecond);
        copy.bytes = bytes;
        copy.openByteSeconds = openByteSeconds;
        copy.days = days;
        return copy;
    }

    /** Appends {@code bytes:varint since:i64 open:varint count:varint (day:varint byteSeconds:varint)*}. */
    public void writeTo(ByteWriter out) {
        out.varint(bytes);
        out.i64(sinceSecond);
        out.varint(openByteSeconds);
        days.writeTo(out);
    }

    public static StorageByDay readFrom(ByteReader in) {
        long bytes = in.varint();
        StorageByDay history = new StorageByDay(in.i64());
        history.bytes = bytes;
        history.openByteSeconds = in.varint();
        history.days = DayTable.readFrom(in, 1);
        return history;
    }
}
