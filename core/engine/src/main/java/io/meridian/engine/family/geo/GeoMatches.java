// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the members that a search finds. Never holds more than twice the requested count. */
final class GeoMatches {
    /** Receives the current number of results, and rejects the command if it is too large. */
    @FunctionalInterface
    interface SizeCheck {
        void check(int count);
    }

    /** The result order. Members at the same distance stay in the order in which they were found. */
    enum Order {
        NONE,
        NEAREST_FIRST,
        FARTHEST_FIRST
    }

    /** @param distance from the centre, in metres */
    record Match(Bytes member, double score, double distance) {}

    private static final Comparator<Match> BY_DISTANCE = Comparator.comparingDouble(Match::distance);

    // The work units for computing one member's distance.
    private static final int DISTANCE_WORK_UNITS = 4;

    private final KeyspaceView keys;
    private final Order order;
    private final int limit;
    private final boolean isAny;
    private final SizeCheck sizeCheck;
    private final List<Match> matches = new ArrayList<>();

    /**
     * @param keys is charged for the members visited
     * @param count the maximum number of results; 0 for no limit
     * @param isAny ANY: whether to return the first matches instead of the nearest
     */
    GeoMatches(KeyspaceView keys, Order order, long count, boolean isAny, SizeCheck sizeCheck) {
        this.keys = keys;
        this.order = order == Order.NONE && count > 0 && !isAny ? Order.NEAREST_FIRST : order;
        this.limit = count == 0 ? Integer.MAX_VALUE : (int) Math.min(count, Integer.MAX_VALUE);
        this.isAny = isAny;
        this.sizeCheck = sizeCheck;
    }

    /** Searches only the members in the area's cells. */
    void search(SortedSetValue set, GeoArea area) {
        for (GeohashCell cell : area.cells()) {
            keys.chargeWork(1);
            double from = cell.minScore();
            double end = cell.endScore();
            int first = set.countWhile(true, (_, score) -> score < from);
            if (!isEnough()) {
                set.visit(first, true, (member, score) -> score < end && add(member, score, area));
            }
        }
    }

    private boolean isEnough() {
        return isAny && matches.size() >= limit;
    }

    /** Adds a member if it is in the area, and returns whether to continue. */
    private boolean add(Bytes member, double score, GeoArea area) {
        keys.chargeWork(DISTANCE_WORK_UNITS);
        double distance = area.distance(GeoPoint.ofScore(score));
        if (Double.isNaN(distance)) {
            return true;
        }
        matches.add(new Match(member, score, distance));
        sizeCheck.check(Math.min(matches.size(), limit));
        // Each trim drops half of the matches, so the amortized cost is a few comparisons per match.
        if (matches.size() / 2 >= limit) {
            trim();
        }
        return !isEnough();
    }

    private void trim() {
        if (order != Order.NONE) {
            matches.sort(order == Order.NEAREST_FIRST ? BY_DISTANCE : BY_DISTANCE.reversed());
        }
        if (matches.size() > limit) {
            matches.subList(limit, matches.size()).clear();
        }
    }

    /** The matches, in order. */
    List<Match> list() {
        trim();
        return matches;
    }
}
