// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Random commands on small and large sorted sets, and on some whose members all have the same score. */
public final class SortedSetLines implements CommandGenerator {
    private static final int SETS = 5;
    private static final int MANY = 400;

    @Override
    public Map<String, ReplyMatcher> matchers() {
        return Map.of("ZSCAN", SortedSetLines::sameScan, "ZRANDMEMBER", ReplyMatcher.SAME_COUNT);
    }

    @Override
    public List<Bytes> next(Draw draw) {
        // Never corrupted: with another argument Redis might pick for hours, scan an arbitrary subset, or mix scores in
        // a set meant for lexicographic ranges.
        return switch (draw.below(20)) {
            case 0 ->
                NameLines.pick(draw, "ZRANDMEMBER", key(draw), "WITHSCORES").args();
            case 1 ->
                NameLines.scan(draw, "ZSCAN", key(draw), true, "*", "m1*", "?", "[2-5]*", "", "[^m]*")
                        .args();
            case 2, 3 -> texts(draw).args();
            case 4 -> Line.of("OBJECT", "ENCODING", ownKey(draw)).args();
            default -> common(draw).sometimesCorrupted(draw);
        };
    }

    private static Line common(Draw draw) {
        return switch (draw.below(50)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 -> add(draw);
            case 10, 11, 12 -> Line.of("ZINCRBY", key(draw), score(draw), member(draw));
            case 13, 14, 15 -> some(draw, "ZREM");
            case 16, 17 -> some(draw, "ZMSCORE");
            case 18, 19 -> Line.of("ZSCORE", key(draw), member(draw));
            case 20, 21, 22 -> {
                Line line = Line.of(draw.oneOf("ZRANK", "ZREVRANK"), key(draw), member(draw));
                yield draw.withProbability(0.3) ? line.and(draw.word("WITHSCORE")) : line;
            }
            case 23 -> Line.of("ZCARD", key(draw));
            case 24, 25 -> Line.of("ZCOUNT", key(draw), bound(draw), bound(draw));
            case 26, 27, 28, 29 -> options(draw, Line.of("ZRANGE", key(draw), draw.number(), draw.number()), true);
            case 30, 31 ->
                options(
                        draw,
                        Line.of("ZRANGE", key(draw), bound(draw), bound(draw)).and(draw.word("BYSCORE")),
                        true);
            case 32 -> options(draw, Line.of("ZREVRANGE", key(draw), draw.number(), draw.number()), false);
            case 33, 34 ->
                options(
                        draw,
                        Line.of(draw.oneOf("ZRANGEBYSCORE", "ZREVRANGEBYSCORE"), key(draw), bound(draw), bound(draw)),
                        false);
            case 35, 36 -> {
                Line line = Line.of(draw.oneOf("ZPOPMIN", "ZPOPMAX"), key(draw));
                yield draw.withProbability(0.5) ? line.and(draw.count()) : line;
            }
            case 37 -> {
                Line line = keys(draw, Line.of("ZMPOP")).and(draw.word(draw.oneOf("MIN", "MAX")));
                yield draw.withProbability(0.5) ? line.and(draw.word("COUNT"), draw.count()) : line;
            }
            case 38 -> Line.of("ZREMRANGEBYRANK", key(draw), draw.number(), draw.number());
            case 39 -> Line.of("ZREMRANGEBYSCORE", key(draw), bound(draw), bound(draw));
            case 40, 41 -> combined(draw, Line.of(draw.oneOf("ZUNION", "ZINTER", "ZDIFF")), true);
            case 42, 43, 44 ->
                combined(draw, Line.of(draw.oneOf("ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE"), key(draw)), false);
            case 45 -> {
                Line line = keys(draw, Line.of("ZINTERCARD"));
                yield draw.withProbability(0.5) ? line.and(draw.word("LIMIT"), draw.count()) : line;
            }
            case 46, 47 ->
                draw.withProbability(0.5)
                        ? Line.of("ZRANGESTORE", key(draw), key(draw), draw.number(), draw.number())
                        : Line.of("ZRANGESTORE", key(draw), key(draw), bound(draw), bound(draw))
                                .and(draw.word("BYSCORE"));
            default -> Line.of("DEL", ownKey(draw));
        };
    }

    private static Bytes key(Draw draw) {
        // The shared keys usually hold other types, including sets.
        return draw.withProbability(0.1) ? draw.withProbability(0.5) ? draw.key() : Draw.latin("set:1") : ownKey(draw);
    }

    private static Bytes ownKey(Draw draw) {
        return Draw.latin("zset:" + draw.below(SETS));
    }

    private static Bytes member(Draw draw) {
        if (draw.withProbability(0.002)) {
            return draw.text(63 + draw.below(4));
        }
        return draw.withProbability(0.7)
                ? Draw.latin("m" + draw.below(draw.withProbability(0.3) ? MANY : 15))
                : draw.number();
    }

    private static Bytes score(Draw draw) {
        return switch (draw.below(8)) {
            case 0 ->
                Draw.latin(draw.oneOf("inf", "-inf", "+inf", "Infinity", "-0", "0", "nan", "1e400", "1e-400", "0x10"));
            case 1 -> draw.floating();
            case 2 -> draw.number();
            default -> Draw.latin(Integer.toString(draw.below(40) - 20));
        };
    }

    private static Bytes bound(Draw draw) {
        Bytes score = score(draw);
        return draw.withProbability(0.2) ? Draw.latin("(" + score) : score;
    }

    private static Line add(Draw draw) {
        Line line = Line.of("ZADD", key(draw));
        while (draw.withProbability(0.25)) {
            line.and(draw.word(draw.oneOf("NX", "XX", "GT", "LT", "CH", "INCR")));
        }
        int members = draw.withProbability(0.1) ? 60 : 1 + draw.below(3);
        for (int i = 0; i < members; i++) {
            line.and(
                    draw.withProbability(0.95) ? Draw.latin(Integer.toString(draw.below(100))) : score(draw),
                    member(draw));
        }
        return line;
    }

    private static Line some(Draw draw, String name) {
        Line line = Line.of(name, key(draw), member(draw));
        while (draw.withProbability(0.6)) {
            line.and(member(draw));
        }
        return line;
    }

    private static Line options(Draw draw, Line line, boolean hasDirection) {
        while (draw.withProbability(0.3)) {
            switch (draw.below(3)) {
                case 0 -> line.and(draw.word("WITHSCORES"));
                case 1 -> line.and(draw.word("LIMIT"), draw.count(), draw.oneOf("-1", "0", "3", "10"));
                default -> line.and(draw.word(hasDirection ? "REV" : "WITHSCORES"));
            }
        }
        return line;
    }

    private static Line keys(Draw draw, Line line) {
        int keys = 1 + draw.below(3);
        line.and(draw.withProbability(0.95) ? Draw.latin(Integer.toString(keys)) : draw.number());
        for (int i = 0; i < keys; i++) {
            line.and(key(draw));
        }
        return line;
    }

    private static Line combined(Draw draw, Line line, boolean isAnswered) {
        keys(draw, line);
        if (draw.withProbability(0.3)) {
            line.and(draw.word("AGGREGATE"), draw.word(draw.oneOf("SUM", "MIN", "MAX", "AVG")));
        }
        if (draw.withProbability(0.2)) {
            line.and(draw.word("WEIGHTS"), draw.oneOf("2", "-1", "0", "0.5", "inf", "x"));
        }
        return isAnswered && draw.withProbability(0.5) ? line.and(draw.word("WITHSCORES")) : line;
    }

    /** Lexicographic ranges are defined only if all members have the same score. */
    private static Line texts(Draw draw) {
        Bytes key = Draw.latin("texts:" + draw.below(2));
        return switch (draw.below(8)) {
            case 0, 1 -> {
                Line line = Line.of("ZADD", key);
                for (int i = draw.withProbability(0.2) ? 60 : 3; i > 0; i--) {
                    line.and("7", draw.text(1 + draw.below(6)));
                }
                yield line;
            }
            case 2 -> Line.of("ZLEXCOUNT", key, text(draw), text(draw));
            case 3 ->
                draw.withProbability(0.2)
                        ? Line.of("ZREMRANGEBYLEX", key, text(draw), text(draw))
                        : Line.of("ZCARD", key);
            case 4 -> options(draw, Line.of("ZRANGEBYLEX", key, text(draw), text(draw)), false);
            case 5 -> options(draw, Line.of("ZREVRANGEBYLEX", key, text(draw), text(draw)), false);
            case 6 ->
                options(draw, Line.of("ZRANGE", key, text(draw), text(draw)).and(draw.word("BYLEX")), true);
            default ->
                Line.of("ZRANGESTORE", "texts:2", key, text(draw), text(draw)).and(draw.word("BYLEX"));
        };
    }

    private static Bytes text(Draw draw) {
        if (draw.withProbability(0.3)) {
            return Draw.latin(draw.oneOf("-", "+", "[", "(", "", "a", "--", "+a"));
        }
        return Draw.latin(draw.oneOf("[", "(") + draw.text(1 + draw.below(4)));
    }

    /** A finished cursor, and the same members and scores in any order. */
    private static boolean sameScan(RespValue expected, RespValue actual) {
        if (!(expected instanceof RespValue.Items one) || !(actual instanceof RespValue.Items other)) {
            return expected.equals(actual);
        }
        Map<RespValue, RespValue> scores = scores(one.items().getLast());
        Map<RespValue, RespValue> others = scores(other.items().getLast());
        return one.items().getFirst().equals(other.items().getFirst())
                && scores.keySet().equals(others.keySet())
                && scores.entrySet().stream()
                        .allMatch(entry -> ReplyMatcher.EXACT.matches(
                                entry.getValue(), java.util.Objects.requireNonNull(others.get(entry.getKey()))));
    }

    private static Map<RespValue, RespValue> scores(RespValue pairs) {
        Map<RespValue, RespValue> scores = new HashMap<>();
        List<RespValue> items = pairs.items();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            scores.put(items.get(i), items.get(i + 1));
        }
        return scores;
    }
}
