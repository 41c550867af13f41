// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SetCommandsTest {
    private final RedisCli redis = new RedisCli();

    @Test
    void saddCountsNewMembersOnly() {
        redis.run("SADD s a b a").is(2);
        redis.run("SADD s b c").is(1);
        redis.run("SCARD s").is(3);
        redis.run("SMEMBERS s").isAnyOrder("a", "b", "c");
        redis.run("SISMEMBER s b").is(1);
        redis.run("SISMEMBER s z").is(0);
        redis.run("SMISMEMBER s z a").isArray(0, 1);
        redis.run("SMISMEMBER none z a").isArray(0, 0);
    }

    @Test
    void sremOfTheLastMemberRemovesTheKey() {
        redis.run("SADD s a b c");
        redis.run("SREM s a z a").is(1);
        redis.run("SREM s b c").is(2);
        redis.run("EXISTS s").is(0);
    }

    @Test
    void integersAreSortedAndOtherMembersKeepInsertionOrder() {
        redis.run("SADD s 30 -1 100000 2");
        assertThat(inOrder("SMEMBERS s")).containsExactly("-1", "2", "30", "100000");
        redis.run("SADD s x 1");
        assertThat(inOrder("SMEMBERS s")).containsExactly("-1", "2", "30", "100000", "x", "1");
    }

    /** t_set.c: setTypeCreate, setTypeMaybeConvert, setTypeAddAux. */
    @ParameterizedTest
    @CsvSource({
        "1, 512, '', intset",
        "1, 513, '', hashtable",
        "1, 127, x, listpack",
        "1, 128, x, hashtable",
        "1, 5, 'a-member-of-more-than-64-bytes-that-redis-does-not-keep-in-a-listpack', hashtable"
    })
    void encodingsChangeAsInRedis(int from, int to, String other, String encoding) {
        redis.run("SADD s " + numbers(from, to));
        if (!other.isEmpty()) {
            redis.run("SADD s " + other);
        }
        redis.run("OBJECT ENCODING s").is(encoding);
        redis.run("SCARD s").is(to - from + 1 + (other.isEmpty() ? 0 : 1));
    }

    @Test
    void manyArgumentsMakeAHashtableEvenWithFewMembers() {
        redis.run("SADD s" + " a".repeat(129)).is(1);
        redis.run("OBJECT ENCODING s").is("hashtable");
    }

    @Test
    void smoveChecksBothKeysFirst() {
        redis.run("SADD s a b");
        redis.run("SET text x");
        redis.run("SMOVE none text a").is(0);
        redis.run("SMOVE s text a").failsWithWrongType();
        redis.run("SMOVE s t a").is(1);
        redis.run("SMOVE s t a").is(0);
        redis.run("SMOVE s s b").is(1);
        redis.run("SMOVE s t b").is(1);
        redis.run("EXISTS s").is(0);
        redis.run("SMEMBERS t").isAnyOrder("a", "b");
    }

    @Test
    void unionIntersectionAndDifferenceWork() {
        redis.run("SADD s a b c d");
        redis.run("SADD t c");
        redis.run("SADD u a c e");
        redis.run("SDIFF s t u").isAnyOrder("b", "d");
        redis.run("SDIFF s none").isAnyOrder("a", "b", "c", "d");
        redis.run("SDIFF s t s").isAnyOrder();
        redis.run("SDIFF none s").isAnyOrder();
        redis.run("SINTER s t u").isAnyOrder("c");
        redis.run("SINTER s none").isAnyOrder();
        redis.run("SUNION s none u").isAnyOrder("a", "b", "c", "d", "e");
        redis.run("SINTERCARD 2 s u").is(2);
        redis.run("SINTERCARD 2 s u LIMIT 1").is(1);
        redis.run("SINTERCARD 3 s u").fails("ERR Number of keys can't be greater than number of args");
        redis.run("SINTERCARD 0 s").fails("ERR numkeys should be greater than 0");
        redis.run("SINTERCARD 1 s LIMIT -1").fails("ERR LIMIT can't be negative");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"})
    void wrongTypeIsRejectedEvenAfterAMissingKey(String name) {
        redis.run("SET text x");
        redis.run("SET target x");
        redis.run(name + " target none text").failsWithWrongType();
        redis.run("GET target").is("x");
        redis.run(name + " target none").is(0);
        redis.run("EXISTS target").is(0);
    }

    @Test
    void storedResultIsIndependentEvenAtASourceKey() {
        redis.run("SADD s a b c");
        redis.run("SADD t b c d");
        redis.run("SINTERSTORE s s t").is(2);
        redis.run("SMEMBERS s").isAnyOrder("b", "c");
        redis.run("SREM s b");
        redis.run("SCARD t").is(3);
    }

    @Test
    void spopRemovesWhatItReturns() {
        redis.run("SADD s " + numbers(1, 300) + " x");
        Set<String> left = texts("SMEMBERS s");

        for (String line : List.of("SPOP s 10", "SPOP s 250", "SPOP s 0")) {
            Set<String> taken = texts(line);
            assertThat(left).containsAll(taken);
            left.removeAll(taken);
            assertThat(texts("SMEMBERS s")).isEqualTo(left);
        }
        assertThat(left).hasSize(41);
        String one = redis.run("SPOP s").text();
        assertThat(left.remove(one)).isTrue();
        assertThat(texts("SPOP s 1000")).isEqualTo(left);
        redis.run("EXISTS s").is(0);
        redis.run("SPOP s").isNil();
        redis.run("SPOP s 1 2").fails("ERR syntax error");
        redis.run("SPOP s x").fails("ERR value is out of range, must be positive");
    }

    @Test
    void largeSpopRepacksTheRemainingMembers() {
        redis.run("SADD s " + numbers(1, 300) + " x");
        redis.run("OBJECT ENCODING s").is("hashtable");
        redis.run("SPOP s 200");
        redis.run("OBJECT ENCODING s").is("hashtable");
        redis.run("SPOP s 90");
        redis.run("OBJECT ENCODING s").is("listpack");
        redis.run("SCARD s").is(11);
    }

    @Test
    void srandmemberRemovesNothing() {
        redis.run("SADD s a b c");
        assertThat(texts("SRANDMEMBER s 2")).hasSize(2);
        assertThat(redis.run("SRANDMEMBER s -20").items()).hasSize(20);
        assertThat(texts("SRANDMEMBER s 9")).containsExactlyInAnyOrder("a", "b", "c");
        redis.run("SRANDMEMBER none").isNil();
        redis.run("SRANDMEMBER none 2").isArray();
        redis.run("SRANDMEMBER s -9223372036854775808")
                .fails("ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807");
        redis.run("SCARD s").is(3);
    }

    @Test
    void sscanIteratesALargeSetInSteps() {
        redis.run("SADD s " + numbers(1, 2_000));
        Set<String> seen = new HashSet<>();
        String cursor = "0";
        do {
            List<Reply> step = redis.run("SSCAN s " + cursor + " COUNT 100").items();
            cursor = ((Reply.Bulk) step.getFirst()).bytes().toString();
            ((Reply.Array) step.getLast())
                    .items()
                    .forEach(item -> seen.add(((Reply.Bulk) item).bytes().toString()));
        } while (!cursor.equals("0"));
        assertThat(seen).hasSize(2_000);
        redis.run("SSCAN s 0 NOVALUES").fails("ERR NOVALUES option can only be used in HSCAN");
    }

    private Set<String> texts(String line) {
        return new HashSet<>(inOrder(line));
    }

    private List<String> inOrder(String line) {
        return redis.run(line).items().stream()
                .map(item -> ((Reply.Bulk) item).bytes().toString())
                .toList();
    }

    private static String numbers(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    }

    /** Follows the Redis 8.10 reference pages. */
    @ParameterizedTest
    @CsvSource({
        "SUNIONCARD 1 a, 4",
        "SUNIONCARD 2 a b, 6",
        "SUNIONCARD 3 a b c, 7",
        "SUNIONCARD 5 c b a a none, 7",
        "SUNIONCARD 3 a b c LIMIT 5, 5",
        "SUNIONCARD 3 a b c LIMIT 2 APPROX, 2",
        "SUNIONCARD 3 a b c approx LIMIT 0, 7",
        "SUNIONCARD 2 none none, 0",
        "SDIFFCARD 1 a, 4",
        "SDIFFCARD 2 a b, 2",
        "SDIFFCARD 3 a b c, 1",
        "SDIFFCARD 2 a b LIMIT 1, 1",
        "SDIFFCARD 2 a a, 0",
        "SDIFFCARD 2 none a, 0"
    })
    void cardinalityCommandsCountMembers(String line, long count) {
        redis.run("SADD a 1 2 3 4").is(4);
        redis.run("SADD b 3 4 5 6").is(4);
        redis.run("SADD c 1 5 x").is(3);
        redis.run(line).is(count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SUNIONCARD", "SDIFFCARD", "SINTERCARD"})
    void cardinalityCommandsValidateTheirArguments(String name) {
        redis.run("SET s x");
        redis.run(name + " 2 a s").failsWithWrongType();
        redis.run(name + " 0 a").fails("ERR numkeys should be greater than 0");
        redis.run(name + " x a").fails("ERR numkeys should be greater than 0");
        redis.run(name + " 2 a").fails("ERR Number of keys can't be greater than number of args");
        redis.run(name + " 1 a LIMIT -1").fails("ERR LIMIT can't be negative");
        redis.run(name + " 1 a LIMIT").fails("ERR syntax error");
        redis.run(name + " 1 a FOO").fails("ERR syntax error");
        if (!name.equals("SUNIONCARD")) {
            redis.run(name + " 1 a APPROX").fails("ERR syntax error");
        }
    }

    /** Redis checks the number of arguments before it looks at any of them. */
    @Test
    void manyArgumentsMakeAHashtableEvenIfNoneIsNew() {
        redis.run("SADD s a b");

        redis.run("SADD s" + " a b".repeat(70)).is(0);

        redis.run("OBJECT ENCODING s").is("hashtable");
    }
}
