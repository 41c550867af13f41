// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;

/** Random commands on small and large hashes. */
public final class HashLines implements CommandGenerator {
    private static final int HASHES = 4;
    private static final int FIELDS_FEW = 12;
    // Three times Redis' listpack limit.
    private static final int FIELDS_MANY = 1536;

    private final boolean small;

    private HashLines(boolean small) {
        this.small = small;
    }

    /** Hashes of all sizes. Field order is ignored, because a large hash's order differs between servers. */
    public static HashLines ofAllSizes() {
        return new HashLines(false);
    }

    /** Hashes that stay listpacks, whose field order is compared too. */
    public static HashLines ofListpacks() {
        return new HashLines(true);
    }

    @Override
    public Map<String, ReplyMatcher> matchers() {
        return small
                ? Map.of("HRANDFIELD", ReplyMatcher.SAME_COUNT)
                : Map.of(
                        "HGETALL", ReplyMatcher.ANY_ORDER_PAIRS,
                        "HKEYS", ReplyMatcher.ANY_ORDER,
                        "HVALS", ReplyMatcher.ANY_ORDER,
                        "HSCAN", ReplyMatcher.WHOLE_PAIR_SCAN,
                        "HRANDFIELD", ReplyMatcher.SAME_COUNT);
    }

    @Override
    public List<Bytes> next(Draw draw) {
        // Never corrupt the first two: with another argument Redis might pick for hours, or scan an arbitrary subset.
        return switch (draw.below(16)) {
            case 0 ->
                NameLines.pick(draw, "HRANDFIELD", key(draw), "WITHVALUES").args();
            case 1 -> // Fields without values only for listpacks, whose order is compared; otherwise they would be
                // sorted as pairs.
                NameLines.scan(draw, "HSCAN", key(draw), small, "*", "f1*", "f?", "f[2-5]*", "", "[^f]*")
                        .args();
            case 2 -> Line.of("OBJECT", "ENCODING", ownKey(draw)).args();
            // A corrupted command may set a value that is too long for a listpack.
            default -> small ? common(draw).args() : common(draw).sometimesCorrupted(draw);
        };
    }

    private Line common(Draw draw) {
        return switch (draw.below(40)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> set(draw, draw.withProbability(0.8) ? "HSET" : "HMSET");
            case 8, 9 -> Line.of("HSETNX", key(draw), field(draw), value(draw));
            case 10, 11, 12, 13 -> some(draw, "HDEL");
            case 14, 15 -> some(draw, "HMGET");
            case 16, 17, 18, 19, 20, 21 -> Line.of(draw.oneOf("HGET", "HEXISTS", "HSTRLEN"), key(draw), field(draw));
            case 22, 23, 24, 25, 26, 27, 28 -> Line.of(draw.oneOf("HLEN", "HGETALL", "HKEYS", "HVALS"), key(draw));
            case 29, 30, 31, 32, 33, 34 -> Line.of("HINCRBY", key(draw), field(draw), draw.number());
            case 35, 36, 37, 38 -> Line.of("HINCRBYFLOAT", key(draw), field(draw), draw.floating());
            default -> draw.withProbability(0.1) ? Line.of("DEL", ownKey(draw)) : Line.of("HLEN", key(draw));
        };
    }

    Bytes key(Draw draw) {
        // The shared keys usually hold other types.
        return !small && draw.withProbability(0.1) ? draw.key() : ownKey(draw);
    }

    static Bytes ownKey(Draw draw) {
        return Draw.latin("hash:" + draw.below(HASHES));
    }

    Bytes field(Draw draw) {
        if (!small && draw.withProbability(0.01)) {
            return draw.oneOf(draw.value(), draw.text(63), draw.text(64), draw.text(65));
        }
        return Draw.latin("f" + draw.below(!small && draw.withProbability(0.3) ? FIELDS_MANY : FIELDS_FEW));
    }

    Bytes value(Draw draw) {
        if (small) {
            return draw.oneOf(draw.number(), draw.floating(), draw.text(draw.below(65)));
        }
        // A long value converts a hash to a hashtable permanently, so keep it rare enough to test listpacks too.
        return draw.withProbability(0.01)
                ? draw.text(62 + draw.below(6))
                : draw.withProbability(0.5) ? draw.number() : draw.text(5);
    }

    private Line set(Draw draw, String name) {
        Line line = Line.of(name, key(draw));
        int pairs = draw.withProbability(0.1) ? 100 : 1 + draw.below(3);
        for (int i = 0; i < pairs; i++) {
            line.and(field(draw), value(draw));
        }
        return line;
    }

    private Line some(Draw draw, String name) {
        Line line = Line.of(name, key(draw), field(draw));
        while (draw.withProbability(0.6)) {
            line.and(field(draw));
        }
        return line;
    }
}
