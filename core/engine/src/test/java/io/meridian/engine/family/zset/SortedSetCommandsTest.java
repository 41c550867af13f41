// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SortedSetCommandsTest {
    private final RedisCli redis = new RedisCli();

    @BeforeEach
    void fill() {
        redis.run("ZADD z 1 a 2 b 2 c 3.5 d").is(4);
    }

    private String render(String line) {
        return redis.run(line).items().stream()
                .map(item -> switch (item) {
                    case Reply.Bulk bulk -> bulk.bytes().toString();
                    case Reply.Real real -> "=" + real.value();
                    default -> item.toString();
                })
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "0 -1, a b c d",
        "0 -1 REV, d c b a",
        "1 1 WITHSCORES, b =2.0",
        "-2 9223372036854775807, c d",
        "(1 2 BYSCORE, b c",
        "+inf (2 BYSCORE REV, d",
        "-inf +inf BYSCORE LIMIT 1 2, b c",
        "-inf +inf BYSCORE LIMIT -1 2, ''",
        "5 1, ''"
    })
    void zrangeReturnsTheMembersInRange(String range, String members) {
        assertThat(render("ZRANGE z " + range)).isEqualTo(members);
    }

    @Test
    void aLargeStoredSetKeepsNegativeZerosAndASmallOneDoesNot() {
        redis.run("ZADD large -0 m"
                + IntStream.range(0, 200).mapToObj(Integer::toString).collect(Collectors.joining(" -0 m")));
        redis.run("ZUNIONSTORE all 1 large");
        redis.run("ZRANGESTORE same large 0 -1");
        redis.run("ZRANGESTORE few large 0 9");
        assertThat(render("ZRANGE all 0 0 WITHSCORES")).isEqualTo("m0 =-0.0");
        assertThat(render("ZRANGE same 0 0 WITHSCORES")).isEqualTo("m0 =-0.0");
        assertThat(render("ZRANGE few 0 0 WITHSCORES")).isEqualTo("m0 =0.0");
    }

    @Test
    void manySmallSetsAreSubtractedFromALargeOne() {
        for (int i = 0; i < 1_000; i++) {
            redis.run("ZADD large " + i + " m" + i);
        }
        StringBuilder keys = new StringBuilder();
        for (int i = 0; i < 996; i++) {
            redis.run("SADD s" + i + " m" + i);
            keys.append(" s").append(i);
        }
        assertThat(render("ZDIFF 998 large none" + keys)).isEqualTo("m996 m997 m998 m999");
        redis.run("ZDIFFSTORE d 998 large none" + keys).is(4);
    }

    /** Redis' skiplist counts a negative offset from the end, but its listpack does not. */
    @Test
    void aNegativeOffsetOfALargeSetCountsFromTheEndOfTheRange() {
        for (int i = 0; i < 200; i++) {
            redis.run("ZADD large " + i + " m" + i);
        }
        assertThat(render("ZRANGEBYSCORE large 10 19 LIMIT -3 2")).isEqualTo("m17 m18");
        assertThat(render("ZREVRANGEBYSCORE large 19 10 LIMIT -1 9")).isEqualTo("m10");
        assertThat(render("ZRANGEBYSCORE large 10 19 LIMIT -11 2")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ZADD z NX XX 1 a, 'ERR XX and NX options at the same time are not compatible'",
        "ZADD z NX GT 1 a, 'ERR GT, LT, and/or NX options at the same time are not compatible'",
        "ZADD z INCR 1 a 2 b, 'ERR INCR option supports a single increment-element pair'",
        "ZADD z 1 a 2, 'ERR syntax error'",
        "ZADD z nan a, 'ERR value is not a valid float'",
        "ZADD z 9 new x y, 'ERR value is not a valid float'",
        "ZRANGE z 0 -1 LIMIT 0 1, 'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or"
                + " BYLEX'",
        "ZRANGE z - + BYLEX WITHSCORES, 'ERR syntax error, WITHSCORES not supported in combination with BYLEX'",
        "ZRANGEBYSCORE z x 1, 'ERR min or max is not a float'",
        "ZRANGEBYLEX z a b, 'ERR min or max not valid string range item'",
        "ZUNION 0 z, 'ERR at least 1 input key is needed for ''zunion'' command'",
        "ZUNIONSTORE t 1 z WEIGHTS x, 'ERR weight value is not a float'"
    })
    void errorsMatchRedisAndChangeNothing(String line, String error) {
        redis.run(line).fails(error);
        assertThat(render("ZRANGE z 0 -1 WITHSCORES")).isEqualTo("a =1.0 b =2.0 c =2.0 d =3.5");
        redis.run("EXISTS t").is(0);
    }

    @Test
    void zaddConditionsCompareWithTheOldScore() {
        redis.run("ZADD z XX CH 5 a 1 new").is(1);
        redis.run("ZADD z NX 9 a 9 new").is(1);
        redis.run("ZADD z GT CH 4 a 6 b").is(1);
        redis.run("ZADD z LT CH 4 a 7 b 1 other").is(2);
        assertThat(render("ZRANGE z 0 -1 WITHSCORES")).isEqualTo("other =1.0 c =2.0 d =3.5 a =4.0 b =6.0 new =9.0");
        redis.run("ZADD z XX INCR 1 none").isNil();
        redis.run("ZADD none XX 1 a").is(0);
        redis.run("EXISTS none").is(0);
    }

    @Test
    void addingOppositeInfinitiesIsRejected() {
        redis.run("ZADD z inf a");
        redis.run("ZINCRBY z -inf a").fails("ERR resulting score is not a number (NaN)");
        redis.run("ZADD y -inf a");
        assertThat(render("ZUNION 2 z y WITHSCORES")).startsWith("a =0.0");
    }

    @Test
    void popsRemoveTheLowestOrHighest() {
        assertThat(render("ZPOPMIN z")).isEqualTo("a =1.0");
        assertThat(render("ZPOPMAX z 2")).isEqualTo("d =3.5 c =2.0");
        redis.run("ZPOPMAX z 0").isArray();
        List<Reply> taken = redis.run("ZMPOP 2 none z MIN COUNT 5").items();
        assertThat(taken).hasSize(2).first().isEqualTo(Reply.Bulk.of("z"));
        redis.run("EXISTS z").is(0);
        assertThat(redis.run("ZMPOP 1 z MAX").reply()).isEqualTo(Reply.NIL_ARRAY);
    }

    @Test
    void ranksCountFromEitherEnd() {
        redis.run("ZRANK z c").is(2);
        redis.run("ZREVRANK z c").is(1);
        redis.run("ZRANK z none").isNil();
        assertThat(redis.run("ZRANK z none WITHSCORE").reply()).isEqualTo(Reply.NIL_ARRAY);
        redis.run("ZCOUNT z (1 +inf").is(3);
        redis.run("ZREMRANGEBYSCORE z 2 2").is(2);
        redis.run("ZREMRANGEBYRANK z 0 0").is(1);
        redis.run("ZCARD z").is(1);
    }

    @Test
    void setsCountAsSortedSetsOfScoreOne() {
        redis.run("SADD s a d x");
        assertThat(render("ZINTER 2 z s WITHSCORES")).isEqualTo("a =2.0 d =4.5");
        assertThat(render("ZUNION 2 s z WEIGHTS 10 1 AGGREGATE MAX WITHSCORES"))
                .isEqualTo("b =2.0 c =2.0 a =10.0 d =10.0 x =10.0");
        assertThat(render("ZDIFF 2 z s")).isEqualTo("b c");
        redis.run("ZINTERCARD 2 z s LIMIT 1").is(1);
        redis.run("ZDIFFSTORE z 2 z s").is(2);
        redis.run("SET text x");
        redis.run("ZUNION 2 none text NONSENSE").failsWithWrongType();
    }

    @Test
    void moreThanAListpackHoldsMakesASkiplist() {
        redis.run("ZADD l "
                        + IntStream.range(0, 128).mapToObj(i -> i + " m" + i).collect(Collectors.joining(" ")))
                .is(128);
        redis.run("OBJECT ENCODING l").is("listpack");
        redis.run("ZADD l 1 m1");
        redis.run("OBJECT ENCODING l").is("listpack");
        redis.run("ZADD l 1 one-more");
        redis.run("OBJECT ENCODING l").is("skiplist");
        redis.run("ZRANGESTORE t l 0 9").is(10);
        redis.run("OBJECT ENCODING t").is("listpack");
        redis.run("ZADD t" + " 1 m1".repeat(128)).is(0);
        redis.run("OBJECT ENCODING t").is("listpack");
        redis.run("ZADD t" + " 1 m1".repeat(129)).is(0);
        redis.run("OBJECT ENCODING t").is("skiplist");
    }

    /** Follows the Redis 8.8 reference page: scores are ignored, and weights are summed. */
    @Test
    void aggregateCountCountsTheSetsThatContainAMember() {
        redis.run("ZADD y 9 b 9 c 9 e").is(3);
        redis.run("SADD s c").is(1);
        assertThat(render("ZUNION 3 z y s AGGREGATE COUNT WITHSCORES")).isEqualTo("a =1.0 d =1.0 e =1.0 b =2.0 c =3.0");
        assertThat(render("ZINTER 2 z y WEIGHTS 2 0.5 AGGREGATE count WITHSCORES"))
                .isEqualTo("b =2.5 c =2.5");
        assertThat(render("ZUNION 2 z y AGGREGATE COUNT WEIGHTS inf -inf WITHSCORES"))
                .isEqualTo("e =-Infinity b =0.0 c =0.0 a =Infinity d =Infinity");
        redis.run("ZUNIONSTORE made 2 z y AGGREGATE COUNT").is(5);
        redis.run("ZINTERSTORE made 2 z y AGGREGATE COUNT").is(2);
        redis.run("ZSCORE made c").is(new Reply.Real(2));
    }
}
