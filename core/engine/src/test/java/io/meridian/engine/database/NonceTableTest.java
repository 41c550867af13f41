// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.NonceTable.Verdict;
import io.meridian.engine.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NonceTableTest {
    private static final long NOW = 1_800_000_000;
    private static final long YEAR = 365 * 86_400;

    private final MemoryAccount memory = new MemoryAccount();
    private final NonceTable table = new NonceTable(memory);

    private Bytes encoded() {
        ByteWriter out = new ByteWriter(64);
        table.frozen().accept(out);
        return out.toBytes();
    }

    @Test
    void aSignatureIsAcceptedOnceAndItsSecondIsClosedWhenItIsDropped() {
        assertThat(table.claim(NOW, 1, NOW)).isEqualTo(Verdict.ACCEPTED);
        assertThat(table.claim(NOW, 1, NOW + 60)).isEqualTo(Verdict.REPLAYED);
        assertThat(table.claim(NOW, 2, NOW + 60)).isEqualTo(Verdict.ACCEPTED);

        table.expire(NOW + 61);

        assertThat(memory.bytes()).isZero();
        assertThat(table.claim(NOW, 1, NOW))
                .as("at a node whose clock is behind")
                .isEqualTo(Verdict.EXPIRED);
        assertThat(table.claim(NOW + 1, 1, NOW)).isEqualTo(Verdict.ACCEPTED);
    }

    @Test
    void aClockThatWasFarAheadDoesNotCloseThePresent() {
        for (long second = 0; second < 1_000; second += 7) {
            assertThat(table.claim(NOW + YEAR + second, 1, NOW + YEAR + second)).isEqualTo(Verdict.ACCEPTED);
        }
        for (long second = 0; second < 1_000; second += 7) {
            assertThat(table.claim(NOW + second, 1, NOW + second)).isEqualTo(Verdict.ACCEPTED);
        }
        assertThat(table.size()).isEqualTo(9);
    }

    @Test
    void thePresentStaysOpenEvenIfItIsTheSmallestGap() {
        for (long years = 20; years > 0; years--) {
            table.claim(NOW - years * YEAR, 1, NOW - years * YEAR);
        }
        table.claim(NOW + 3_600, 1, NOW + 3_600);
        for (long second = 0; second < 3_600; second += 600) {
            assertThat(table.claim(NOW + second, 1, NOW + second)).isEqualTo(Verdict.ACCEPTED);
        }
    }

    @Test
    void aFullTableShortensTheWindowAndThenRefuses() {
        for (int i = 0; i < NonceTable.SIGNATURES_MAX; i++) {
            assertThat(table.claim(NOW, i, NOW)).isEqualTo(Verdict.ACCEPTED);
        }
        assertThat(table.claim(NOW + 10, 1, NOW + 10)).isEqualTo(Verdict.FULL);
        assertThat(table.claim(NOW + 10, 1, NOW + 11)).isEqualTo(Verdict.ACCEPTED);
        assertThat(table.claim(NOW, 1, NOW + 11)).isEqualTo(Verdict.EXPIRED);
        assertThat(table.size()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noSignatureIsAcceptedTwiceWhateverTheClocksSay(long seed) {
        Random random = new Random(seed);
        List<List<Long>> sent = new ArrayList<>();
        Set<List<Long>> accepted = new HashSet<>();
        for (int i = 0; i < 20_000; i++) {
            long now = NOW
                    + i / 10
                    + (i > 10_000 && random.nextInt(500) == 0 ? random.nextLong(-YEAR, YEAR) : random.nextInt(5));
            sent.add(List.of(now + random.nextInt(-60, 61), random.nextLong()));
            for (List<Long> each : List.of(sent.getLast(), sent.get(random.nextInt(sent.size())))) {
                if (table.claim(each.getFirst(), each.getLast(), now) == Verdict.ACCEPTED) {
                    assertThat(accepted.add(each)).isTrue();
                }
            }
            if (i % 1_000 == 0) {
                table.replace(new ByteReader(encoded()));
            }
        }
        assertThat(accepted.size()).isGreaterThan(9_000);
        table.clear();
        assertThat(memory.bytes()).isZero();
    }

    /** Snapshots and moves contain these bytes, so they must never change. */
    @Test
    void theFormatIsFixed() {
        table.claim(0x101, 7, 0x101);
        table.claim(0x202, -2, 0x202);
        assertThat(HexFormat.of().formatHex(encoded().toArray()))
                .isEqualTo("01" + "0000000000000101" + "0000000000000101" + "01" + "0000000000000202"
                        + "fffffffffffffffe");
    }
}
