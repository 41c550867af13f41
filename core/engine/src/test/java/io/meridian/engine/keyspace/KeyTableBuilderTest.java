// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.packed.PackedString;
import io.meridian.engine.packed.Slabs;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bulk-loaded table behaves like any other. */
class KeyTableBuilderTest {
    private static final SipHash HASH = SipHash.seeded(1);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 383, 384, 385, 767, 768, 10_000, 100_000})
    void aBuiltTableHasAllSlotsAndGrowsNormally(int size) {
        KeyTable grown = new KeyTable(HASH, new Slabs());
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            Bytes key = Bytes.of("k" + i);
            keys.add(key);
            grown.add(grown.tagOf(key), slot(key));
        }
        KeyTable.Builder builder = new KeyTable.Builder(HASH, new Slabs(), size);
        for (KeyTable.Cursor walk = grown.cursorFrom(0); walk.advance(); ) {
            builder.addAll(new int[] {walk.tag()}, new Object[] {walk.slot()}, new int[0]);
        }

        KeyTable built = builder.build();

        built.check();
        assertThat(built.size()).isEqualTo(size);
        assertThat(keys).allMatch(key -> built.find(built.tagOf(key), key) != null);
        Random random = new Random(size);
        for (int i = 0; i < size; i++) {
            Bytes added = Bytes.of("more" + i);
            built.add(built.tagOf(added), slot(added));
            Bytes removed = keys.get(random.nextInt(size));
            built.remove(built.tagOf(removed), removed);
        }
        built.check();
        for (int i = 0; i < size; i++) {
            Bytes added = Bytes.of("more" + i);
            assertThat(built.remove(built.tagOf(added), added)).isNotNull();
            built.remove(built.tagOf(keys.get(i)), keys.get(i));
        }
        built.check();
        assertThat(built.size()).isZero();
        assertThat(built.segments()).isEqualTo(1);
    }

    private static Object slot(Bytes key) {
        return PackedString.pack(key, Bytes.of("v"), KeyspaceView.NEVER, 1);
    }
}
