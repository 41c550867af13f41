// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Random commands on streams and consumer groups, with mostly increasing ids. */
public final class StreamLines implements CommandGenerator {
    private static final int STREAMS = 4;
    // Redis also limits blocks by their encoded size, which differs here, so "~" trims the same only for short entries.
    private static final String SHORT = "stream:short";

    /** The implementation-specific fields: storage details and timestamps. */
    private static final Set<String> OWN =
            Set.of("radix-tree-keys", "radix-tree-nodes", "idle", "inactive", "seen-time", "active-time");

    /** The producer fields, which Redis reports since 8.6, and Meridian only if there are producers. */
    private static final Set<String> OF_PRODUCERS =
            Set.of("idmp-duration", "idmp-maxsize", "pids-tracked", "iids-tracked", "iids-added", "iids-duplicates");

    /** Matches XINFO replies, ignoring implementation-specific fields. */
    static final ReplyMatcher INFO = (expected, actual) -> stripped(expected).equals(stripped(actual));

    @Override
    public Map<String, ReplyMatcher> matchers() {
        return Map.of(
                "XINFO",
                INFO,
                "XPENDING",
                (expected, actual) -> withoutIdle(expected).equals(withoutIdle(actual)));
    }

    private static Object stripped(RespValue value) {
        if (!(value instanceof RespValue.Items several)) {
            return value;
        }
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < several.items().size(); i++) {
            RespValue item = several.items().get(i);
            if (isAmong(OF_PRODUCERS, item)) {
                i++;
            } else {
                all.add(i > 0 && isAmong(OWN, several.items().get(i - 1)) ? "" : stripped(item));
            }
        }
        return all;
    }

    private static boolean isAmong(Set<String> names, RespValue value) {
        return value instanceof RespValue.Bulk name
                && names.contains(name.content().toString());
    }

    private static Object withoutIdle(RespValue value) {
        if (!(value instanceof RespValue.Items several)) {
            return value;
        }
        boolean isEntry = several.items().size() == 4 && several.items().get(2) instanceof RespValue.Int;
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < several.items().size(); i++) {
            all.add(isEntry && i == 2 ? "" : withoutIdle(several.items().get(i)));
        }
        return all;
    }

    @Override
    public List<Bytes> next(Draw draw) {
        return switch (draw.below(40)) {
            // Never corrupted, because a server-generated id would make the two streams differ.
            case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 ->
                add(draw, key(draw), trim(draw, false)).args();
            case 10, 11, 12, 13 ->
                add(draw, Draw.latin(SHORT), trim(draw, true)).args();
            case 14 -> Line.of("XTRIM", SHORT).andAll(trim(draw, true).args()).args();
            default -> common(draw).sometimesCorrupted(draw);
        };
    }

    private static Line common(Draw draw) {
        return switch (draw.below(40)) {
            case 0, 1 -> Line.of("XTRIM", key(draw)).andAll(trim(draw, false).args());
            case 2, 3, 4, 5 -> range(draw);
            case 6, 7, 8, 9 -> ids(draw, Line.of("XDEL", key(draw)));
            case 10 -> Line.of("XLEN", key(draw));
            case 11, 12, 13 -> read(draw, Line.of("XREAD"), "$", "+", "0", "0-0");
            case 14, 15, 16, 17, 18, 19 -> {
                Line line = Line.of("XREADGROUP", draw.word("GROUP"), group(draw), consumer(draw));
                yield read(draw, draw.withProbability(0.1) ? line.and(draw.word("NOACK")) : line, ">", ">", ">", "0");
            }
            case 20, 21, 22, 23, 24 -> group(draw, draw.below(8));
            case 25, 26, 27 -> ids(draw, Line.of("XACK", key(draw), group(draw)));
            case 28, 29, 30 -> pending(draw);
            case 31, 32, 33 -> claim(draw);
            case 34, 35 -> claimIdle(draw);
            case 36 -> Line.of("XINFO", "GROUPS", key(draw));
            case 37 -> Line.of("XINFO", draw.word("STREAM"), key(draw));
            case 38 ->
                draw.withProbability(0.5)
                        ? Line.of("XINFO", "CONSUMERS", key(draw), group(draw))
                        : Line.of("DEL", "stream:" + draw.below(STREAMS));
            default -> setId(draw);
        };
    }

    static Bytes key(Draw draw) {
        return draw.withProbability(0.03) ? draw.key() : Draw.latin("stream:" + draw.below(STREAMS));
    }

    static Bytes group(Draw draw) {
        return Draw.latin(draw.withProbability(0.97) ? "g" + draw.below(2) : "none");
    }

    static Bytes consumer(Draw draw) {
        return Draw.latin("c" + draw.below(3));
    }

    private static Line add(Draw draw, Bytes key, Line trim) {
        Line line = Line.of("XADD", key);
        if (draw.withProbability(0.05)) {
            line.and(draw.word("NOMKSTREAM"));
        }
        if (draw.withProbability(0.15)) {
            line.andAll(trim.args());
        }
        line.and(
                draw.withProbability(0.95)
                        ? draw.rising() + (draw.withProbability(0.2) ? "-*" : "-" + draw.below(3))
                        : draw.oneOf(
                                "0-0", "0-*", "0-1", "abc", "5-", "-", "+", "7", "5-x", "", "99999999999999999999-1"));
        int fields = draw.withProbability(0.02) ? 0 : 1 + draw.below(2);
        for (int i = 0; i < fields; i++) {
            line.and(draw.oneOf("f", "g"), draw.withProbability(0.01) ? draw.text(5_000) : draw.text(draw.below(4)));
        }
        return draw.withProbability(0.01) ? line.and("odd") : line;
    }

    private static Line trim(Draw draw, boolean isApproximate) {
        Line line = draw.withProbability(0.6)
                ? Line.of(draw.word("MAXLEN"))
                        .and(isApproximate ? "~" : "=")
                        .and(draw.oneOf("0", "3", "20", "120", "-1", "x"))
                : Line.of(draw.word("MINID")).and(isApproximate ? "~" : "=").and(earlier(draw));
        if (draw.withProbability(0.1)) {
            line.and(draw.word("LIMIT"), draw.oneOf("0", "1", "100", "250", "-1", "x"));
        }
        return line;
    }

    /** Usually a recently added id. */
    static String earlier(Draw draw) {
        return Math.max(0, draw.lastRising() - draw.below(60)) + draw.oneOf("", "-0", "-1", "-2");
    }

    private static String edge(Draw draw) {
        return draw.withProbability(0.3)
                ? draw.oneOf(
                        "-", "+", "(5", "(", "", "(-", "x", "0", "(18446744073709551615-18446744073709551615", "(0-0")
                : (draw.withProbability(0.2) ? "(" : "") + earlier(draw);
    }

    private static Line range(Draw draw) {
        boolean upwards = draw.withProbability(0.5);
        Line line = Line.of(upwards ? "XRANGE" : "XREVRANGE", key(draw));
        line = draw.withProbability(0.5)
                ? line.and(edge(draw), edge(draw))
                : line.and(upwards ? "-" : "+", upwards ? "+" : "-");
        return draw.withProbability(0.4) ? line.and(draw.word("COUNT"), draw.count()) : line;
    }

    static Line ids(Draw draw, Line line) {
        do {
            line.and(draw.withProbability(0.97) ? earlier(draw) : draw.oneOf("-", "+", "x", "5-5-5"));
        } while (draw.withProbability(0.6));
        return line;
    }

    private static Line read(Draw draw, Line line, String... positions) {
        if (draw.withProbability(0.6)) {
            line.and(draw.word("COUNT"), draw.oneOf("0", "1", "2", "5", "-1", "x"));
        }
        line.and(draw.word("STREAMS"));
        int keys = draw.withProbability(0.8) ? 1 : 2;
        for (int i = 0; i < keys; i++) {
            line.and(key(draw));
        }
        for (int i = 0; i < keys; i++) {
            line.and(
                    draw.withProbability(0.8)
                            ? draw.oneOf(positions)
                            : draw.withProbability(0.8) ? earlier(draw) : draw.oneOf("$", ">", "+", "x"));
        }
        return line;
    }

    private static Line group(Draw draw, int what) {
        Bytes key = key(draw);
        return switch (what) {
            case 0, 1, 2, 3 -> {
                Line line = Line.of(
                        "XGROUP",
                        draw.word("CREATE"),
                        key,
                        group(draw),
                        draw.withProbability(0.7) ? "0" : draw.oneOf("$", earlier(draw), "x", "-"));
                yield draw.withProbability(0.4) ? line.and(draw.word("MKSTREAM")) : line;
            }
            case 4 -> {
                Line line = Line.of("XGROUP", "SETID", key, group(draw), draw.oneOf("0", "$", earlier(draw), "+", "x"));
                // No positive count: Redis 8.0 does not clamp it to the entries added, as later versions do.
                yield draw.withProbability(0.3)
                        ? line.and(draw.word("ENTRIESREAD"), draw.oneOf("0", "-1", "-2", "x"))
                        : line;
            }
            case 5 -> Line.of("XGROUP", "CREATECONSUMER", key, group(draw), consumer(draw));
            case 6 -> Line.of("XGROUP", "DELCONSUMER", key, group(draw), consumer(draw));
            default ->
                draw.withProbability(0.3) ? Line.of("XGROUP", "DESTROY", key, group(draw)) : Line.of("XLEN", key);
        };
    }

    private static Line pending(Draw draw) {
        Line line = Line.of("XPENDING", key(draw), group(draw));
        if (draw.withProbability(0.3)) {
            return line;
        }
        if (draw.withProbability(0.2)) {
            line.and(draw.word("IDLE"), draw.oneOf("0", "1000000000", "x"));
        }
        line.and(
                draw.withProbability(0.7) ? "-" : edge(draw),
                draw.withProbability(0.7) ? "+" : edge(draw),
                draw.count());
        return draw.withProbability(0.3) ? line.and(consumer(draw)) : line;
    }

    private static Line claim(Draw draw) {
        Line line = Line.of("XCLAIM", key(draw), group(draw), consumer(draw), draw.oneOf("0", "0", "1000000000", "x"));
        ids(draw, line);
        if (draw.withProbability(0.3)) {
            line.and(draw.word("FORCE"));
        }
        if (draw.withProbability(0.3)) {
            line.and(draw.word("JUSTID"));
        }
        if (draw.withProbability(0.2)) {
            line.and(draw.oneOf("RETRYCOUNT", "IDLE", "TIME"), draw.oneOf("3", "0", "x"));
        }
        return draw.withProbability(0.1) ? line.and(draw.word("LASTID"), earlier(draw)) : line;
    }

    private static Line claimIdle(Draw draw) {
        Line line = Line.of("XAUTOCLAIM", key(draw), group(draw), consumer(draw), draw.oneOf("0", "0", "1000000000"));
        line.and(draw.withProbability(0.6) ? "0" : edge(draw));
        if (draw.withProbability(0.5)) {
            line.and(draw.word("COUNT"), draw.oneOf("1", "3", "0", "x", "100"));
        }
        return draw.withProbability(0.3) ? line.and(draw.word("JUSTID")) : line;
    }

    private static Line setId(Draw draw) {
        Line line = Line.of("XSETID", key(draw), draw.withProbability(0.5) ? draw.lastRising() + "-2" : earlier(draw));
        if (draw.withProbability(0.3)) {
            line.and(draw.word("ENTRIESADDED"), draw.oneOf("5", "1000", "-1", "x"));
        }
        return draw.withProbability(0.3) ? line.and(draw.word("MAXDELETEDID"), earlier(draw)) : line;
    }
}
