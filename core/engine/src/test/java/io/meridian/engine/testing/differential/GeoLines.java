// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import java.util.List;
import java.util.Locale;

/** Random geo commands, with clustered points, scattered points and points at the edges of the map. */
public final class GeoLines implements CommandGenerator {
    private static final String KEY = "geo:";
    private static final int SETS = 5;
    private static final int MEMBERS = 300;
    private static final double LAST_DIGITS = 1e-15;

    /**
     * The matcher for a sorted set's scores. One in a few hundred stored distances differs in its last digit, because
     * the C library does not round every sine correctly.
     */
    static ReplyMatcher scoresOf(Bytes key) {
        return key.toString().startsWith(KEY) ? GeoLines::areNearlyEqual : ReplyMatcher.EXACT;
    }

    private static boolean areNearlyEqual(RespValue expected, RespValue actual) {
        if (expected instanceof RespValue.Items one && actual instanceof RespValue.Items other) {
            boolean alike = one.items().size() == other.items().size();
            for (int i = 0; alike && i < one.items().size(); i++) {
                alike = areNearlyEqual(one.items().get(i), other.items().get(i));
            }
            return alike;
        }
        return ReplyMatcher.EXACT.matches(expected, actual)
                || Math.abs(number(expected) / number(actual) - 1) < LAST_DIGITS;
    }

    private static double number(RespValue value) {
        String text = value instanceof RespValue.Scalar scalar
                ? scalar.text()
                : value.content().toString();
        return Numbers.asDouble(Bytes.of(text)).orElse(Double.NaN);
    }

    @Override
    public List<Bytes> next(Draw draw) {
        return switch (draw.below(26)) {
            case 0, 1, 2, 3, 4, 5 -> add(draw).sometimesCorrupted(draw);
            case 6, 7 -> {
                Line line = Line.of("GEODIST", key(draw), member(draw), member(draw));
                yield (draw.withProbability(0.7) ? line.and(unit(draw)) : line).sometimesCorrupted(draw);
            }
            case 8 -> members(draw, "GEOHASH").sometimesCorrupted(draw);
            case 9, 10 -> members(draw, "GEOPOS").sometimesCorrupted(draw);
            case 11, 12, 13 -> {
                boolean onlyReads = draw.withProbability(0.5);
                Line line = Line.of(onlyReads ? "GEORADIUS_RO" : "GEORADIUS", key(draw));
                yield options(draw, distance(draw, point(draw, line)), onlyReads)
                        .sometimesCorrupted(draw);
            }
            case 14, 15 -> {
                boolean onlyReads = draw.withProbability(0.5);
                Line line = Line.of(onlyReads ? "GEORADIUSBYMEMBER_RO" : "GEORADIUSBYMEMBER", key(draw), member(draw));
                yield options(draw, distance(draw, line), onlyReads).sometimesCorrupted(draw);
            }
            case 16, 17, 18, 19 ->
                options(draw, search(draw, Line.of("GEOSEARCH", key(draw))), true)
                        .sometimesCorrupted(draw);
            case 20, 21 -> {
                Line line = search(draw, Line.of("GEOSEARCHSTORE", ownKey(draw), key(draw)));
                yield (draw.withProbability(0.4) ? line.and(draw.word("STOREDIST")) : line).sometimesCorrupted(draw);
            }
            case 22 -> Line.of("ZREM", ownKey(draw), member(draw)).args();
            case 23, 24 -> nearest(draw).args();
            default ->
                Line.of("ZADD", ownKey(draw), draw.withProbability(0.5) ? draw.number() : draw.floating(), member(draw))
                        .args();
        };
    }

    /** Uses points with distinct distances, because Redis' choice among equidistant ones depends on its sort. */
    private static Line nearest(Draw draw) {
        Bytes key = Draw.latin("apart:" + draw.below(2));
        if (draw.withProbability(0.4)) {
            return Line.of("GEOADD", key, degrees(draw, 0, 180), degrees(draw, 0, 85), member(draw));
        }
        Line line = Line.of("GEOSEARCH", key, "FROMLONLAT", degrees(draw, 0, 180), degrees(draw, 0, 85));
        return distance(draw, line.and("BYRADIUS")).and("COUNT", draw.count(), draw.oneOf("ASC", "DESC", "WITHDIST"));
    }

    private static Bytes key(Draw draw) {
        return draw.withProbability(0.05) ? draw.key() : ownKey(draw);
    }

    private static Bytes ownKey(Draw draw) {
        return Draw.latin(KEY + draw.below(SETS));
    }

    private static Bytes member(Draw draw) {
        return Draw.latin("p" + draw.below(draw.withProbability(0.5) ? 20 : MEMBERS));
    }

    private static Line add(Draw draw) {
        Line line = Line.of("GEOADD", key(draw));
        while (draw.withProbability(0.2)) {
            line.and(draw.word(draw.oneOf("NX", "XX", "CH", "CH")));
        }
        for (int places = draw.withProbability(0.1) ? 80 : 1 + draw.below(3); places > 0; places--) {
            point(draw, line).and(member(draw));
        }
        return line;
    }

    private static Line members(Draw draw, String name) {
        Line line = Line.of(name, key(draw));
        while (draw.withProbability(0.6)) {
            line.and(member(draw));
        }
        return line;
    }

    private static Line point(Draw draw, Line line) {
        if (draw.withProbability(0.03)) {
            return line.and(draw.floating(), draw.floating());
        }
        if (draw.withProbability(0.05)) {
            return line.and(
                    draw.oneOf("180", "-180", "0", "179.9999999"),
                    draw.oneOf("85.05112878", "-85.05112878", "0", "85"));
        }
        return draw.withProbability(0.6)
                ? line.and(degrees(draw, 13, 2), degrees(draw, 38, 2))
                : line.and(degrees(draw, 0, 180), degrees(draw, 0, 85));
    }

    private static String degrees(Draw draw, int middle, int around) {
        return String.format(Locale.ROOT, "%.6f", middle + around * (draw.below(2_000_001) - 1_000_000) / 1e6);
    }

    private static Bytes unit(Draw draw) {
        return draw.word(draw.withProbability(0.98) ? draw.oneOf("M", "KM", "FT", "MI") : "CM");
    }

    private static Object length(Draw draw) {
        if (draw.withProbability(0.03)) {
            return draw.floating();
        }
        int digits = 1 + draw.below(8);
        return draw.below((int) Math.pow(10, digits)) + (draw.withProbability(0.3) ? ".5" : "");
    }

    private static Line distance(Draw draw, Line line) {
        return line.and(length(draw), unit(draw));
    }

    private static Line search(Draw draw, Line line) {
        if (draw.withProbability(0.5)) {
            line.and(draw.word("FROMMEMBER"), member(draw));
        } else {
            point(draw, line.and(draw.word("FROMLONLAT")));
        }
        return draw.withProbability(0.5)
                ? distance(draw, line.and(draw.word("BYRADIUS")))
                : distance(draw, line.and(draw.word("BYBOX"), length(draw)));
    }

    private static Line options(Draw draw, Line line, boolean onlyReads) {
        while (draw.withProbability(0.6)) {
            switch (draw.below(onlyReads ? 5 : 6)) {
                case 0 -> line.and(draw.word("WITHCOORD"));
                case 1 -> line.and(draw.word("WITHDIST"));
                case 2 -> line.and(draw.word("WITHHASH"));
                case 3 -> line.and(draw.word(draw.oneOf("ASC", "DESC")));
                case 4 -> line.and(draw.word("COUNT"), draw.count(), draw.word("ANY"));
                default -> line.and(draw.word(draw.oneOf("STORE", "STOREDIST")), ownKey(draw));
            }
        }
        return line;
    }
}
