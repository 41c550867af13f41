// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import java.util.ArrayList;
import java.util.List;

/**
 * A search area: a circle, or a box aligned with the meridians, around a point.
 *
 * @param halfWidth the distance from the centre to the eastern edge, or the radius, in the given unit
 * @param halfHeight the distance from the centre to the northern edge, or the radius, in the given unit
 */
record GeoArea(GeoPoint center, boolean isBox, double halfWidth, double halfHeight, DistanceUnit unit) {
    /** Half the length of the equator in the Mercator projection. */
    private static final double MERCATOR_MAX_METERS = 20037726.37;

    /**
     * The column and row offsets of the cells to search, relative to the centre cell. Members are found in this order
     * (geo.c).
     */
    private static final int[][] NEIGHBOUR_OFFSETS = {
        {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1},
    };

    /** A point's distance from the centre in metres; NaN if it is outside the area. */
    double distance(GeoPoint to) {
        double north = center.distanceNorth(to);
        if (!isBox) {
            double radius = halfWidth * unit.meters();
            // Latitude alone excludes most outside points, and is cheapest to check. The margin allows for rounding.
            double distance = north > radius * 1.000001 ? north : center.distance(to);
            return distance > radius ? Double.NaN : distance;
        }
        boolean isOutside = north > halfHeight * unit.meters()
                || to.distance(new GeoPoint(center.longitude(), to.latitude())) > halfWidth * unit.meters();
        return isOutside ? Double.NaN : center.distance(to);
    }

    /** The cells that cover this area: at most nine, and as small as possible (geohash_helper.c). */
    List<GeohashCell> cells() {
        double north = GeoPoint.degrees(halfHeight * unit.meters() / GeoPoint.EARTH_RADIUS_METERS);
        // A degree of longitude is shortest at the edge nearer to the pole.
        double atEdge = center.latitude() < 0 ? center.latitude() - north : center.latitude() + north;
        double east = GeoPoint.degrees(
                halfWidth * unit.meters() / GeoPoint.EARTH_RADIUS_METERS / StrictMath.cos(GeoPoint.radians(atEdge)));
        double west = center.longitude() - east;
        east += center.longitude();
        double south = center.latitude() - north;
        north += center.latitude();

        GeohashCell middle = GeohashCell.of(center, step());
        boolean isTooSmall = middle.moved(0, 1).north() < north
                || middle.moved(0, -1).south() > south
                || middle.moved(1, 0).east() < east
                || middle.moved(-1, 0).west() > west;
        if (isTooSmall && middle.step() > 1) {
            middle = GeohashCell.of(center, middle.step() - 1);
        }
        List<GeohashCell> cells = new ArrayList<>(NEIGHBOUR_OFFSETS.length);
        for (int[] by : NEIGHBOUR_OFFSETS) {
            boolean isNeeded = middle.step() < 2
                    || !((by[0] < 0 && middle.west() < west)
                            || (by[0] > 0 && middle.east() > east)
                            || (by[1] < 0 && middle.south() < south)
                            || (by[1] > 0 && middle.north() > north));
            GeohashCell cell = middle.moved(by[0], by[1]);
            // In a 2 x 2 grid, the neighbours on both sides are the same cell.
            if (isNeeded && (cells.isEmpty() || !cells.getLast().equals(cell))) {
                cells.add(cell);
            }
        }
        return cells;
    }

    /**
     * Estimates the finest grid in which a cell and its neighbours cover the area. The estimate may be too fine near
     * cell edges.
     */
    private int step() {
        double meters =
                (isBox ? Math.sqrt(halfWidth * halfWidth + halfHeight * halfHeight) : halfWidth) * unit.meters();
        if (meters == 0) {
            return GeohashCell.STEP_MAX;
        }
        int step = -1;
        for (double reach = meters; reach < MERCATOR_MAX_METERS; reach *= 2) {
            step++;
        }
        double fromEquator = Math.abs(center.latitude());
        step -= fromEquator > 80 ? 2 : fromEquator > 66 ? 1 : 0;
        return Math.clamp(step, 1, GeohashCell.STEP_MAX);
    }
}
