// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Time-dependent and Meridian-specific behaviour. The differential tests cover the rest. */
final class StreamCommandsTest {
    private final TextRedis text = new TextRedis();
    private final RedisCli redis = text.cli;

    private void assertReply(String line, String expected) {
        text.assertReply(line, expected);
    }

    @Test
    void idsFollowTheClockAndNeverGoBackwards() {
        assertReply("XADD s * f a", "1000-0");
        assertReply("XADD s * f b", "1000-1");
        redis.nowIs(2_000);
        assertReply("XADD s * f c", "2000-0");
        assertReply("XADD s 3000-* f d", "3000-0");
        assertReply("XADD s * f e", "3000-1");
        redis.run("XADD s 2999-9 f z")
                .fails("ERR The ID specified in XADD is equal or smaller than the target stream top item");
        assertReply("XRANGE s 1000 2000", "[[1000-0 [f a]] [1000-1 [f b]] [2000-0 [f c]]]");
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "2, 1"})
    void entriesReadIsClampedToTheEntriesAddedFromLevelTwo(int level, long expected) {
        RedisCli cli = RedisCli.atLevel(level);
        cli.run("XADD s 1-0 f v");

        cli.run("XGROUP CREATE s created 0 ENTRIESREAD 1000").is(Reply.OK);
        cli.run("XGROUP CREATE s set 0").is(Reply.OK);
        cli.run("XGROUP SETID s set 0 ENTRIESREAD 1000").is(Reply.OK);

        assertThat(cli.run("XINFO GROUPS s").items())
                .hasSize(2)
                .allSatisfy(group ->
                        assertThat(((Reply.Pairs) group).keysAndValues().get(9)).isEqualTo(Reply.Int.of(expected)));
    }

    @Test
    void unacknowledgedEntriesCanBeClaimed() {
        redis.run("XADD s 1-0 f a");
        redis.run("XADD s 2-0 f b");
        redis.run("XGROUP CREATE s g 0").is(Reply.OK);
        assertReply("XREADGROUP GROUP g one COUNT 1 STREAMS s >", "[s [[1-0 [f a]]]]");
        assertReply("XREADGROUP GROUP g two STREAMS s >", "[s [[2-0 [f b]]]]");
        assertReply("XREADGROUP GROUP g two STREAMS s >", "nil");
        redis.nowIs(61_000);
        assertReply("XPENDING s g - + 10", "[[1-0 one 60000 1] [2-0 two 60000 1]]");
        assertReply("XACK s g 2-0", "1");
        assertReply("XAUTOCLAIM s g two 60001 0", "[0-0 [] []]");
        assertReply("XAUTOCLAIM s g two 60000 0", "[0-0 [[1-0 [f a]]] []]");
        assertReply("XPENDING s g", "[1 1-0 1-0 [[two 1]]]");
        assertReply("XPENDING s g - + 10", "[[1-0 two 0 2]]");
        redis.run("XDEL s 1-0");
        assertReply("XREADGROUP GROUP g two STREAMS s 0", "[s [[1-0 nil]]]");
        assertReply("XAUTOCLAIM s g one 0 0", "[0-0 [] [1-0]]");
    }

    @ParameterizedTest
    @CsvSource({
        "XREAD BLOCK -1 STREAMS s $, 'ERR timeout is negative'",
        "XREADGROUP GROUP none c STREAMS s >, 'NOGROUP No such key ''s'' or consumer group ''none'' in XREADGROUP with"
                + " GROUP option'",
        "XADD s 5-3-* f v, 'ERR Invalid stream ID specified as stream command argument'",
        "XADD s 0-0 f v, 'ERR The ID specified in XADD must be greater than 0-0'"
    })
    void errorsAreReportedAndChangeNothing(String line, String error) {
        redis.run(line).fails(error);
        redis.run("EXISTS s").is(0);
    }

    /** A consumer gets the rest with its next read; a range of this size would be rejected. */
    @Test
    void longBacklogIsReturnedInParts() {
        String value = "x".repeat(1 << 20);
        for (int i = 1; i <= 6; i++) {
            redis.run("XADD s " + i + "-0 f " + value);
        }
        redis.run("XGROUP CREATE s g 0");
        assertThat(redis.run("XREADGROUP GROUP g c STREAMS s >")
                        .reply()
                        .toString()
                        .length())
                .isPositive();
        assertReply("XPENDING s g", "[4 1-0 4-0 [[c 4]]]");
        redis.run("XREADGROUP GROUP g c STREAMS s >");
        assertReply("XPENDING s g", "[6 1-0 6-0 [[c 6]]]");

        assertThat(redis.run("XCLAIM s g d 0 1-0 2-0 3-0 4-0 5-0 6-0").items())
                .as("all that were named, because no client asks for them again")
                .hasSize(6);
        assertReply("XPENDING s g", "[6 1-0 6-0 [[d 6]]]");
        redis.run("XCLAIM s g e 0" + " 1-0".repeat(64))
                .fails("ERR the reply would take more than 64 MiB: ask for less at a time");
        assertReply(
                "XINFO CONSUMERS s g", "[[name c pending 0 idle 0 inactive 0] [name d pending 6 idle 0 inactive 0]]");
        assertReply(
                "XCLAIM s g e 0" + " 1-0".repeat(64) + " JUSTID",
                "[" + "1-0 ".repeat(64).strip() + "]");
    }
}
