// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseMapTest {
    private final DatabaseMap<String> map = new DatabaseMap<>();

    @Test
    void valuesAreVisitedInOrderOfIdAndMayBeRemovedMeanwhile() {
        List.of(65_536, 0, DatabaseMap.IDS_MAX - 1, 1_023, 1_024).forEach(id -> map.put(id, "old"));
        List.of(65_536, 0, DatabaseMap.IDS_MAX - 1, 1_023, 1_024).forEach(id -> map.put(id, "v" + id));
        assertThat(map.size()).isEqualTo(5);

        List<Integer> ids = new ArrayList<>();
        map.forEach((value, id) -> {
            ids.add(id);
            assertThat(map.remove(id)).isEqualTo(value).isEqualTo("v" + id);
        });

        assertThat(ids).containsExactly(0, 1_023, 1_024, 65_536, DatabaseMap.IDS_MAX - 1);
        assertThat(map.size()).isZero();
        assertThat(map.get(65_536)).isNull();
    }

    @Test
    void anIdOutOfRangeIsAbsentAndCannotBeAdded() {
        map.put(7, "seven");
        for (int id : new int[] {-1, DatabaseMap.IDS_MAX, Integer.MAX_VALUE}) {
            assertThat(map.get(id)).isNull();
            assertThat(map.remove(id)).isNull();
            assertThatIllegalArgumentException().isThrownBy(() -> map.put(id, "x"));
        }
    }
}
