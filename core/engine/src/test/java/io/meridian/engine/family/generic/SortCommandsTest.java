// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import static io.meridian.engine.Reply.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The differential tests cover the rest. */
class SortCommandsTest {
    private static final Optional<?> NONE = Optional.empty();

    private final RedisCli redis = new RedisCli();

    @BeforeEach
    void values() {
        redis.run("RPUSH l 3 10 1").is(3);
        redis.run("SADD s 3 10 1").is(3);
        redis.run("ZADD z 1 b 2 a 3 c").is(3);
        redis.run("MSET w1 30 w3 20 w10 10").is(OK);
        redis.run("HSET h1 f x").is(1);
    }

    @ParameterizedTest
    @CsvSource({
        "SORT l, 1 3 10",
        "SORT l DESC, 10 3 1",
        "SORT l ALPHA, 1 10 3",
        "SORT s LIMIT 1 1, 3",
        "SORT l BY w*, 10 3 1",
        "SORT_RO l BY w* DESC, 1 3 10",
        "SORT l BY nosort, 3 10 1",
        "SORT l BY nosort DESC LIMIT 0 2, 1 10",
        "SORT z ALPHA, a b c",
        "SORT z BY nosort, b a c",
        "SORT z BY nosort DESC, c a b",
        "SORT l GET w* GET #, 30 1 20 3 10 10"
    })
    void elementsAreReturnedInTheRequestedOrder(String line, String elements) {
        redis.run(line).isArray((Object[]) elements.split(" ", -1));
    }

    @Test
    void getOfAMissingFieldReturnsNil() {
        redis.run("SORT l GET h*->f").isArray("x", NONE, NONE);
        redis.run("SORT l GET h*->f STORE made").is(3);
        redis.run("LRANGE made 0 -1").isArray("x", "", "");
    }

    @Test
    void emptyResultDeletesTheDestination() {
        redis.run("SORT l STORE made").is(3);
        redis.run("SORT none STORE made").is(0);
        redis.run("EXISTS made").is(0);
    }

    @Test
    void unsortedSetIsStoredAlphabetically() {
        redis.run("SORT s BY nosort STORE made").is(3);
        redis.run("LRANGE made 0 -1").isArray("1", "10", "3");
    }

    @Test
    void unsortableValuesAreRejected() {
        redis.run("SORT z").fails("ERR One or more scores can't be converted into double");
        redis.run("SORT w1").failsWithWrongType();
        redis.run("SORT l LIMIT 1").failsWith(Errors.SYNTAX);
        redis.run("SORT_RO l STORE made").failsWith(Errors.SYNTAX);
        redis.run("EXISTS made").is(0);
    }

    @Test
    void longPatternWithManyElementsIsRejected() {
        fill("many", 10_000);
        String pattern = "p".repeat(30_000) + "*";

        long bytes = Allocated.during(() -> redis.run("SORT many BY " + pattern)
                .fails("ERR the names that BY and GET make take more than 256 MiB together"));

        assertThat(bytes).isLessThan(10_000_000);
    }

    @Test
    void getOfOneLongStringForManyElementsIsRejected() {
        redis.run("SET long:g " + "v".repeat(100_000)).is(OK);
        redis.run("RPUSH same " + "g ".repeat(1000)).is(1000);
        redis.run("SORT same BY nosort GET long:*")
                .fails("ERR the reply would take more than 64 MiB: ask for less at a time");
        redis.run("SORT same BY nosort LIMIT 0 2 GET long:*").isArray("v".repeat(100_000), "v".repeat(100_000));
    }

    /** Every comparison would read the string. */
    @ParameterizedTest
    @ValueSource(strings = {"ALPHA", "DESC"})
    @Tag("long")
    void sortingManyElementsByOneLongStringIsRejected(String how) {
        redis.run("SET long:g " + "0".repeat(100_000)).is(OK);
        redis.run("RPUSH same " + "g ".repeat(600)).is(600);
        assertThat(redis.run("SORT same BY long:* " + how).items()).hasSize(600);
        redis.run("RPUSH same " + "g ".repeat(400)).is(1000);
        redis.run("SORT same BY long:* LIMIT 0 1 " + how).fails("ERR what BY finds takes more than 64 MiB together");
    }

    @Test
    void expiredFieldIsNotFound() {
        redis.run("HSET h1 g 9 stays 5").is(2);
        redis.run("HSET h3 g 1").is(1);
        redis.run("SORT l BY h*->g GET h*->g").isArray(NONE, "1", "9");
        redis.run("HPEXPIRE h1 100 FIELDS 1 g").isArray(1);
        redis.pass(100);
        redis.run("SORT l BY h*->g GET #").isArray("1", "10", "3");
        redis.run("SORT l GET h*->g GET h*->stays").isArray(NONE, "5", "1", NONE, NONE, NONE);
    }

    @Test
    void sortedElementsAndLookupsAreLimited() {
        int most = 1 << 18;
        fill("many", most);
        assertThat(redis.run("SORT many LIMIT 0 1").items()).hasSize(1);
        assertThat(redis.run("SORT many BY nosort GET w*").items()).hasSize(most);
        redis.run("SORT many BY nosort GET w* GET #").fails("ERR more than 262144 keys are not looked up at a time");
        redis.run("RPUSH many 1").is(most + 1);
        redis.run("SORT many LIMIT 0 1").fails("ERR more than 262144 elements are not sorted at a time");
        assertThat(redis.run("SORT many BY nosort").items()).hasSize(most + 1);
        redis.run("SORT many BY nosort LIMIT 1 1").isArray("1");
    }

    private void fill(String list, int elements) {
        List<Bytes> arguments = new ArrayList<>(List.of(Bytes.of("RPUSH"), Bytes.of(list)));
        for (int i = 0; i < elements; i++) {
            arguments.add(Bytes.of(Integer.toString(i)));
        }
        redis.runArgs(arguments).is(elements);
    }
}
