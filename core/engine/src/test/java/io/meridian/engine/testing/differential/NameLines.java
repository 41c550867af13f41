// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;

/** Random pick and scan commands for hash fields and set members. */
final class NameLines {
    private NameLines() {}

    /** @param withValuesOption the option that adds values or scores to the reply; empty if there is none */
    static Line pick(Draw draw, String command, Bytes key, String withValuesOption) {
        Line line = Line.of(command, key);
        if (draw.withProbability(0.8)) {
            line.and(draw.oneOf(
                    "0",
                    "1",
                    "-1",
                    "3",
                    "-7",
                    "20",
                    "1000",
                    "abc",
                    "",
                    "9223372036854775807",
                    "-9223372036854775808",
                    "+1"));
            if (!withValuesOption.isEmpty() && draw.withProbability(0.5)) {
                line.and(draw.word(draw.withProbability(0.9) ? withValuesOption : "VALUES"));
            }
            if (draw.withProbability(0.03)) {
                line.and("more");
            }
        }
        return line;
    }

    /**
     * A scan that finishes in one call, because intermediate cursors differ between servers.
     *
     * @param maybeNamesOnly whether NOVALUES may be used
     */
    static Line scan(Draw draw, String command, Bytes key, boolean maybeNamesOnly, String... patterns) {
        Line line = Line.of(
                command,
                key,
                draw.withProbability(0.9) ? "0" : draw.oneOf("", "abc", "1 ", "-", "+0", " 0", "-1", "-0"));
        while (draw.withProbability(0.3)) {
            switch (draw.below(maybeNamesOnly ? 5 : 4)) {
                case 0 -> line.and(draw.word("COUNT"), draw.oneOf("0", "-1", "abc", "10"));
                case 1 -> line.and(draw.word("TYPE"), "hash");
                case 4 -> line.and(draw.word("NOVALUES"));
                default -> line.and(draw.word("MATCH"), draw.oneOf(patterns));
            }
        }
        if (draw.withProbability(0.03)) {
            return line.and(draw.word("MATCH"));
        }
        return line.and(draw.word("COUNT"), "100000");
    }
}
