// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected bytes and counts are the replies of Redis 8.0.2. */
final class HyperLogLogCommandsTest {
    private static final String HEADER = "48594c4c010000000000000000000080";
    private static final String DAMAGED = "INVALIDOBJ Corrupted HLL object detected";

    private final RedisCli redis = new RedisCli();

    private String hex(String key) {
        Reply.Bulk bulk = (Reply.Bulk) redis.run("GET " + key).reply();
        return HexFormat.of().formatHex(bulk.bytes().toArray());
    }

    private void addMany(String key, int elements) {
        for (int i = 0; i < elements; i += 1000) {
            List<Bytes> arguments = new ArrayList<>(List.of(Bytes.of("PFADD"), Bytes.of(key)));
            for (int j = i; j < Math.min(elements, i + 1000); j++) {
                arguments.add(Bytes.of("e" + j));
            }
            redis.runArgs(arguments);
        }
    }

    @Test
    void stringMatchesRedisByteForByte() {
        redis.run("PFADD h").is(1);
        assertThat(hex("h")).isEqualTo(HEADER + "7fff");
        redis.run("PFADD h a b c").is(1);
        assertThat(hex("h")).isEqualTo(HEADER + "60f38050b1844bfb80425a");
        redis.run("PFADD h c b a").is(0);
        redis.run("PFADD h");
        redis.run("PFCOUNT h").is(3);
    }

    @ParameterizedTest
    @CsvSource({"100, 100, 285", "1000, 1008, 1906", "3000, 2979, 12304", "100000, 100853, 12304"})
    void countsAndLengthsMatchRedis(int elements, int counted, int length) {
        addMany("n", elements);
        redis.run("PFCOUNT n").is(counted);
        redis.run("PFCOUNT n none").is(counted);
        redis.run("STRLEN n").is(length);
    }

    @Test
    void mergeCountsTheUnion() {
        addMany("n", 100);
        addMany("many", 3000);
        redis.run("PFADD h a b c d hello '' x");
        redis.run("PFCOUNT n many").is(2979);
        redis.run("PFMERGE m n h").is(Reply.OK);
        redis.run("PFCOUNT m").is(107);
        redis.run("PFMERGE m many none").is(Reply.OK);
        redis.run("STRLEN m").is(12304);
        redis.run("PFADD m e1 e2999").is(0);
    }

    @Test
    void expiryIsKept() {
        redis.run("PFADD h a");
        redis.run("EXPIRE h 100");
        redis.run("PFADD h b");
        redis.run("PFMERGE h none");
        redis.run("TTL h").is(100);
    }

    @Test
    void countCachedByRedisIsUsedUntilTheNextChange() {
        redis.run("SET h \"HYLL\\x01\\x00\\x00\\x00\\x07\\x01\\x00\\x00\\x00\\x00\\x00\\x00\\x7f\\xff\"");
        redis.run("PFCOUNT h").is(263);
        redis.run("PFCOUNT h none").is(0);
        redis.run("PFADD h a").is(1);
        redis.run("PFCOUNT h").is(1);
    }

    /** Too few registers, too many, a truncated run, and none at all. */
    @ParameterizedTest
    @ValueSource(strings = {"\\x3f", "\\x7f\\xff\\x00", "\\x7f\\xfe\\x85", "\\x7f\\xff\\x40", "\\x7f", ""})
    void corruptRegistersAreRejected(String registers) {
        redis.run("SET h \"HYLL\\x01\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x80" + registers + "\"");
        for (String line : List.of("PFADD h a", "PFCOUNT h", "PFCOUNT h h", "PFMERGE m h", "PFMERGE h")) {
            redis.run(line).fails(DAMAGED);
        }
        redis.run("EXISTS m").is(0);
    }

    @Test
    void longCorruptStringIsRejectedQuickly() {
        redis.run("SETRANGE h 60000000 x");
        redis.run("SETRANGE h 0 \"HYLL\\x01\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x80\"");
        redis.run("PFADD h a").fails(DAMAGED);
    }

    /** Register values that no element can produce. */
    @Test
    void countsOfImpossibleRegistersMatchRedis() {
        redis.run("SETRANGE d 12303 \"\\x00\"");
        redis.run("BITOP NOT d d");
        redis.run("PFCOUNT d").fails("WRONGTYPE Key is not a valid HyperLogLog string value.");
        redis.run("SETRANGE d 0 \"HYLL\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x80\"");
        redis.run("PFCOUNT d").is(Long.MIN_VALUE);
    }
}
