// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import redis.clients.jedis.GeoCoordinate;

/** A reference model for geo searches that scans every location. */
final class GeoModel {
    /** The value that Redis uses. */
    private static final double EARTH_RADIUS_METERS = 6372797.560856;

    private final List<GeoCoordinate> places;

    GeoModel(List<GeoCoordinate> places) {
        this.places = places;
    }

    record Match(String name, double meters) {}

    static String name(int place) {
        return "place:" + place;
    }

    GeoCoordinate at(int place) {
        return places.get(place);
    }

    /** Returns the locations within a radius, nearest first. */
    List<Match> within(GeoCoordinate center, double radius) {
        return nearest(center, place -> meters(center, place) <= radius);
    }

    /** Returns the locations within a box, nearest first. The width is measured at each location's latitude. */
    List<Match> within(GeoCoordinate center, double width, double height) {
        return nearest(center, place -> {
            GeoCoordinate north = new GeoCoordinate(center.getLongitude(), place.getLatitude());
            return meters(center, north) <= height / 2 && meters(north, place) <= width / 2;
        });
    }

    private List<Match> nearest(GeoCoordinate center, Predicate<GeoCoordinate> isWithin) {
        List<Match> matches = new ArrayList<>();
        for (int i = 0; i < places.size(); i++) {
            if (isWithin.test(places.get(i))) {
                matches.add(new Match(name(i), meters(center, places.get(i))));
            }
        }
        matches.sort(Comparator.comparingDouble(Match::meters));
        return matches;
    }

    /** Returns the great-circle distance, by the haversine formula. */
    static double meters(GeoCoordinate from, GeoCoordinate to) {
        double north = Math.sin(Math.toRadians(to.getLatitude() - from.getLatitude()) / 2);
        double east = Math.sin(Math.toRadians(to.getLongitude() - from.getLongitude()) / 2);
        double shrunk = Math.cos(Math.toRadians(from.getLatitude())) * Math.cos(Math.toRadians(to.getLatitude()));
        return 2 * EARTH_RADIUS_METERS * Math.asin(Math.sqrt(north * north + shrunk * east * east));
    }
}
