// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The differential tests cover the rest. */
final class BitmapCommandsTest {
    private final RedisCli redis = new RedisCli();

    @Test
    void bitsAreSetFoundAndCounted() {
        redis.run("SETBIT b 10 1").is(0);
        redis.run("SETBIT b 10 1").is(1);
        redis.run("GETBIT b 10").is(1);
        redis.run("GETBIT b 4000000000").is(0);
        redis.run("BITPOS b 1").is(10);
        redis.run("BITCOUNT b").is(1);
        redis.run("STRLEN b").is(2);
    }

    @Test
    void stringCannotGrowBeyondTheMaximumLength() {
        redis.run("SETBIT b 4000000000 1").fails("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        redis.run("BITFIELD b SET u8 4000000000 1")
                .fails("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        redis.run("EXISTS b").is(0);
    }

    @Test
    void bitfieldOverflowFollowsTheChosenMode() {
        redis.run("BITFIELD b SET u8 0 250 OVERFLOW SAT INCRBY u8 0 10 OVERFLOW FAIL INCRBY u8 0 1")
                .is(new Reply.Array(List.of(Reply.ZERO, new Reply.Int(255), Reply.NIL)));
    }

    /** Follows the Redis 8.2 reference page. */
    @ParameterizedTest
    @CsvSource({
        "DIFF, a b c, 10000000 00000000",
        "DIFF1, a b c, 00001100 11111111",
        "ANDOR, a b c, 01110000 00000000",
        "ONE, a b c, 10001000 11111111",
        "ONE, a, 11110000",
        "ONE, a a, 00000000",
        "DIFF, a none, 11110000",
        "DIFF1, none a, 11110000",
        "ANDOR, c a, 00110000 00000000"
    })
    void bitopCombinesItsSources(String operation, String sources, String bits) {
        redis.run("SET a \"\\xf0\"");
        redis.run("SET b \"\\x54\"");
        redis.run("SET c \"\\x3c\\xff\"");
        String[] expected = bits.split(" ", -1);
        redis.run("BITOP " + operation + " made " + sources).is(expected.length);
        for (int i = 0; i < expected.length; i++) {
            redis.run("BITFIELD_RO made GET u8 #" + i).isArray(Integer.parseInt(expected[i], 2));
        }
    }

    @Test
    void someOperationsNeedTwoSources() {
        for (String operation : List.of("DIFF", "DIFF1", "ANDOR")) {
            redis.run("BITOP " + operation.toLowerCase(Locale.ROOT) + " made a")
                    .fails("ERR BITOP " + operation + " must be called with at least two source keys.");
        }
        redis.run("BITOP TWO made a b").fails("ERR syntax error");
    }

    /** If each short source cost as much as the long one, this would take minutes. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NOT")
    @Tag("long")
    void shortSourcesAreCheapNextToALongOne(BitOperation operation) {
        redis.run("SETBIT long 400000000 1");
        redis.run("SET short x");
        redis.run("BITOP " + operation + " made long" + " short none".repeat(20_000))
                .is(50_000_001);
    }

    @Test
    @Tag("long")
    void totalSizeOfBitopSourcesIsLimited() {
        redis.run("SETRANGE long 67108863 x").is(64 << 20);
        redis.run("BITOP ONE made" + " long".repeat(32)).is(64 << 20);
        redis.run("SET short x");
        redis.run("BITOP ONE made short" + " long".repeat(32))
                .fails("ERR the sources of BITOP take more than 2 GiB together");
    }

    /** A long string is modified in place; copying 50 MB for each command would take minutes. */
    @Test
    @Tag("long")
    void settingABitInALongStringIsCheap() {
        redis.run("SETBIT b 400000000 1");
        for (int i = 0; i < 100_000; i++) {
            redis.run("SETBIT b " + i * 4_000L + " 1").is(0);
        }
        redis.run("BITCOUNT b").is(100_001);
        for (int i = 0; i < 20_000; i++) {
            redis.run("BITFIELD b OVERFLOW SAT INCRBY u8 #" + i * 2_000L + " 300");
        }
        redis.run("GETRANGE b 39998000 39998000").is(Bytes.of(new byte[] {-1}));
    }

    @Test
    void earlierRepliesAreUnaffectedByLaterWrites() {
        redis.run("SETBIT b 80000 1");
        Bytes had = ((Reply.Bulk) redis.run("GET b").reply()).bytes();
        redis.run("APPEND b more");
        redis.run("SETBIT b 1 1").is(0);
        redis.run("BITFIELD b SET u8 0 255");
        assertThat(had).isEqualTo(Bytes.of(had(80_000)));
    }

    private static byte[] had(int bit) {
        byte[] expected = new byte[bit / 8 + 1];
        expected[bit / 8] = (byte) (0x80 >> (bit % 8));
        return expected;
    }
}
