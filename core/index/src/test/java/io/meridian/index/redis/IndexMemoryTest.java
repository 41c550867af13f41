// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What indexes hold besides their queries, on the budget of the smallest supported heap. */
class IndexMemoryTest extends SearchFixture {
    private static final int NEIGHBOUR = 99;

    @AfterEach
    void closedIndexesHoldNothing() {
        indexes.close();
        assertThat(indexes.budget.used()).isZero();
    }

    private void set(String key, String field, String value) {
        assertThat(redis.reply(List.of(Bytes.of("HSET"), Bytes.of(key), Bytes.of(field), Bytes.of(value))))
                .isInstanceOf(Reply.Int.class);
    }

    private static String fields(int count, String type) {
        return IntStream.range(0, count)
                .mapToObj(i -> " t AS f" + i + " " + type)
                .collect(Collectors.joining());
    }

    /** Runs something while another database leaves only some bytes of the budget. */
    private void withOnly(long freeBytes, Runnable action) {
        long bytes = indexes.budget.bytesMax() - indexes.budget.used() - freeBytes;
        indexes.budget.acquire(Use.REPLIES, NEIGHBOUR, bytes);
        try {
            action.run();
        } finally {
            indexes.budget.release(Use.REPLIES, NEIGHBOUR, bytes);
        }
    }

    @Test
    void aDocumentWithTooManyDifferentWordsIsAFailureWithItsKey() {
        given("FT.CREATE i SCHEMA" + fields(10, "TEXT NOSTEM"));
        String words = IntStream.range(0, 50_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        set("most", "t", words + " 1 2 3");
        set("more", "t", "word");
        assertThat(keys("*")).isEqualTo("more most");

        set("more", "t", words + " word");

        assertThat(keys("*")).isEqualTo("most");
        assertThat(keys("49999")).isEqualTo("most");
        assertThat(shown("FT.INFO i"))
                .contains("indexing failures 1", "more than 500000 different words", "last indexing error key more");
    }

    @Test
    void aLargeDocumentWaitsForTheBudgetAndSoDoItsQueries() {
        given("FT.CREATE i SCHEMA g TAG", "HSET small g a");
        assertThat(keys("*")).isEqualTo("small");
        set("large", "other", "x".repeat(4 << 20));
        indexes.whileWaiting(() -> redis.pass(1_000));

        withOnly(16 << 20, () -> assertThat(keys("*")).startsWith("-TRYAGAIN").contains("memory"));

        assertThat(keys("*")).isEqualTo("large small");
    }

    @Test
    void changedKeysDrawFromTheBudgetAndAreFoundByAScanBeyondIt() {
        given("FT.CREATE i SCHEMA g TAG", "HSET first g b");
        assertThat(keys("*")).isEqualTo("first");
        String prefix = "k".repeat(4_000);
        IntStream.range(0, 100).forEach(i -> set(prefix + i, "g", "a"));
        assertThat(indexes.budget.used(Use.INDEXING)).isGreaterThan(350_000);

        withOnly(0, () -> IntStream.range(100, 300).forEach(i -> set(prefix + i, "g", "a")));

        assertThat(indexes.budget.used(Use.INDEXING)).isZero();
        assertThat(search("@g:{a}", "LIMIT 0 0")).isEqualTo("[300]");
    }

    @Test
    void fieldsExpireOnTimeWhenTheBudgetHasNoRoomForTheirDeadlines() {
        given("FT.CREATE i SCHEMA g TAG", "HSET first g b");
        assertThat(keys("*")).isEqualTo("first");
        long before = indexes.budget.used();
        String prefix = "k".repeat(1_000);
        for (int i = 1; i <= 200; i++) {
            given("HSET " + prefix + i + " g a other b", "HEXPIRE " + prefix + i + " " + i + " FIELDS 1 g");
        }
        assertThat(search("@g:{a}", "LIMIT 0 0")).isEqualTo("[200]");
        assertThat(indexes.budget.used() - before).isGreaterThan(200_000);

        indexes.restart();
        withOnly(16 << 20, () -> {
            for (int left = 200; left >= 0; left -= 25) {
                assertThat(search("@g:{a}", "LIMIT 0 0")).isEqualTo("[" + left + "]");
                redis.pass(25_000);
            }
        });
    }

    @Test
    void indexesWithManyFieldsAreClosedToMakeRoomAndStillAnswer() {
        indexes.budget.keyBytesMax(indexes.budget.heapBytes() - (32 << 20));
        given("HSET d t a");
        for (int i = 0; i < 16; i++) {
            given("FT.CREATE i" + i + " SCHEMA" + fields(1_000, "TAG"));
        }
        indexes.tick();
        indexes.tick();

        assertThat(indexes.indexes().openCount()).isBetween(2, 12);
        assertThat(indexes.budget.used()).isBetween(1L << 20, indexes.budget.bytesMax() / 2);
        for (int i = 0; i < 16; i += 4) {
            redis.pass(1);
            assertThat(shown("FT.SEARCH i" + i + " @f999:{a} NOCONTENT")).isEqualTo("[1 d]");
        }
    }

    @Test
    void theValuesThatAnExpressionHoldsAtOnceAreBounded() {
        String nested = "upper(@t)==(".repeat(30) + "1" + ")".repeat(30);
        String flat = "strlen(upper(@t))+".repeat(30) + "1";
        given("FT.CREATE i SCHEMA g TAG", "FT.CREATE filtered FILTER " + nested + " SCHEMA t TEXT NOINDEX");
        set("d", "t", "x".repeat(3 << 20));

        assertThat(aggregate("*", "LOAD 1 @t FILTER", flat, "GROUPBY 0 REDUCE COUNT 0 AS n"))
                .isEqualTo("[1 [n 1]]");
        assertThat(aggregate("*", "LOAD 1 @t FILTER", nested)).startsWith("-OOM");
        assertThat(shown("FT.INFO filtered")).contains("the FILTER needs more than", "last indexing error key d");
    }
}
