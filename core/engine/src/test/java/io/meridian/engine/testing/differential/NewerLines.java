// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;

/** Random string and sorted set commands and options from Redis 8.2 to 8.8. */
public final class NewerLines implements CommandGenerator {
    private static final int KEYS = 4;
    /** The DIGEST results for the values v0 and v1. */
    private static final List<String> DIGESTS = List.of("1510E373B29C80C3", "699A96A965CD390D");

    @Override
    public List<Bytes> next(Draw draw) {
        return draw.withProbability(0.05) ? exchange(draw).args() : line(draw).sometimesCorrupted(draw);
    }

    private static Line line(Draw draw) {
        return switch (draw.below(20)) {
            case 0, 1, 2, 3 -> set(draw);
            case 4, 5 ->
                draw.withProbability(0.1)
                        ? Line.of("DELEX", string(draw))
                        : condition(draw, Line.of("DELEX", string(draw)));
            case 6 -> Line.of("DIGEST", string(draw));
            case 7, 8 -> setMany(draw);
            case 9, 10, 11, 12, 13 -> increment(draw);
            case 14 -> Line.of("SET", number(draw), draw.withProbability(0.5) ? draw.number() : draw.floating());
            case 15, 16 ->
                Line.of("BITOP", draw.word(draw.oneOf("DIFF", "DIFF1", "ANDOR", "ONE")), string(draw))
                        .andAll(draw.withProbability(0.5) ? draw.someKeys() : List.of(string(draw), string(draw)));
            case 17 -> Line.of("ZADD", scores(draw), draw.below(9), "m" + draw.below(6));
            default -> count(draw);
        };
    }

    private static Line set(Draw draw) {
        Line line = Line.of("SET", string(draw), value(draw));
        do {
            switch (draw.below(6)) {
                case 0 -> line.and(draw.word(draw.oneOf("NX", "XX", "KEEPTTL")));
                case 1 -> addExpiry(draw, line);
                default -> condition(draw, line);
            }
        } while (draw.withProbability(0.4));
        return line;
    }

    /**
     * Always with a valid digest: for one of another length Redis 8.8 sends two replies, the old value and an error.
     */
    private static Line exchange(Draw draw) {
        Line line = Line.of("SET", string(draw), value(draw), draw.word("GET"));
        return draw.withProbability(0.5)
                ? line.and(draw.oneOf("IFEQ", "IFNE"), value(draw))
                : line.and(draw.oneOf("IFDEQ", "IFDNE"), draw.oneOf(DIGESTS));
    }

    private static Line setMany(Draw draw) {
        int pairs = 1 + draw.below(3);
        Line line = Line.of("MSETEX", draw.withProbability(0.1) ? draw.count() : pairs);
        for (int i = 0; i < pairs; i++) {
            line.and(string(draw), value(draw));
        }
        while (draw.withProbability(0.55)) {
            if (draw.withProbability(0.5)) {
                addExpiry(draw, line);
            } else {
                line.and(draw.word(draw.oneOf("NX", "XX", "KEEPTTL", "GET", "PERSIST")));
            }
        }
        return line;
    }

    private static Line increment(Draw draw) {
        Line line = Line.of("INCREX", draw.withProbability(0.05) ? draw.key() : number(draw));
        boolean isFloat = draw.withProbability(0.4);
        if (isFloat || draw.withProbability(0.7)) {
            line.and(draw.word(isFloat ? "BYFLOAT" : "BYINT"), isFloat ? draw.floating() : draw.number());
        }
        while (draw.withProbability(0.6)) {
            switch (draw.below(8)) {
                case 0, 1, 2, 3 ->
                    line.and(draw.word(draw.oneOf("LBOUND", "UBOUND")), isFloat ? draw.floating() : draw.number());
                case 4, 5 -> line.and(draw.word("SATURATE"));
                case 6 -> addExpiry(draw, line);
                default -> line.and(draw.word(draw.oneOf("ENX", "PERSIST")));
            }
        }
        return line;
    }

    private static Line count(Draw draw) {
        boolean isStored = draw.withProbability(0.5);
        String name = draw.oneOf("ZUNION", "ZINTER");
        Line line = isStored ? Line.of(name + "STORE", scores(draw)) : Line.of(name);
        line.and(2, scores(draw), scores(draw), draw.word("AGGREGATE"), draw.word("COUNT"));
        if (draw.withProbability(0.5)) {
            line.and(draw.word("WEIGHTS"), draw.below(5), draw.oneOf("0", "-2", "0.5", "inf", "-inf"));
        }
        return isStored ? line : line.and("WITHSCORES");
    }

    private static void addExpiry(Draw draw, Line line) {
        boolean inSeconds = draw.withProbability(0.5);
        if (draw.withProbability(0.1)) {
            line.and(draw.oneOf("EX", "PX", "EXAT", "PXAT"), draw.oneOf("0", "-1", "x", "9223372036854775808"));
        } else if (draw.withProbability(0.5)) {
            line.and(draw.word(inSeconds ? "EX" : "PX"), draw.farAwayFromNow(inSeconds));
        } else {
            line.and(draw.word(inSeconds ? "EXAT" : "PXAT"), draw.farAway(inSeconds));
        }
    }

    private static Line condition(Draw draw, Line line) {
        return draw.withProbability(0.5)
                ? line.and(draw.word(draw.oneOf("IFEQ", "IFNE")), value(draw))
                : line.and(
                        draw.word(draw.oneOf("IFDEQ", "IFDNE")),
                        draw.withProbability(0.8) ? draw.word(draw.oneOf(DIGESTS)) : draw.value());
    }

    private static Bytes string(Draw draw) {
        return draw.withProbability(0.1) ? draw.key() : Draw.latin("newer:" + draw.below(KEYS));
    }

    private static Bytes number(Draw draw) {
        return Draw.latin("newer:number:" + draw.below(KEYS));
    }

    private static Bytes scores(Draw draw) {
        return Draw.latin("newer:scores:" + draw.below(KEYS));
    }

    /** One of a few, so that conditions sometimes hold. */
    private static Bytes value(Draw draw) {
        return draw.withProbability(0.7) ? Draw.latin("v" + draw.below(2)) : draw.value();
    }
}
