// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;

/** Random commands on integer, small and large sets. */
public final class SetLines implements CommandGenerator {
    private static final int SETS = 6;
    // More than Redis' intset limit.
    private static final int MANY = 700;

    @Override
    public Map<String, ReplyMatcher> matchers() {
        return Map.of(
                "SMEMBERS", ReplyMatcher.ANY_ORDER,
                "SINTER", ReplyMatcher.ANY_ORDER,
                "SUNION", ReplyMatcher.ANY_ORDER,
                "SDIFF", ReplyMatcher.ANY_ORDER,
                "SPOP", ReplyMatcher.ANY_ORDER,
                "SSCAN", ReplyMatcher.WHOLE_SCAN,
                "SRANDMEMBER", ReplyMatcher.SAME_COUNT);
    }

    @Override
    public List<Bytes> next(Draw draw) {
        // Never corrupted: with another argument Redis might pop other members, or scan an arbitrary subset.
        return switch (draw.below(20)) {
            case 0 -> NameLines.pick(draw, "SRANDMEMBER", key(draw), "").args();
            case 1 ->
                NameLines.scan(draw, "SSCAN", key(draw), true, "*", "1*", "?", "[2-5]*", "", "[^a]*")
                        .args();
            case 2 -> pop(draw).args();
            case 3, 4 -> Line.of("OBJECT", "ENCODING", ownKey(draw)).args();
            default -> common(draw).sometimesCorrupted(draw);
        };
    }

    private static Line common(Draw draw) {
        return switch (draw.below(40)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8 -> some(draw, "SADD");
            case 9, 10, 11, 12, 13 -> some(draw, "SREM");
            case 14, 15, 16 -> some(draw, "SMISMEMBER");
            case 17, 18, 19 -> Line.of("SISMEMBER", key(draw), member(draw));
            case 20, 21, 22, 23 -> Line.of(draw.oneOf("SCARD", "SMEMBERS"), key(draw));
            case 24, 25, 26 -> Line.of("SMOVE", key(draw), key(draw), member(draw));
            case 27, 28, 29, 30 -> of(draw, Line.of(draw.oneOf("SINTER", "SUNION", "SDIFF")));
            case 31, 32, 33, 34, 35 ->
                of(draw, Line.of(draw.oneOf("SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"), key(draw)));
            case 36, 37, 38 -> countShared(draw);
            default -> Line.of("DEL", ownKey(draw));
        };
    }

    private static Bytes key(Draw draw) {
        // The shared keys usually hold other types.
        return draw.withProbability(0.05) ? draw.key() : ownKey(draw);
    }

    private static Bytes ownKey(Draw draw) {
        return Draw.latin("set:" + draw.below(SETS));
    }

    private static Bytes member(Draw draw) {
        if (draw.withProbability(0.005)) {
            return draw.oneOf(draw.value(), draw.text(63), draw.text(64), draw.text(65), draw.number());
        }
        int most = draw.withProbability(0.3) ? MANY : 20;
        return draw.withProbability(0.8)
                ? Draw.latin(Integer.toString(draw.below(most) - most / 4))
                : draw.text(1 + draw.below(3));
    }

    private static Line some(Draw draw, String name) {
        Line line = Line.of(name, key(draw));
        int members = draw.withProbability(0.1) ? 100 + draw.below(100) : 1 + draw.below(3);
        boolean ofIntegers = draw.withProbability(0.7);
        for (int i = 0; i < members; i++) {
            line.and(ofIntegers ? Draw.latin(Integer.toString(draw.below(MANY) - 100)) : member(draw));
        }
        return line;
    }

    private static Line of(Draw draw, Line line) {
        do {
            line.and(key(draw));
        } while (draw.withProbability(0.5));
        return line;
    }

    private static Line countShared(Draw draw) {
        int keys = 1 + draw.below(3);
        Line line =
                Line.of("SINTERCARD", draw.withProbability(0.9) ? Draw.latin(Integer.toString(keys)) : draw.number());
        for (int i = 0; i < keys; i++) {
            line.and(key(draw));
        }
        return draw.withProbability(0.5) ? line.and(draw.word("LIMIT"), draw.count()) : line;
    }

    /** Which members are popped differs between servers, so pop all of them, or the only one. */
    private static Line pop(Draw draw) {
        return switch (draw.below(5)) {
            case 0 -> Line.of("SADD", "set:single", "one");
            case 1 -> Line.of("SPOP", "set:single");
            case 2 -> Line.of("SPOP", "set:single", "1");
            case 3 -> Line.of("SPOP", key(draw), draw.oneOf("0", "-1", "abc", "", "9223372036854775808"));
            default -> Line.of("SPOP", ownKey(draw), draw.oneOf("1000000", "9223372036854775807"));
        };
    }
}
