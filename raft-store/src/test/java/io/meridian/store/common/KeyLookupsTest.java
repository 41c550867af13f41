// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyLookupsTest {
    private final KeyLookups lookups = new KeyLookups();
    private final List<String> drained = new ArrayList<>();
    private final KeyLookups.Receiver receiver =
            (database, hits, misses) -> drained.add(database + ":" + hits + "/" + misses);

    @Test
    void eachLookupIsDrainedOnceAndStaysInTheTotals() {
        lookups.count(70_000, 2, 1);
        lookups.count(3, 0, 4);
        lookups.drain(3, receiver);
        for (int round = 0; round < 4; round++) {
            lookups.drainAll(receiver);
        }
        lookups.count(70_000, 1, 0);

        assertThat(List.of(lookups.hits(), lookups.misses())).containsExactly(3L, 5L);
        lookups.drainAll(receiver);
        assertThat(drained).containsExactly("3:0/4", "70000:2/1", "70000:1/0");
        assertThat(lookups.hits()).isEqualTo(3);
    }
}
