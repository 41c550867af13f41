// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.Answer;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A stream whose counters have overflowed, as a backup may hold it. */
final class StreamCountersTest {
    private static Answer restoreInto(RedisCli target) {
        RedisCli source = RedisCli.atLevel(FeatureLevels.LEVEL_4);
        source.run("XADD x 1-1 f v").is("1-1");
        source.run("XSETID x 1-1 ENTRIESADDED " + Long.MAX_VALUE).is(Reply.OK);
        source.run("XGROUP CREATE x g 1-1 ENTRIESREAD " + Long.MAX_VALUE).is(Reply.OK);
        source.run("XADD x 2-1 f v").is("2-1");
        assertThat(source.run("XREADGROUP GROUP g c STREAMS x >").items()).isNotEmpty();
        Bytes payload = ((Reply.Bulk) source.run("DUMP x").reply()).bytes();
        return target.runArgs(List.of(Bytes.of("RESTORE"), Bytes.of("x"), Bytes.of("0"), payload));
    }

    @Test
    void overflowedCountersAreRestoredAsTheMaximum() {
        RedisCli redis = new RedisCli();

        restoreInto(redis).is(Reply.OK);

        redis.run("XLEN x").is(2);
        Reply maximum = Reply.Int.of(Long.MAX_VALUE);
        assertThat(redis.run("XINFO STREAM x").items()).containsSequence(Reply.Bulk.of("entries-added"), maximum);
        assertThat(((Reply.Aggregate) redis.run("XINFO GROUPS x").items().getFirst()).items())
                .containsSequence(Reply.Bulk.of("entries-read"), maximum);
    }

    @Test
    void level4StillRefusesThem() {
        restoreInto(RedisCli.atLevel(FeatureLevels.LEVEL_4)).fails("ERR Bad data format");
    }
}
