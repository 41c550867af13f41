// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

/**
 * A geohash cell: one cell of a grid with equally many columns and rows.
 *
 * <p>Its number interleaves the bits of column and row (Morton 1966), so the cell maps to one contiguous range of
 * numbers in every finer grid. A point's number in the finest grid is its sorted-set score (geohash.c).
 *
 * @param column counted from the west; one past the last column for the maximum longitude itself
 * @param row counted from the south; likewise
 * @param step the number of times each axis was halved, from 1 to 26
 */
record GeohashCell(long column, long row, int step) {
    /** The step of the finest grid, whose 52-bit numbers fit a double exactly. */
    static final int STEP_MAX = 26;

    static final double LONGITUDE_MAX = 180;
    /** The latitude in degrees at which the Mercator projection is cut off to make a square map. */
    static final double LATITUDE_MAX = 85.05112878;

    /** The cell that contains a point. */
    static GeohashCell of(GeoPoint point, int step) {
        return of(point, step, LATITUDE_MAX);
    }

    /** The cell that contains a point, in a grid with a different maximum latitude. */
    static GeohashCell of(GeoPoint point, int step, double latitudeMax) {
        return new GeohashCell(
                index(point.longitude(), LONGITUDE_MAX, step), index(point.latitude(), latitudeMax, step), step);
    }

    private static long index(double degrees, double max, int step) {
        return (long) ((degrees + max) / (max + max) * (1L << step));
    }

    /** The finest-grid cell with this score. */
    static GeohashCell ofScore(double score) {
        long number = unsigned(score);
        return new GeohashCell(deinterleave(number >>> 1), deinterleave(number), STEP_MAX);
    }

    /** Casts a score to an unsigned integer as C does. Clients can give a member any score with ZADD. */
    private static long unsigned(double score) {
        if (score < 0x1p63) {
            return (long) score;
        }
        double above = score - 0x1p63;
        return (above < 0x1p63 ? (long) above : Long.MIN_VALUE) ^ Long.MIN_VALUE;
    }

    long number() {
        return interleave(column) << 1 | interleave(row);
    }

    /** The lowest score in this cell. */
    double minScore() {
        return number() << (2 * (STEP_MAX - step));
    }

    /** The lowest score above this cell. */
    double endScore() {
        return (number() + 1) << (2 * (STEP_MAX - step));
    }

    /** The cell offset by this many columns east and rows north, wrapping around in both directions. */
    GeohashCell moved(int columns, int rows) {
        long last = (1L << step) - 1;
        return new GeohashCell(
                columns == 0 ? column : (column + columns) & last, rows == 0 ? row : (row + rows) & last, step);
    }

    double west() {
        return edge(column, LONGITUDE_MAX);
    }

    double east() {
        return edge(column + 1, LONGITUDE_MAX);
    }

    double south() {
        return edge(row, LATITUDE_MAX);
    }

    double north() {
        return edge(row + 1, LATITUDE_MAX);
    }

    private double edge(long index, double max) {
        // The index has 32 bits, as in Redis; for a score that is not a geohash it may lie outside the grid.
        return -max + (double) (index & 0xFFFF_FFFFL) / (1L << step) * (max + max);
    }

    GeoPoint center() {
        return new GeoPoint(
                Math.clamp((west() + east()) / 2, -LONGITUDE_MAX, LONGITUDE_MAX),
                Math.clamp((south() + north()) / 2, -LATITUDE_MAX, LATITUDE_MAX));
    }

    /** Interleaves the low 32 bits with zeros. */
    private static long interleave(long bits) {
        long spread = bits & 0xFFFF_FFFFL;
        spread = (spread | spread << 16) & 0x0000_FFFF_0000_FFFFL;
        spread = (spread | spread << 8) & 0x00FF_00FF_00FF_00FFL;
        spread = (spread | spread << 4) & 0x0F0F_0F0F_0F0F_0F0FL;
        spread = (spread | spread << 2) & 0x3333_3333_3333_3333L;
        return (spread | spread << 1) & 0x5555_5555_5555_5555L;
    }

    /** The inverse of {@link #interleave}. */
    private static long deinterleave(long bits) {
        long joined = bits & 0x5555_5555_5555_5555L;
        joined = (joined | joined >>> 1) & 0x3333_3333_3333_3333L;
        joined = (joined | joined >>> 2) & 0x0F0F_0F0F_0F0F_0F0FL;
        joined = (joined | joined >>> 4) & 0x00FF_00FF_00FF_00FFL;
        joined = (joined | joined >>> 8) & 0x0000_FFFF_0000_FFFFL;
        return (joined | joined >>> 16) & 0xFFFF_FFFFL;
    }
}
