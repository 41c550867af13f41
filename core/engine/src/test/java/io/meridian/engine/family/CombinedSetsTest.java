// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.RedisCli;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The cost of replies that combine several sets or sorted sets: a read-only client must not be able to fill the heap.
 */
class CombinedSetsTest {
    private static final int LONG_BYTES = 1 << 20;
    private static final int LONG_MEMBERS = 16;

    private final RedisCli redis = new RedisCli();

    /** With five one-member sets, it is cheaper to look up their members in the first set than the other way round. */
    @ParameterizedTest
    @CsvSource({
        "SUNION s none one, 17",
        "SINTER s s, 16",
        "SDIFF s one, 16",
        "SDIFF s one one one one one, 16",
        "ZUNION 2 z one, 17",
        "ZUNION 2 z s WITHSCORES, 32",
        "ZINTER 2 z s, 16",
        "ZDIFF 2 z one, 16"
    })
    @Tag("long")
    void membersAreNotCopiedForAReply(String line, int items) {
        redis.run("SADD one x");
        for (int i = 0; i < LONG_MEMBERS; i++) {
            Bytes member = Bytes.of(i + "m".repeat(LONG_BYTES));
            redis.runArgs(List.of(Bytes.of("SADD"), Bytes.of("s"), member)).is(1);
            redis.runArgs(List.of(Bytes.of("ZADD"), Bytes.of("z"), Bytes.of("1"), member))
                    .is(1);
        }
        List<Reply> replies = new ArrayList<>();

        long bytes = Allocated.during(() -> replies.addAll(redis.run(line).items()));

        assertThat(replies).hasSize(items);
        assertThat(bytes).isLessThan(LONG_BYTES);
    }

    @Test
    @Tag("long")
    void replyWithTooManyItemsIsRejected() {
        int half = Reply.ITEMS_MAX / 2;
        fill("a", 0, half);
        fill("b", half, 2 * half);
        for (String line : List.of("SUNION a b", "ZUNION 2 a b", "ZDIFF 1 a WITHSCORES")) {
            assertThat(redis.run(line).items().size()).as(line).isEqualTo(Reply.ITEMS_MAX);
        }
        fill("a", -1, 0);

        for (String line : List.of("SUNION a b", "ZUNION 2 a b", "ZINTER 2 a a WITHSCORES", "ZDIFF 1 a WITHSCORES")) {
            redis.run(line).fails("ERR the reply would have more than 1048576 items: ask for less at a time");
        }
        assertThat(redis.run("SDIFF a b").items().size()).isEqualTo(half + 1);
    }

    /** A 20,000-byte command would otherwise take minutes. */
    @ParameterizedTest
    @CsvSource({
        "SUNIONSTORE t @, 200000",
        "SINTERSTORE t @, 100000",
        "SINTERCARD 10000 @, 100000",
        "SDIFFSTORE t c @, 1",
        "SDIFFCARD 10001 c @, 1",
        "ZINTERCARD 10000 @, 100000",
        "ZDIFFSTORE t 10001 c @, 1"
    })
    @Tag("long")
    void repeatedSetIsScannedOnce(String line, int members) {
        fill("a", 0, 100_000);
        fill("b", line.contains("UNION") ? 100_000 : 0, line.contains("UNION") ? 200_000 : 100_000);
        fill("c", 0, 100_001);
        String named = line.replace("@", "a b ".repeat(5_000).strip());

        assertTimeout(Duration.ofSeconds(5), () -> redis.run(named).is(members));
    }

    @Test
    void longMembersCostExtraInARepeatedSet() {
        redis.run("ZADD a 1 " + "m".repeat(1 << 20)).is(1);
        String rejected = "ERR sets that are named again have more than 2097152 members: give them a weight instead";

        redis.run("ZUNIONSTORE t 200" + " a".repeat(200)).fails(rejected);
        redis.run("ZINTERSTORE t 200" + " a".repeat(200)).fails(rejected);
        redis.run("ZUNIONSTORE t 2 a a").is(1);
    }

    /** Every repetition contributes to the scores. */
    @Test
    @Tag("long")
    void largeRepeatedSetIsRejectedWhenScoresAreAggregated() {
        fill("a", 0, 100_000);
        redis.run("SADD b 1").is(1);
        String rejected = "ERR sets that are named again have more than 2097152 members: give them a weight instead";
        redis.run("ZUNIONSTORE t 22" + " a".repeat(22)).fails(rejected);
        redis.run("ZINTERSTORE t 22" + " a".repeat(22)).fails(rejected);
        redis.run("ZUNIONSTORE t 15" + " a".repeat(15)).is(100_000);
        redis.run("ZCOUNT t 15 15").is(100_000);
        redis.run("ZINTERSTORE t 31 b" + " a".repeat(30)).is(1);
        redis.run("ZCOUNT t 31 31").is(1);
    }

    private void fill(String set, int from, int to) {
        List<Bytes> arguments = new ArrayList<>(List.of(Bytes.of("SADD"), Bytes.of(set)));
        for (int i = from; i < to; i++) {
            arguments.add(Bytes.of(Integer.toString(i)));
        }
        redis.runArgs(arguments).is(to - from);
    }
}
