// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import java.util.Arrays;

/**
 * Rows of counters by day, for the latest {@link #DAYS_MAX} days that have any. Immutable, so that a snapshot copies
 * nothing, and packed into one array, because thousands of idle databases each have one.
 */
public final class DayTable {
    /** Limit (diagnostics): Usage: daily history | {DAYS_MAX} days per database | The oldest days are dropped */
    public static final int DAYS_MAX = 92;

    private final int columns;
    // Each row is its day number followed by its counters. The days ascend.
    private final long[] cells;

    private DayTable(int columns, long[] cells) {
        this.columns = columns;
        this.cells = cells;
    }

    public static DayTable empty(int columns) {
        return new DayTable(columns, new long[0]);
    }

    /** The sum of two numbers, or the nearest long if it does not fit. */
    public static long saturatedSum(long one, long other) {
        long sum = one + other;
        boolean overflows = ((one ^ sum) & (other ^ sum)) < 0;
        return overflows ? (one < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
    }

    public int rows() {
        return cells.length / (columns + 1);
    }

    /** A row's day, counted from 1970-01-01 in UTC. */
    public long day(int row) {
        return cells[row * (columns + 1)];
    }

    public long value(int row, int column) {
        return cells[row * (columns + 1) + 1 + column];
    }

    /** A counter of a day; 0 if the day has no row. */
    public long valueOn(long day, int column) {
        int row = rowOf(day);
        return row < 0 ? 0 : value(row, column);
    }

    /** The row of a day; -1 if it has none. */
    public int rowOf(long day) {
        int row = rowsBefore(day);
        return row < rows() && day(row) == day ? row : -1;
    }

    private int rowsBefore(long day) {
        int row = rows();
        while (row > 0 && day(row - 1) >= day) {
            row--;
        }
        return row;
    }

    /** A copy with one amount added to each column of a day. Counters saturate, and never become negative. */
    public DayTable plus(long day, long... amounts) {
        int width = columns + 1;
        int start = rowsBefore(day) * width;
        long[] next = Arrays.copyOf(cells, cells.length + (rowOf(day) < 0 ? width : 0));
        if (next.length > cells.length) {
            System.arraycopy(cells, start, next, start + width, cells.length - start);
            Arrays.fill(next, start, start + width, 0);
            next[start] = day;
        }
        for (int column = 0; column < columns; column++) {
            next[start + 1 + column] = Math.max(0, saturatedSum(next[start + 1 + column], amounts[column]));
        }
        return new DayTable(
                columns, next.length > DAYS_MAX * width ? Arrays.copyOfRange(next, width, next.length) : next);
    }

    /** The rows from one day to another, both included. */
    public DayTable between(long firstDay, long lastDay) {
        int from = rowsBefore(firstDay);
        int to = Math.max(from, lastDay == Long.MAX_VALUE ? rows() : rowsBefore(lastDay + 1));
        return from == 0 && to == rows()
                ? this
                : new DayTable(columns, Arrays.copyOfRange(cells, from * (columns + 1), to * (columns + 1)));
    }

    /** Appends {@code count:varint (day:varint counter:varint*)*}. */
    public void writeTo(ByteWriter out) {
        out.varint(rows());
        for (long cell : cells) {
            out.varint(cell);
        }
    }

    public static DayTable readFrom(ByteReader in, int columns) {
        long[] cells = new long[in.count() * (columns + 1)];
        Arrays.setAll(cells, _ -> in.varint());
        return new DayTable(columns, cells);
    }
}
