// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedIndexTest {
    private record Item(Bytes key, int revision) {}

    private static final SortedIndex.Order ORDER = (item, key) -> ((Item) item).key.compareTo(key);

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void itBehavesLikeATreeMapWhileItGrowsAndEmpties(long seed) {
        Random random = new Random(seed);
        TreeMap<Bytes, Object> model = new TreeMap<>();
        SortedIndex index = new SortedIndex(ORDER, List.of());
        for (int step = 0; step < 12_000; step++) {
            Bytes key = Key.of(random.nextInt(3_000)).bytes();
            boolean isGrowing = step % 6_000 < 3_000;
            if (random.nextInt(10) < (isGrowing ? 9 : 1)) {
                Item item = new Item(key, step);
                model.put(key, item);
                index.put(key, item);
            } else if (!model.isEmpty()) {
                Bytes present = model.ceilingKey(key) == null ? model.firstKey() : model.ceilingKey(key);
                model.remove(present);
                index.remove(present);
            }
            if (step == 8_000) {
                index = new SortedIndex(ORDER, new ArrayList<>(model.values()));
            }
            Bytes probe =
                    random.nextBoolean() ? key : Key.of(random.nextInt(3_001)).bytes();
            assertThat(Arrays.asList(index.first(), index.ceiling(probe), index.lower(probe)))
                    .isEqualTo(Arrays.asList(
                            valueOf(model.firstEntry()),
                            valueOf(model.ceilingEntry(probe)),
                            valueOf(model.lowerEntry(probe))));
        }
    }

    private static @Nullable Object valueOf(Map.@Nullable Entry<Bytes, Object> entry) {
        return entry == null ? null : entry.getValue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 127, 200})
    void keySortOrdersKeysWithACommonPrefixAndTrailingZeros(int prefixBytes) {
        Random random = new Random(prefixBytes);
        byte[] alphabet = {0, 1, 127, -128, -1};
        Object[] keys = new Object[3_000];
        for (int i = 0; i < keys.length; i++) {
            byte[] key = new byte[prefixBytes + random.nextInt(11)];
            for (int at = prefixBytes; at < key.length; at++) {
                key[at] = random.nextBoolean() ? 0 : alphabet[random.nextInt(alphabet.length)];
            }
            keys[i] = Bytes.of(key);
        }
        Object[] expected = keys.clone();
        Arrays.sort(expected);

        KeySort.sort(keys, Bytes.class::cast);

        assertThat(keys).isEqualTo(expected);
    }
}
