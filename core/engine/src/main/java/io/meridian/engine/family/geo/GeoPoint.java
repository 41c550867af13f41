// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/**
 * A point on earth.
 *
 * @param longitude in degrees, -180 to 180
 * @param latitude in degrees, about -85 to 85
 */
record GeoPoint(double longitude, double latitude) {
    static final double EARTH_RADIUS_METERS = 6372797.560856;

    private static final double RADIANS = Math.PI / 180;
    private static final String BASE32 = "0123456789bcdefghjkmnpqrstuvwxyz";
    private static final int BASE32_BITS = 5;

    /** Parses a longitude and a latitude, and rejects the command if they are invalid. */
    static GeoPoint parse(Bytes longitude, Bytes latitude) {
        GeoPoint point = new GeoPoint(degrees(longitude), degrees(latitude));
        if (Math.abs(point.longitude) > GeohashCell.LONGITUDE_MAX
                || Math.abs(point.latitude) > GeohashCell.LATITUDE_MAX) {
            throw new CommandException("ERR invalid longitude,latitude pair " + sixDecimals(point.longitude) + ","
                    + sixDecimals(point.latitude));
        }
        return point;
    }

    private static double degrees(Bytes word) {
        return Numbers.asDouble(word).orElseThrow(() -> new CommandException(Errors.NOT_A_FLOAT));
    }

    private static String sixDecimals(double number) {
        if (Double.isInfinite(number)) {
            return Numbers.format(number);
        }
        String digits = new BigDecimal(Math.abs(number))
                .setScale(6, RoundingMode.HALF_EVEN)
                .toPlainString();
        return number < 0 || 1 / number < 0 ? "-" + digits : digits;
    }

    /** The position of a member with this score: the centre of its cell. */
    static GeoPoint ofScore(double score) {
        return GeohashCell.ofScore(score).center();
    }

    /** The score that encodes this point, accurate to less than a metre. */
    long score() {
        return GeohashCell.of(this, GeohashCell.STEP_MAX).number();
    }

    static double radians(double degrees) {
        return degrees * RADIANS;
    }

    static double degrees(double radians) {
        return radians / RADIANS;
    }

    /** The great-circle distance to another point in metres, by the haversine formula. */
    double distance(GeoPoint to) {
        double east = Trigonometry.sin((radians(to.longitude) - radians(longitude)) / 2);
        if (east == 0) {
            return distanceNorth(to);
        }
        double latitudeHere = radians(latitude);
        double latitudeThere = radians(to.latitude);
        double north = Trigonometry.sin((latitudeThere - latitudeHere) / 2);
        double haversine =
                north * north + Trigonometry.cos(latitudeHere) * Trigonometry.cos(latitudeThere) * east * east;
        // For antipodal points, rounding may push the haversine above 1.
        return 2.0 * EARTH_RADIUS_METERS * Trigonometry.asin(Math.sqrt(Math.min(1, haversine)));
    }

    /** The distance between the two latitudes, in metres. */
    double distanceNorth(GeoPoint to) {
        return EARTH_RADIUS_METERS * Math.abs(radians(to.latitude) - radians(latitude));
    }

    /** Longitude and latitude. */
    Reply reply() {
        return new Reply.Array(List.of(new Reply.Real(longitude), new Reply.Real(latitude)));
    }

    /**
     * The standard geohash: its grid extends to the poles, and each character encodes 5 bits. The last character is
     * always 0.
     */
    String geohash() {
        long number = GeohashCell.of(this, GeohashCell.STEP_MAX, 90).number();
        StringBuilder letters = new StringBuilder();
        for (int shift = 2 * GeohashCell.STEP_MAX - BASE32_BITS; shift >= 0; shift -= BASE32_BITS) {
            letters.append(BASE32.charAt((int) (number >>> shift) & 31));
        }
        return letters.append(BASE32.charAt(0)).toString();
    }
}
