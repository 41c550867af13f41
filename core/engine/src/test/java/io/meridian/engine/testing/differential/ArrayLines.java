// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;

/** Random commands on arrays. */
final class ArrayLines implements CommandGenerator {
    private static final List<String> ODD_INDEXES = List.of(
            "4096", "-1", "+2", "03", "x", "9223372036854775807", "18446744073709551614", "18446744073709551615");
    private static final List<String> PATTERN_PARTS = List.of(
            "a",
            "B",
            "c",
            "1",
            ".",
            "[a-c]",
            "[^b]",
            "[[:digit:]]",
            "\\d",
            "(a|b)",
            "a*",
            "b+",
            "c?",
            "a{1,2}",
            "^",
            "$",
            "|",
            "\\.");

    private final boolean hasHugeIndexes;

    /** @param hasHugeIndexes whether indexes reach 2^63 */
    ArrayLines(boolean hasHugeIndexes) {
        this.hasHugeIndexes = hasHugeIndexes;
    }

    @Override
    public List<Bytes> next(Draw draw) {
        return line(draw, draw.withProbability(0.03) ? draw.key() : Bytes.of("array:" + draw.below(4)))
                .args();
    }

    @Override
    public Map<String, ReplyMatcher> matchers() {
        // After the first four fields, it describes Redis' memory layout.
        return Map.of(
                "ARINFO",
                (expected, actual) -> expected instanceof RespValue.Items
                        ? expected.items().subList(0, 8).equals(actual.items().subList(0, 8))
                        : expected.equals(actual));
    }

    private Line line(Draw draw, Bytes key) {
        return switch (draw.below(20)) {
            case 0, 1 -> Line.of("ARSET", key, index(draw), element(draw), element(draw));
            case 2, 3 -> Line.of("ARMSET", key, index(draw), element(draw), index(draw), element(draw));
            case 4, 5 -> Line.of("ARINSERT", key, element(draw), element(draw));
            case 6 -> Line.of("ARRING", key, draw.below(30), element(draw), element(draw));
            case 7 -> Line.of("ARSEEK", key, index(draw));
            case 8 -> Line.of("ARDEL", key, index(draw), index(draw));
            case 9 -> Line.of("ARDELRANGE", key, index(draw), index(draw));
            case 10 -> Line.of(draw.oneOf("ARCOUNT", "ARLEN", "ARNEXT", "ARINFO", "TYPE"), key);
            case 11 -> Line.of(draw.oneOf("ARGET", "ARMGET"), key, index(draw));
            case 12 -> Line.of("ARGETRANGE", key, index(draw), index(draw));
            case 13 -> Line.of("ARSCAN", key, index(draw), index(draw), "LIMIT", draw.below(9));
            case 14 ->
                Line.of("ARLASTITEMS", key, draw.below(9))
                        .and(draw.oneOf(List.of(new Object[0], new Object[] {"REV"})));
            case 15, 16 ->
                Line.of("AROP", key, index(draw), index(draw))
                        .and((Object[]) draw.oneOf("SUM", "MIN", "MAX", "AND", "OR", "XOR", "USED", "MATCH", "MATCH a")
                                .split(" "));
            case 17 -> Line.of("COPY", key, "array:" + draw.below(4), "REPLACE");
            default ->
                Line.of("ARGREP", key, draw.oneOf("-", index(draw)), draw.oneOf("+", index(draw)))
                        .and(draw.oneOf("EXACT", "MATCH"), draw.text(1 + draw.below(2)))
                        .and(draw.oneOf("GLOB", "RE", "RE"), draw.oneOf(PATTERN_PARTS) + draw.oneOf(PATTERN_PARTS))
                        .and(draw.oneOf("AND", "OR"), draw.oneOf("NOCASE", "WITHVALUES"), "LIMIT", draw.below(9));
        };
    }

    private String index(Draw draw) {
        return draw.withProbability(0.05)
                ? draw.oneOf(hasHugeIndexes ? ODD_INDEXES : ODD_INDEXES.subList(0, 5))
                : Integer.toString(draw.below(24));
    }

    private static Object element(Draw draw) {
        return switch (draw.below(4)) {
            case 0 -> draw.below(200) - 100;
            case 1 ->
                draw.oneOf("2.5", "0.1", "1.0", "-7.9", "1e30", "0x10", "inf", "-inf", "Ab", "9223372036854775807");
            default -> draw.text(1 + draw.below(12));
        };
    }
}
