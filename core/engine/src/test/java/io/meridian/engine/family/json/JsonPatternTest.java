// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Filters with a regular expression. */
final class JsonPatternTest {
    /** The pattern is in the document, so that no quoting of the path changes it. */
    private static final String FILTER = "$.names[?(@=~$.pattern)]";

    private static RedisCli withPattern(int level, String pattern) {
        RedisCli redis = RedisCli.atLevel(level);
        String document = "{\"names\":[\"a\",\"&\"],\"pattern\":\"" + pattern.replace("\\", "\\\\") + "\"}";
        assertThat(run(redis, "JSON.SET", "d", "$", document)).isEqualTo(Reply.OK);
        return redis;
    }

    private static Reply run(RedisCli redis, String... words) {
        return redis.reply(Stream.of(words).map(Bytes::of).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\p{L}", "[[:alpha:]]", "(?x)a", "[a-z&&b]", "[a--b]", "\\<a\\>", "(a{1000}){1000}", "a("})
    void anUnsupportedPatternFailsTheCommand(String pattern) {
        RedisCli redis = withPattern(FeatureLevels.LEVEL_4, pattern);

        assertThat(run(redis, "JSON.GET", "d", FILTER)).asString().contains("regular expression is invalid");
        assertThat(run(redis, "JSON.DEL", "d", FILTER)).asString().contains("regular expression is invalid");
        redis.run("JSON.ARRLEN d .names").is(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[a&]", "[&a-]", "a|&&|&"})
    void singleOperatorCharactersStayLiterals(String pattern) {
        assertThat(run(withPattern(FeatureLevels.LEVEL_4, pattern), "JSON.DEL", "d", FILTER))
                .isEqualTo(Reply.Int.of(2));
    }

    private static boolean matches(int level, String pattern, String text) {
        RedisCli redis = withPattern(level, pattern);
        assertThat(run(redis, "JSON.SET", "d", "$.names", "[\"" + text + "\"]")).isEqualTo(Reply.OK);
        return switch (run(redis, "JSON.DEL", "d", FILTER)) {
            case Reply.Int(long deleted) -> deleted == 1;
            case Reply other -> throw new AssertionError(other);
        };
    }

    /** The last column is the result below level 4. */
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
        ^\\w+$ café true false
        ^[\\w-]+$ 東京-𐐀 true false
        \\W café false true
        [\\W] café false true
        [^\\W] é true false
        \\w € false false
        ^\\d$ ٣ true false
        [^\\d] ٣ false true
        \\d ½ false false
        a\\sb a\u00a0b true false
        caf\\b café false true
        \\bé\\b -é- true false
        𐐀\\Ba 𐐀a true false
        (?i)^CAFÉ$ café true false
        (?i)[а-я] Ж true false
        (?i)[^é] É false true
        (?i)σ ς true false
        (?i)k \u212a true false
        (?i)i ı false false
        (?i)ss ß false false
        (?i:é)É Éé false false
        (?-u)\\w é false false
        (?-u:\\b)a(?-u:\\b)\\w aé true false
        """)
    void classesBoundariesAndCaseFollowUnicode(String pattern, String text, boolean isMatch, boolean wasMatch) {
        assertThat(matches(FeatureLevels.LEVEL_4, pattern, text)).isEqualTo(isMatch);
        assertThat(matches(FeatureLevels.LEVEL_3, pattern, text)).isEqualTo(wasMatch);
    }

    @Test
    void oldLogsReplayAsTheyDid() {
        assertThat(run(withPattern(FeatureLevels.LEVEL_3, "\\p{L}"), "JSON.DEL", "d", FILTER))
                .isEqualTo(Reply.Int.of(0));
        assertThat(run(withPattern(FeatureLevels.LEVEL_3, "[a-z&&b]"), "JSON.DEL", "d", FILTER))
                .isEqualTo(Reply.Int.of(2));
    }
}
