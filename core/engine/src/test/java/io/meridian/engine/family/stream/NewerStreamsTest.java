// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stream features added after Redis 8.0, which the differential tests cannot cover. Follows the reference pages of 8.2
 * to 8.10.
 */
final class NewerStreamsTest {
    private final TextRedis redis = new TextRedis();

    /** Five entries: one consumer has the first three pending, and another group only 1-0. */
    private void fiveEntries() {
        for (int i = 1; i <= 5; i++) {
            redis.run("XADD s " + i + "-0 f v" + i);
        }
        redis.run("XGROUP CREATE s g 0", "XGROUP CREATE s other 0");
        redis.run("XREADGROUP GROUP g c COUNT 3 STREAMS s >", "XREADGROUP GROUP other o COUNT 1 STREAMS s >");
    }

    @Test
    void xdelexKeepsReferencesByDefault() {
        fiveEntries();
        redis.assertReply("XDELEX s IDS 3 1-0 1-0 9-0", "[1 -1 -1]");
        redis.assertReply("XPENDING s g", "[3 1-0 3-0 [[c 3]]]");
        redis.assertReply("XDELEX s DELREF IDS 2 2-0 1-0", "[1 -1]");
        redis.assertReply("XPENDING s g", "[1 3-0 3-0 [[c 1]]]");
        redis.assertReply("XPENDING s other", "[0 nil nil nil]");
        redis.assertReply("XLEN s", "3");
    }

    @Test
    void xdelexRemovesWhatAllGroupsHaveAcknowledged() {
        fiveEntries();
        redis.assertReply("XDELEX s ACKED IDS 2 1-0 2-0", "[2 2]");
        redis.run("XACK s g 1-0 2-0", "XACK s other 1-0");
        redis.assertReply("XDELEX s ACKED IDS 3 1-0 2-0 1-0", "[1 2 -1]");
        redis.run("XREADGROUP GROUP other o NOACK STREAMS s >");
        redis.assertReply("XDELEX s IDS 2 2-0 3-0 ACKED", "[1 2]");
        redis.run("XGROUP DESTROY s g");
        redis.assertReply("XDELEX s ACKED IDS 1 3-0", "[1]");
    }

    @Test
    void xackdelAcknowledgesAndRemoves() {
        fiveEntries();
        redis.assertReply("XACKDEL s g IDS 3 1-0 1-0 4-0", "[1 -1 -1]");
        redis.assertReply("XPENDING s other", "[1 1-0 1-0 [[o 1]]]");
        redis.assertReply("XACKDEL s g ACKED IDS 1 2-0", "[2]");
        redis.assertReply("XPENDING s g", "[1 3-0 3-0 [[c 1]]]");
        redis.run("XREADGROUP GROUP other o STREAMS s >");
        redis.assertReply("XACKDEL s g DELREF IDS 1 3-0", "[1]");
        redis.assertReply("XPENDING s other", "[4 1-0 5-0 [[o 4]]]");
        redis.assertReply("XRANGE s - +", "[[2-0 [f v2]] [4-0 [f v4]] [5-0 [f v5]]]");
        redis.assertReply("XACKDEL s other IDS 1 1-0", "[1]");
    }

    /** The IDs are parsed last, and not at all if the key is missing. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "XDELEX none IDS 2 x y | [-1 -1]",
                "XDELEX none IDS 2 x | ERR The `numids` parameter must match the number of arguments",
                "XDELEX none IDS 0 x | ERR Number of IDs must be a positive integer",
                "XDELEX none KEEPREF DELREF 1 | ERR syntax error",
                "XDELEX none KEEPREF IDS 1 | ERR The `numids` parameter must match the number of arguments",
                "XDELEX text KEEPREF nonsense 1 | WRONGTYPE Operation against a key holding the wrong kind of value",
                "XDELEX s IDS 2 1-0 x | ERR Invalid stream ID specified as stream command argument",
                "XACKDEL s none IDS 2 x y | [-1 -1]",
                "XACKDEL s g KEEPREF IDS 1 x | ERR Invalid stream ID specified as stream command argument",
                "XNACK none g FAIL IDS 1 1-0 | NOGROUP No such key 'none' or consumer group 'g'",
                "XNACK s g AGAIN IDS 1 1-0 | ERR mode must be SILENT, FAIL, or FATAL",
                "XNACK s g FAIL IDS 2 1-0 | ERR number of IDs doesn't match numids",
                "XNACK s g FAIL IDS x 1-0 | ERR numids must be a positive integer",
                "XNACK s g FAIL RETRYCOUNT -1 FORCE | ERR Invalid RETRYCOUNT value, must be >= 0",
                "XNACK s g FAIL RETRYCOUNT 1 FORCE | ERR syntax error, expected IDS keyword",
                "XNACK s g FAIL IDS 1 1-0 FORCED | ERR Unrecognized XNACK option 'FORCED'",
                "XADD s IDMP p i 9-0 f v | ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs",
                "XADD s IDMP '' i * f v | ERR syntax error, IDMP requires a non-empty producer ID",
                "XADD s IDMP p '' * f v | ERR syntax error, IDMP requires a non-empty idempotent ID",
                "XADD s IDMPAUTO '' * f v | ERR syntax error, IDMPAUTO requires a non-empty producer ID",
                "XADD s IDMPAUTO p IDMP p i * f v | ERR syntax error, IDMP/IDMPAUTO specified multiple times",
                "XADD s KEEPREF ACKED * f v | ERR Invalid stream ID specified as stream command argument",
                "XTRIM s MAXLEN 1 KEEPREF ACKED | ERR syntax error",
                "XCFGSET none IDMP-MAXSIZE x | ERR no such key",
                "XCFGSET s | ERR At least one parameter must be specified",
                "XCFGSET s IDMP-DURATION 0 | ERR IDMP-DURATION must be between 1 and 86400 seconds",
                "XCFGSET s IDMP-MAXSIZE 10001 | ERR IDMP-MAXSIZE must be between 1 and 10000 entries",
                "XCFGSET s IDMP-MAXSIZE 1 IDMP-MAXSIZE 1 | ERR IDMP-MAXSIZE specified multiple times",
                "XCFGSET s IDMP 1 | ERR syntax error",
                "XIDMPRECORD s p i 9-0 | ERR No such message in stream",
                "XREAD CLAIM 0 STREAMS s 0 | ERR The CLAIM option is only supported by XREADGROUP. You called XREAD"
                        + " instead.",
                "XREAD MAXCOUNT 0 STREAMS s 0 | ERR MAXCOUNT must be a positive integer",
                "XREAD MAXSIZE -1 STREAMS s 0 | ERR MAXSIZE must be a positive integer",
                "XREAD MAXCOUNT 2 COUNT 3 STREAMS s 0 | ERR MAXCOUNT must be greater than or equal to COUNT",
                "XREADGROUP GROUP g c CLAIM -1 STREAMS s > | ERR min-idle-time must be a positive integer",
                "XREADGROUP GROUP g c CLAIM x STREAMS s > | ERR min-idle-time is not an integer or out of range"
            })
    void errorsAreReportedAndChangeNothing(String line, String error) {
        redis.run("XADD s 1-0 f v", "XGROUP CREATE s g 0", "SET text v");
        redis.assertReply(line, error);
        redis.assertReply("XLEN s", "1");
    }

    @Test
    void trimWithDelrefRemovesPendingReferences() {
        fiveEntries();
        redis.assertReply("XTRIM s MAXLEN 3 DELREF", "2");
        redis.assertReply("XPENDING s g", "[1 3-0 3-0 [[c 1]]]");
        redis.assertReply("XPENDING s other", "[0 nil nil nil]");
        redis.assertReply("XTRIM s MINID 4 KEEPREF", "1");
        redis.assertReply("XPENDING s g", "[1 3-0 3-0 [[c 1]]]");
    }

    /** Also with "~", which otherwise trims only whole blocks. */
    @Test
    void trimWithAckedKeepsEntriesThatGroupsNeed() {
        fiveEntries();
        redis.assertReply("XTRIM s MAXLEN ~ 0 ACKED", "0");
        redis.run("XACK s g 2-0", "XREADGROUP GROUP other o COUNT 2 STREAMS s >", "XACK s other 2-0 3-0");
        redis.assertReply("XTRIM s MAXLEN ~ 0 ACKED", "1");
        redis.assertReply("XRANGE s - +", "[[1-0 [f v1]] [3-0 [f v3]] [4-0 [f v4]] [5-0 [f v5]]]");
        redis.run("XACK s g 1-0 3-0", "XACK s other 1-0");
        redis.assertReply("XTRIM s MAXLEN 3 ACKED", "1");
        redis.assertReply("XADD s ACKED MAXLEN 2 6-0 f v6", "6-0");
        redis.assertReply("XRANGE s - +", "[[4-0 [f v4]] [5-0 [f v5]] [6-0 [f v6]]]");
        redis.run("XGROUP DESTROY s g", "XGROUP DESTROY s other");
        redis.assertReply("XTRIM s MAXLEN ~ 1 ACKED", "2");
    }

    @Test
    void anEntryThatIsSentTwiceIsAddedOnce() {
        redis.assertReply("XADD s NOMKSTREAM IDMP p 1 * f a", "nil");
        redis.assertReply("XADD s IDMP p 1 * f a", "1000-0");
        redis.assertReply("XADD s MAXLEN 9 IDMP p 1 * f other", "1000-0");
        redis.assertReply("XADD s IDMP q 1 * f a", "1000-1");
        redis.run("XDEL s 1000-0");
        redis.assertReply("XADD s IDMP p 1 * f a", "1000-0");
        redis.assertReply("XRANGE s - +", "[[1000-1 [f a]]]");
        assertThat(redis.text("XINFO STREAM s"))
                .contains("idmp-duration 100 idmp-maxsize 100 pids-tracked 2 iids-tracked 2 iids-added 2"
                        + " iids-duplicates 2");
    }

    @Test
    void idmpautoDeduplicatesByContent() {
        redis.assertReply("XADD s IDMPAUTO p * a 1 b 2", "1000-0");
        redis.assertReply("XADD s IDMPAUTO p * b 2 a 1", "1000-0");
        redis.assertReply("XADD s IDMPAUTO p * a 2 b 1", "1000-1");
        redis.assertReply("XADD s IDMPAUTO p * a 1 b 2 b 2", "1000-2");
        redis.assertReply("XADD s IDMPAUTO q * a 1 b 2", "1000-3");
    }

    @Test
    void deduplicationIsLimitedByTimeAndCount() {
        redis.run("XADD s 1-0 f v", "XCFGSET s IDMP-DURATION 10 IDMP-MAXSIZE 2");
        redis.assertReply("XADD s IDMP p 1 * f a", "1000-0");
        redis.assertReply("XADD s IDMP p 2 * f a", "1000-1");
        redis.assertReply("XADD s IDMP p 3 * f a", "1000-2");
        redis.assertReply("XADD s IDMP p 1 * f a", "1000-3");
        redis.assertReply("XADD s IDMP p 3 * f a", "1000-2");
        redis.run("XCFGSET s IDMP-DURATION 10");
        redis.cli.nowIs(10_999);
        redis.assertReply("XADD s IDMP p 3 * f a", "1000-2");
        redis.assertReply("XADD s IDMP q 1 * f a", "10999-0");
        redis.cli.nowIs(11_000);
        assertThat(redis.text("XINFO STREAM s")).contains("pids-tracked 1 iids-tracked 1 iids-added 5");
        redis.assertReply("XADD s IDMP p 3 * f a", "11000-0");
        redis.run("XCFGSET s IDMP-DURATION 11");
        redis.assertReply("XADD s IDMP p 3 * f a", "11000-1");
    }

    @Test
    void xidmprecordRecordsAProducerAfterwards() {
        redis.cli.nowIs(1_000_000);
        redis.run("XADD s * f a", "XADD s * f b", "XIDMPRECORD s p 1 1000000-0", "XIDMPRECORD s p 1 1000000-0");
        redis.assertReply(
                "XIDMPRECORD s p 1 1000000-1", "ERR IID already exists for this producer with a different stream ID");
        redis.assertReply("XADD s IDMP p 1 * f a", "1000000-0");
    }

    @Test
    void releasedEntryHasNoOwner() {
        fiveEntries();
        redis.assertReply("XNACK s g FAIL IDS 3 2-0 3-0 4-0", "2");
        redis.assertReply("XPENDING s g", "[3 1-0 3-0 [[c 1]]]");
        redis.assertReply("XPENDING s g IDLE 99999 - + 10", "[[2-0  -1 1] [3-0  -1 1]]");
        redis.assertReply("XPENDING s g - + 10 c", "[[1-0 c 0 1]]");
        redis.assertReply("XNACK s g SILENT IDS 1 2-0", "1");
        redis.assertReply("XNACK s g FATAL IDS 1 3-0", "1");
        redis.assertReply("XNACK s g FATAL IDS 2 4-0 9-0 FORCE", "1");
        redis.assertReply("XNACK s g FAIL IDS 1 5-0 RETRYCOUNT 7 FORCE", "1");
        redis.assertReply(
                "XPENDING s g - + 10",
                "[[1-0 c 0 1] [2-0  -1 0] [3-0  -1 9223372036854775807] [4-0  -1 9223372036854775807] [5-0  -1 7]]");
        assertThat(redis.text("XINFO STREAM s FULL"))
                .contains("pel-count 5 nacked-count 4 pending [[1-0 c 1000 1] [2-0  0 0]");
        redis.assertReply("XACK s g 4-0", "1");
        redis.assertReply("XCLAIM s g d 99999 1-0 3-0", "[[3-0 [f v3]]]");
        redis.assertReply("XAUTOCLAIM s g d 99999 0 JUSTID", "[0-0 [2-0 5-0] []]");
        redis.assertReply("XPENDING s g - + 10", "[[1-0 c 0 1] [2-0 d 0 0] [3-0 d 0 9223372036854775807] [5-0 d 0 7]]");
    }

    @Test
    void consumerClaimsIdleEntries() {
        fiveEntries();
        redis.cli.nowIs(2_000);
        redis.run("XCLAIM s g c 0 1-0");
        redis.run("XNACK s g FAIL IDS 1 3-0");
        redis.assertReply("XREADGROUP GROUP g d CLAIM 1001 COUNT 1 STREAMS s >", "[s [[3-0 [f v3] 2000 1]]]");
        redis.assertReply(
                "XREADGROUP GROUP g d CLAIM 1000 STREAMS s >",
                "[s [[2-0 [f v2] 1000 1] [4-0 [f v4] 0 0] [5-0 [f v5] 0 0]]]");
        redis.assertReply("XREADGROUP GROUP g d CLAIM 1000 STREAMS s >", "nil");
        redis.cli.nowIs(3_000);
        redis.run("XDEL s 1-0 2-0");
        redis.assertReply(
                "XREADGROUP GROUP g e CLAIM 500 COUNT 2 STREAMS s >", "[s [[3-0 [f v3] 1000 2] [4-0 [f v4] 1000 1]]]");
        redis.assertReply("XREADGROUP GROUP g e CLAIM 500 STREAMS s 3", "[s [[4-0 [f v4]]]]");
        redis.assertReply("XPENDING s g", "[5 1-0 5-0 [[c 1] [d 2] [e 2]]]");
    }

    /** A command skips a limited number of deleted entries and removes them, so that the next one gets further. */
    @Test
    @Tag("long")
    void manyDeletedEntriesDoNotBlockClaims() {
        int most = 1 << 16;
        for (int i = 1; i <= most + 10; i++) {
            redis.run("XADD s " + i + " f v");
        }
        redis.run("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XTRIM s MAXLEN 1");
        redis.assertReply("XREADGROUP GROUP g d COUNT 1 CLAIM 0 STREAMS s s > >", "nil");
        redis.assertReply("XPENDING s g", "[10 65537-0 65546-0 [[c 10]]]");
        redis.assertReply("XREADGROUP GROUP g d COUNT 1 CLAIM 0 STREAMS s >", "[s [[65546-0 [f v] 0 1]]]");
        redis.assertReply("XPENDING s g", "[10 65537-0 65546-0 [[c 9] [d 1]]]");
    }

    /** As in Redis, a consumer that re-reads its pending entries of one stream claims nothing from later streams. */
    @Test
    void rereadingPendingEntriesClaimsNothing() {
        redis.run("XADD a 1-0 f v", "XADD b 1-0 f v", "XGROUP CREATE a g 0", "XGROUP CREATE b g 0");
        redis.run("XREADGROUP GROUP g c STREAMS a b > >");
        redis.assertReply("XREADGROUP GROUP g d CLAIM 0 STREAMS a b 0 >", "[a []]");
        redis.assertReply("XREADGROUP GROUP g d CLAIM 0 STREAMS b a > 0", "[b [[1-0 [f v] 0 1]] a []]");
    }

    @Test
    void replyForSeveralStreamsIsLimited() {
        redis.run("XADD a 1-0 f v", "XADD a 2-0 f v", "XADD b 1-0 f v", "XADD b 2-0 f v", "XADD c 1-0 f v");
        redis.assertReply("XREAD MAXCOUNT 3 STREAMS a b c 0 0 0", "[a [[1-0 [f v]] [2-0 [f v]]] b [[1-0 [f v]]]]");
        redis.assertReply("XREAD COUNT 1 MAXCOUNT 2 STREAMS a b c 0 0 0", "[a [[1-0 [f v]]] b [[1-0 [f v]]]]");
        redis.assertReply("XREAD MAXSIZE 1 STREAMS a b 0 0", "[a [[1-0 [f v]]]]");
        // *2 $1 a, and for each entry *2 $3 1-0 *2 $1 f $1 v.
        redis.assertReply("XREAD MAXSIZE 42 STREAMS a b 0 0", "[a [[1-0 [f v]]]]");
        redis.assertReply("XREAD MAXSIZE 43 STREAMS a b 0 0", "[a [[1-0 [f v]] [2-0 [f v]]]]");
        redis.run("XGROUP CREATE a g 0", "XGROUP CREATE b g 0");
        redis.assertReply("XREADGROUP GROUP g c MAXCOUNT 1 STREAMS a b > >", "[a [[1-0 [f v]]]]");
        redis.assertReply("XINFO CONSUMERS b g", "[]");
    }
}
