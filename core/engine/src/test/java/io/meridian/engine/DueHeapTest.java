// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DueHeapTest {
    @Test
    void itAgreesWithAScanOfAllItems() {
        Random random = new Random(47);
        DueHeap<DueHeap.Item> heap = new DueHeap<>();
        List<DueHeap.Item> items = Stream.generate(DueHeap.Item::new).limit(40).toList();
        ToLongFunction<DueHeap.Item> notBefore = item -> items.indexOf(item) % 3 == 0 ? 70 : 0;
        for (int step = 0; step < 2_000; step++) {
            heap.schedule(items.get(random.nextInt(40)), random.nextInt(3) == 0 ? DueHeap.NEVER : random.nextInt(100));

            assertThat(heap.earliest(notBefore))
                    .isEqualTo(items.stream()
                            .mapToLong(item -> Math.max(item.dueMillis(), notBefore.applyAsLong(item)))
                            .min()
                            .orElseThrow());
            List<DueHeap.Item> due = new ArrayList<>();
            heap.forEachDue(30, due::add);
            assertThat(due)
                    .containsExactlyInAnyOrderElementsOf(items.stream()
                            .filter(item -> item.dueMillis() <= 30)
                            .toList());
        }
    }
}
