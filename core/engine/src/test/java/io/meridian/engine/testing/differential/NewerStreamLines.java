// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static io.meridian.engine.testing.differential.StreamLines.consumer;
import static io.meridian.engine.testing.differential.StreamLines.earlier;
import static io.meridian.engine.testing.differential.StreamLines.group;
import static io.meridian.engine.testing.differential.StreamLines.ids;
import static io.meridian.engine.testing.differential.StreamLines.key;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Random commands from Redis 8.2 to 8.8, on the streams of {@link StreamLines}. */
public final class NewerStreamLines implements CommandGenerator {
    /** Its ids are far ahead of any clock, so {@code *} just increments the sequence, identically on all servers. */
    private static final String AHEAD = "stream:ahead";

    private static final String AHEAD_MILLIS = "99999999999999";

    @Override
    public Map<String, ReplyMatcher> matchers() {
        return Map.of("XREADGROUP", (expected, actual) -> timeless(expected).equals(timeless(actual)));
    }

    /** Drops the idle times of claimed entries, and their order, which depends on those times. */
    private static Object timeless(RespValue value) {
        if (!(value instanceof RespValue.Items several)) {
            return value;
        }
        List<Object> all = new ArrayList<>(
                several.items().stream().map(NewerStreamLines::timeless).toList());
        if (isClaimed(value)) {
            all.set(2, "");
        } else if (several.items().stream().allMatch(NewerStreamLines::isClaimed)) {
            all.sort(Comparator.comparing(Object::toString));
        }
        return List.of(several.mark(), all);
    }

    private static boolean isClaimed(RespValue value) {
        return value instanceof RespValue.Items entry
                && entry.items().size() == 4
                && entry.items().get(2) instanceof RespValue.Int;
    }

    @Override
    public List<Bytes> next(Draw draw) {
        return switch (draw.below(16)) {
            // Never corrupted, because a server-generated id would make the two streams differ.
            case 0, 1 -> produce(draw).args();
            case 2, 3 -> addAndTrim(draw).args();
            default ->
                draw.withProbability(0.08) ? record(draw).args() : common(draw).sometimesCorrupted(draw);
        };
    }

    /** Never trim to a length with ACKED, because the result depends on Redis' block boundaries. */
    private static Line addAndTrim(Draw draw) {
        Line line = Line.of("XADD", key(draw));
        if (draw.withProbability(0.3)) {
            line.and(references(draw), "MINID", earlier(draw));
        } else {
            line.and(draw.word(draw.oneOf("KEEPREF", "DELREF")), "MAXLEN", draw.below(30));
        }
        return line.and(draw.rising() + "-0", "f", "v");
    }

    private static Line produce(Draw draw) {
        if (draw.withProbability(0.1)) {
            return Line.of("XADD", AHEAD, "MAXLEN", 50, AHEAD_MILLIS + "-*", "f", "v");
        }
        Line line = Line.of("XADD", AHEAD, "NOMKSTREAM");
        do {
            if (draw.withProbability(0.5)) {
                line.and(draw.word("IDMP"), producer(draw), draw.withProbability(0.02) ? "" : draw.below(30));
            } else {
                line.and(draw.word("IDMPAUTO"), producer(draw));
            }
        } while (draw.withProbability(0.03));
        return line.and(draw.withProbability(0.95) ? "*" : AHEAD_MILLIS + "-*", "f", draw.below(20));
    }

    /**
     * Stay within the ids that a stream remembers per producer; the eviction order differs, see
     * docs/reference/commands.md.
     */
    private static Line record(Draw draw) {
        return Line.of("XIDMPRECORD", AHEAD, "late", draw.below(4), AHEAD_MILLIS + "-" + draw.below(60));
    }

    private static Line common(Draw draw) {
        return switch (draw.below(11)) {
            case 0 -> Line.of("XTRIM", key(draw), "MINID", earlier(draw), references(draw));
            case 1, 2 -> remove(draw, Line.of("XDELEX", key(draw)));
            case 3, 4 -> remove(draw, Line.of("XACKDEL", key(draw), group(draw)));
            case 5, 6, 7 -> release(draw);
            case 8, 9 -> claim(draw);
            default ->
                Line.of("XCFGSET", draw.withProbability(0.9) ? AHEAD : "stream:none")
                        .and(draw.word("IDMP-DURATION"), draw.oneOf("80000", "86400", "86401", "0", "x"))
                        .and(draw.word("IDMP-MAXSIZE"), draw.oneOf("5", "5", "100", "10001", "0"));
        };
    }

    private static Line remove(Draw draw, Line line) {
        if (draw.withProbability(0.7)) {
            line.and(references(draw));
        }
        counted(draw, line);
        return draw.withProbability(0.15) ? line.and(references(draw)) : line;
    }

    private static Line release(Draw draw) {
        Line line = Line.of("XNACK", key(draw), group(draw), draw.word(draw.oneOf("SILENT", "FAIL", "FATAL")));
        counted(draw, line);
        if (draw.withProbability(0.2)) {
            line.and(draw.word("RETRYCOUNT"), draw.count());
        }
        return draw.withProbability(0.3) ? line.and(draw.word("FORCE")) : line;
    }

    /** Claims all pending entries or only released ones; any other choice would depend on timing. */
    private static Line claim(Draw draw) {
        Line line = Line.of("XREADGROUP", "GROUP", group(draw), consumer(draw), draw.word("CLAIM"));
        if (draw.withProbability(0.5)) {
            line.and(0);
        } else {
            line.and(draw.oneOf("1000000000", "1000000000", "-1", "x"), "COUNT", 1 + draw.below(9));
        }
        if (draw.withProbability(0.1)) {
            line.and(draw.word("NOACK"));
        }
        return line.and("STREAMS", key(draw), draw.oneOf(">", ">", ">", "0"));
    }

    private static String producer(Draw draw) {
        return draw.withProbability(0.02) ? "" : "p" + draw.below(4);
    }

    private static Bytes references(Draw draw) {
        return draw.word(draw.oneOf("KEEPREF", "DELREF", "ACKED"));
    }

    private static void counted(Draw draw, Line line) {
        List<Bytes> ids = ids(draw, Line.of()).args();
        line.and(draw.word("IDS"), draw.withProbability(0.05) ? draw.count() : ids.size())
                .andAll(ids);
    }
}
