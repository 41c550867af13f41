// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LuaTableTest {
    private final LuaTable table = new LuaTable(new Lua().budget());

    @Test
    void arrayPartGrowsAndKeepsItsValues() {
        for (int index = 1; index <= 1000; index++) {
            table.set((Object) (double) index, (double) index);
            assertThat(table.length()).isEqualTo(index);
        }
        assertThat(table.getAt(1000)).isEqualTo(1000.0);
        assertThat(table.get((Object) 1000.5)).isNull();
    }

    @Test
    void hashKeysIterateInInsertionOrder() {
        table.set("b", 1.0);
        table.set("a", 1.0);
        table.setAt(1, 1.0);
        table.set((Object) 0.5, 1.0);
        table.set((Object) (-0.0), 1.0);
        table.set("b", null);
        table.set("c", 1.0);
        assertThat(keys()).containsExactlyInAnyOrder("a", "1.0", "0.5", "0.0", "c");
        assertThat(keys().indexOf("a")).isLessThan(keys().indexOf("c"));
    }

    @Test
    void removingKeysDoesNotBreakIteration() {
        for (int index = 0; index < 100; index++) {
            table.set("k" + index, 1.0);
        }
        int count = 0;
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            table.set(key, null);
            count++;
        }
        assertThat(count).isEqualTo(100);
        assertThat(table.nextKey(null)).isNull();
    }

    @Test
    void invalidKeysAndReadOnlyWritesAreRejected() {
        assertThatThrownBy(() -> table.set((Object) null, 1.0)).hasMessage("table index is nil");
        assertThatThrownBy(() -> table.set((Object) Double.NaN, 1.0)).hasMessage("table index is NaN");
        table.makeReadOnly();
        assertThatThrownBy(() -> table.setAt(1, 1.0)).hasMessage("Attempt to modify a readonly table");
    }

    private List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (@Nullable Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            keys.add(key.toString());
        }
        return keys;
    }
}
