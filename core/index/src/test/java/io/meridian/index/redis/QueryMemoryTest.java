// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import java.lang.management.ManagementFactory;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries within every stated limit, on the budget of the smallest supported heap. */
class QueryMemoryTest extends SearchFixture {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** What a query may allocate, garbage included. */
    private static final long ALLOCATED_BYTES_MAX = 400L << 20;

    @BeforeEach
    void createIndex() {
        given("FT.CREATE i SCHEMA g TAG CASESENSITIVE t TEXT n NUMERIC", "HSET d g a t word n 1");
        assertThat(keys("*")).isEqualTo("d");
    }

    @AfterEach
    void everythingIsReleased() {
        assertThat(indexes.budget.used(Use.QUERIES) + indexes.budget.used(Use.INDEXING))
                .isZero();
    }

    private static String bounded(Supplier<String> command) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        String answer = command.get();
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(ALLOCATED_BYTES_MAX);
        return answer;
    }

    /** About as many as fit into a reply of the default size. */
    @Test
    @Tag("long")
    void aReplyOfManySmallHitsIsAnswered() {
        IntStream.range(0, 145_000).forEach(i -> given("HSET k" + i + " n 1"));

        assertThat(run("FT.SEARCH", "*", "NOCONTENT LIMIT 0 145000")).isInstanceOf(Reply.ByProtocol.class);
    }

    @Test
    @Tag("long")
    void theLargestQueriesOfOrdinaryClientsAreAnswered() {
        String padding = "x".repeat(4_000);
        IntStream.range(0, 10_000)
                .forEach(i -> given("HSET k" + i + " g id" + i + " t w" + i + " n " + i + " p " + padding));

        for (Reply reply : List.of(
                run("FT.SEARCH", "*", "SORTBY n LIMIT 0 10000"),
                run("FT.AGGREGATE", "*", "LOAD * LIMIT 0 10000"),
                run("FT.AGGREGATE", "*", "LOAD * WITHCURSOR COUNT 1000"),
                run("FT.SEARCH", "@g:{" + joined(90_000, "|", i -> "id" + i) + "}"),
                run("FT.SEARCH", joined(500, "|", i -> "@n:[" + i + " " + i + "]"), "DIALECT 2"),
                run("FT.SEARCH", "%%w1234%% | w1* | *234", "HIGHLIGHT LIMIT 0 1000 DIALECT 2"))) {
            assertThat(reply).isNotInstanceOf(Reply.Failure.class);
        }
    }

    private static String joined(int count, String separator, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
    }

    /** Distinct letters of two bytes each. */
    private static String letters(int seed, int count) {
        return joined(count, "", i -> Character.toString(0x5d0 + (seed + i) % 27) + Character.toString(0x250 + i % 90))
                        .substring(0, count)
                + seed;
    }

    @Test
    void thousandsOfLongTagPrefixesAreAnswered() {
        String prefixes = joined(2_000, "|", i -> letters(i, 250) + "*");

        assertThat(bounded(() -> keys("@g:{" + prefixes + "|a*}"))).isEqualTo("d");
    }

    @Test
    void prefixesMatchExactlyTheTagsThatStartWithOne() {
        List<String> tags = List.of("a", "ab", "abc", "ac", "b", "ba", "c", "ca", "cb", "\u00e9", "\u00e9a");
        given("DEL d");
        tags.forEach(tag -> given("HSET '" + tag + "' g '" + tag + "'"));
        List<String> all = List.of("0", "a", "ab", "abd", "bb", "c", "cb", "\u00e9", "\u00ff");
        for (int subset = 1; subset < 1 << all.size(); subset += 3) {
            List<String> chosen = BitSet.valueOf(new long[] {subset}).stream()
                    .mapToObj(all::get)
                    .toList();

            assertThat(keys("@g:{" + String.join("*|", chosen.reversed()) + "*}"))
                    .as("%s", chosen)
                    .isEqualTo(tags.stream()
                            .filter(tag -> chosen.stream().anyMatch(tag::startsWith))
                            .collect(Collectors.joining(" ")));
        }
    }

    @Test
    void longFuzzyAndPrefixWordsAreAnswered() {
        given("HSET long t '" + letters(1, 250) + "xy'");

        assertThat(bounded(() -> keys(joined(50, "|", i -> "%%" + letters(1, 250) + "%%"))))
                .isEqualTo("long");
        assertThat(bounded(() -> keys(joined(900, "|", i -> letters(i, 250) + "*"))))
                .isEqualTo("long");
    }

    @Test
    void tagsThatAreMultipliedByFieldsAreRefused() {
        String query = "@" + joined(900, "|", _ -> "g") + ":{" + joined(90_000, "|", i -> "t" + i) + "}";

        assertThat(bounded(() -> keys(query))).startsWith("-OOM");
    }

    @Test
    void aRepeatedLongParameterIsRefused() {
        String query = "@g:{" + joined(90_000, "|", _ -> "$p") + "}";

        assertThat(bounded(() -> keys(query, "PARAMS 2 p", "x".repeat(1 << 20))))
                .startsWith("-OOM");
    }

    @Test
    void prefixesWithManyScoredWordsAreRefused() {
        given("HSET words t '" + joined(60, " ", i -> "pre" + i) + "'");

        assertThat(bounded(() -> keys(joined(450, " ", i -> "(pre*|x" + i + ")"))))
                .startsWith("-OOM");
    }

    @Test
    void aDatabaseWhoseShareIsUsedGetsBusyForLargeQueriesOnly() {
        long held = indexes.budget.databaseBytesMax();
        indexes.budget.acquire(Use.REQUESTS, 0, held);

        assertThat(keys("@g:{" + joined(80_000, "|", i -> "t" + i) + "}")).startsWith("-BUSY");
        assertThat(keys("word @g:{a} @n:[1 2]")).isEqualTo("d");

        indexes.budget.release(Use.REQUESTS, 0, held);
    }

    @Test
    void cursorsDrawFromTheBudgetUntilTheyExpireUnread() {
        IntStream.range(0, 20).forEach(i -> given("HSET d" + i + " big " + "x".repeat(100_000)));
        String cursor = "LOAD 1 big WITHCURSOR COUNT 1 MAXIDLE 1000";
        indexes.budget.acquire(Use.CURSORS, 1, indexes.budget.bytesMax() / 3 * 2 - 5_000_000);

        assertThat(aggregate("*", cursor)).doesNotStartWith("-");
        assertThat(aggregate("*", cursor)).doesNotStartWith("-");
        assertThat(aggregate("*", cursor)).startsWith("-BUSY");

        indexes.budget.release(Use.CURSORS, 1, indexes.budget.bytesMax() / 3 * 2 - 5_000_000);
        redis.pass(1_001);
        indexes.tick();
        assertThat(indexes.budget.used(Use.CURSORS)).isZero();
    }

    @Test
    void lettersThatGrowAreIndexedInLinearSpace() {
        given("HSET dotted t '" + "\u0130".repeat(100_000) + "'");

        assertThat(bounded(() -> keys("\u0130".repeat(100_000)))).isEqualTo("dotted");
    }
}
