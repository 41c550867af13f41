// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AggregationTest extends SearchFixture {
    @BeforeEach
    void load() {
        given("FT.CREATE i PREFIX 1 k SCHEMA n NUMERIC SORTABLE g TAG t TEXT");
        for (int i = 1; i <= 12; i++) {
            given("HSET k" + i + " n " + i + " g " + (i % 3 == 0 ? "x,y" : "y") + " t 'Running word" + i + "'");
        }
    }

    private String valueOf(String expression) {
        String reply = aggregate("@n:[3 3] run", "LOAD 1 nope APPLY", List.of(expression), "AS v");
        return reply.startsWith("-") ? reply : reply.substring(reply.indexOf("v ") + 2, reply.length() - 2);
    }

    private String reduced(String reducer) {
        return aggregate("@g:{x}", "GROUPBY 0 REDUCE " + reducer + " AS r")
                .replace("[1 [r ", "")
                .replaceFirst("]]$", "");
    }

    @Test
    void stepsRunInTheirOrder() {
        assertThat(aggregate("*", "APPLY @n%4 AS r FILTER @r>0 GROUPBY 1 @r REDUCE SUM 1 @n SORTBY 2 @r DESC MAX 2"))
                .isEqualTo("[3 [r 3 __generated_aliassumn 21] [r 2 __generated_aliassumn 18]]");
        assertThat(aggregate("*", "LOAD 1 @g APPLY split(@g) AS g GROUPBY 1 @g REDUCE COUNT 0 AS c"))
                .isEqualTo("[2 [g x c 4] [g y c 12]]");
        assertThat(aggregate("*", "SORTBY 1 @n FILTER @n>10 LIMIT 1 5")).isEqualTo("[2 [n 12]]");
        assertThat(aggregate("*", "SORTBY 1 @n LIMIT 0 3 SORTBY 2 @n DESC")).isEqualTo("[12 [n 3] [n 2] [n 1]]");
        assertThat(aggregate("*", "LIMIT 10 1 SORTBY 1 @n")).isEqualTo("[12 [n 11]]");
        assertThat(aggregate("*", "SORTBY 1 @n")).endsWith("[n 10]]");
        assertThat(aggregate("*", "SORTBY 1 @n LIMIT 1 3 GROUPBY 0 REDUCE SUM 1 @n AS s"))
                .isEqualTo("[1 [s 9]]");
        assertThat(aggregate("*", "LOAD 1 __key SORTBY 2 @g DESC LIMIT 0 2"))
                .isEqualTo("[12 [__key k1 g y] [__key k10 g y]]");
        assertThat(aggregate("*", "LIMIT 0 0")).isEqualTo("[12]");
        assertThat(aggregate("word1", "LOAD * APPLY upper(@g) AS u")).isEqualTo("[1 [n 1 g y t Running word1 u Y]]");
    }

    @Test
    void propertiesMustBeAvailable() {
        assertThat(aggregate("*", "FILTER @g")).isEqualTo("-Property `g` not loaded nor in pipeline");
        assertThat(aggregate("*", "GROUPBY 1 @g SORTBY 1 @n")).isEqualTo("-Property `n` not loaded nor in pipeline");
    }

    @Test
    void reducersSummarizeAGroup() {
        assertThat(reduced("AVG 1 @n")).isEqualTo("7.5");
        assertThat(reduced("STDDEV 1 @n")).isEqualTo("3.87298334621");
        assertThat(reduced("QUANTILE 2 @n 0.5")).isEqualTo("6");
        assertThat(reduced("COUNT_DISTINCT 1 @g")).isEqualTo("1");
        assertThat(reduced("COUNT_DISTINCTISH 1 @n")).isEqualTo("4");
        assertThat(reduced("TOLIST 1 @n")).isEqualTo("[3 6 9 12]");
        assertThat(reduced("FIRST_VALUE 4 @__key BY @n DESC")).isEqualTo("k12");
        assertThat(reduced("RANDOM_SAMPLE 2 @n 2")).matches("\\[(3|6|9|12) (?!\\1])(3|6|9|12)]");
        assertThat(reduced("COLLECT 10 FIELDS 1 @n SORTBY 2 @n DESC LIMIT 1 2")).isEqualTo("[[n 9] [n 6]]");
        assertThat(reduced("COLLECT 4 FIELDS 1 @g DISTINCT")).isEqualTo("[[g x,y]]");
    }

    @Test
    void expressionsHaveOperatorsAndFunctions() {
        """
        1 + 2 * 3 ^ 2 - -@n => 22
        1 < 2 && !(2 <= 1) || 1 / 0 => 1
        1e-7 / 3 => 3.33333333333e-08
        log2(2 ^ 29) => 29
        case(exists(@nope), 'a' + 1, to_str(@n)) => 3
        @nope + 1 => nil
        to_number('1.5') => 1.5
        format('%s%% %s', @n, 'x') => 3% x
        contains('aabaabaa', 'aabaa') => 2
        split('a; b ;;c', ';') => [a b c]
        matched_terms() => [running]
        geodistance('13.361389,38.115556', 15.087269, 37.502669) => 166274.26
        timefmt(1700000000, '%a %e %b %Y %r %j %U %V') => Tue 14 Nov 2023 10:13:20 PM 318 46 46
        parsetime('2023-11-14T23:13:20+01:00', '%FT%T%z') => 1700000000
        parsetime('14 november 23 10:13:20 pm', '%d %B %y %r') => 1700000000
        parsetime('2023-13', '%Y-%m') => nil
        timefmt(month(1700000000)) => 2023-11-01T00:00:00Z
        format('%s %s %s', dayofweek(1700000000), dayofyear(1700000000), monthofyear(1700000000)) => 2 317 10
        1 + * 2 => -Syntax error at offset 4 near '* 2'
        """.lines()
                .map(line -> line.split(" => "))
                .forEach(pair -> assertThat(valueOf(pair[0])).as(pair[0]).isEqualTo(pair[1]));
    }

    @Test
    void expressionsAndRowsAreBounded() {
        assertThat(valueOf("1+".repeat(511) + "1")).isEqualTo("512");
        assertThat(valueOf("1+".repeat(512) + "1")).contains("at most 512 operands");
        assertThat(valueOf("(".repeat(64) + "1" + ")".repeat(64))).contains("nested at most 64");
        String doubling = " APPLY format('%s%s',@t,@t) AS t";
        assertThat(aggregate("*", "LOAD 1 t" + doubling.repeat(20))).contains("at most 1048576 bytes");
        String copies =
                IntStream.range(0, 10).mapToObj(i -> " APPLY @t AS c" + i).collect(Collectors.joining());
        assertThat(aggregate("*", "LOAD 1 t" + doubling.repeat(16) + copies)).contains("needs more than");
    }

    private long open(String options) {
        Reply.Array reply = (Reply.Array)
                ((Reply.ByProtocol) run("FT.AGGREGATE", "*", "SORTBY 1 @n WITHCURSOR " + options)).resp2();
        return ((Reply.Int) reply.items().getLast()).value();
    }

    @Test
    void aCursorReturnsTheRowsOfItsMomentOnce() {
        long id = open("COUNT 8");
        given("DEL k9");

        assertThat(shown("FT.CURSOR READ i " + id + " COUNT 2")).isEqualTo("[[12 [n 9] [n 10]] " + id + "]");
        assertThat(shown("FT.CURSOR READ i " + id)).isEqualTo("[[12 [n 11] [n 12]] 0]");
        assertThat(shown("FT.CURSOR READ i " + id)).startsWith("-Cursor not found");
    }

    @Test
    void aCursorBelongsToItsIndexAndExpires() {
        given("FT.CREATE other SCHEMA n NUMERIC");
        long id = open("COUNT 1 MAXIDLE 1000");

        assertThat(shown("FT.CURSOR READ other " + id)).startsWith("-Cursor not found");
        assertThat(shown("FT.CURSOR DEL other " + id)).isEqualTo("-Cursor does not exist");
        redis.pass(1_000);
        assertThat(shown("FT.CURSOR READ i " + id)).contains("[n 2]");
        redis.pass(1_001);
        assertThat(shown("FT.CURSOR READ i " + id)).startsWith("-Cursor not found");
    }

    @Test
    void aDatabaseHasBoundedCursors() {
        List<Long> ids = IntStream.range(0, 128).mapToObj(_ -> open("COUNT 1")).toList();

        assertThat(aggregate("*", "WITHCURSOR COUNT 1")).contains("too many cursors");
        assertThat(shown("FT.CURSOR DEL i " + ids.getFirst())).isEqualTo("OK");
        assertThat(open("COUNT 1")).isPositive();
    }
}
