// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.packed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlabsTest {
    private final Map<Bytes, Integer> addresses = new HashMap<>();
    private Slabs slabs = new Slabs();

    private static Bytes key(int number) {
        return Bytes.of("key:" + (100_000_000 + number));
    }

    private static byte[] packed(int number, int valueBytes) {
        return PackedString.pack(key(number), Bytes.of("v".repeat(valueBytes)), Long.MAX_VALUE, 1);
    }

    private int add(int number, int valueBytes) {
        int address = slabs.add(packed(number, valueBytes));
        addresses.put(key(number), address);
        return address;
    }

    private void remove(int number) {
        slabs.remove(requireNonNull(addresses.remove(key(number))), (from, to) -> {
            assertThat(slabs.get(from)).isEqualTo(slabs.get(to));
            assertThat(addresses.put(slabs.peekKey(to).copy(), to)).isEqualTo(from);
        });
    }

    @Test
    void aCopySurvivesTheChangeOfItsRecord() {
        int address = add(1, 100);
        byte[] copy = slabs.get(address);

        assertThat(slabs.overwrite(address, packed(1, 99))).isTrue();
        assertThat(slabs.overwrite(address, packed(1, 120))).isFalse();

        assertThat(copy).isEqualTo(packed(1, 100));
        assertThat(slabs.get(address)).isEqualTo(packed(1, 99));
    }

    @Test
    void sharedRecordsSurviveOverwritesMovesAndReuse() {
        IntStream.range(0, 2_000).forEach(i -> add(i, 100));
        List<Bytes> keys = new ArrayList<>();
        List<Bytes> values = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            int address = requireNonNull(addresses.get(key(i)));
            slabs.share(address);
            keys.add(slabs.peekKey(address));
            values.add(slabs.peekValue(address));
        }

        assertThat(slabs.overwrite(requireNonNull(addresses.get(key(7))), packed(7, 99)))
                .isTrue();
        IntStream.range(500, 1_500).forEach(this::remove);
        IntStream.range(2_000, 3_000).forEach(i -> add(i, 99));

        assertThat(keys)
                .isEqualTo(IntStream.range(0, 2_000).mapToObj(SlabsTest::key).toList());
        assertThat(values).containsOnly(Bytes.of("v".repeat(100)));
        assertThat(slabs.get(requireNonNull(addresses.get(key(7))))).isEqualTo(packed(7, 99));
        addresses.forEach((key, address) -> assertThat(slabs.peekKey(address)).isEqualTo(key));
    }

    @Test
    void scatteredRemovalsFreeTheirMemory() {
        IntStream.range(0, 20_000).forEach(i -> add(i, 105));

        IntStream.range(0, 20_000).filter(i -> i % 10 != 0).forEach(this::remove);

        assertThat(slabs.capacityBytes()).isBetween(2_000 * 128L, 2_000 * 128L + 16_384);
        for (int i = 0; i < 20_000; i += 10) {
            assertThat(slabs.get(requireNonNull(addresses.get(key(i))))).isEqualTo(packed(i, 105));
            remove(i);
        }
        assertThat(slabs.capacityBytes()).isZero();
    }

    /** Otherwise a database could hold megabytes that its memory account does not show. */
    @Test
    void aFewRecordsInEveryClassWasteLittle() {
        long keptBytes = 0;
        for (int size = 0; size < 29; size++) {
            for (int i = 0; i < 200; i++) {
                add(size * 200 + i, size * 8);
            }
            for (int i = 0; i < 190; i++) {
                remove(size * 200 + i);
            }
            keptBytes += 10L * packed(0, size * 8).length;
        }

        assertThat(slabs.capacityBytes()).isBetween(keptBytes, keptBytes * 4 / 3);
    }

    @Test
    void rejectsLongStrings() {
        assertThat(add(1, 233)).isNotEqualTo(Slabs.NO_ADDRESS);
        assertThat(add(2, 234)).isEqualTo(Slabs.NO_ADDRESS);
    }

    @Test
    void rejectsStringsWhileTheAddressesAreExhausted() {
        slabs = new Slabs(2);
        add(1, 10);
        add(2, 20);

        assertThat(add(3, 30)).isEqualTo(Slabs.NO_ADDRESS);
        remove(1);

        assertThat(slabs.get(add(3, 30))).isEqualTo(packed(3, 30));
    }
}
