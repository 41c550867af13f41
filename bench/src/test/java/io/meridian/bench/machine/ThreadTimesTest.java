// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadTimesTest {
    @Test
    void countsNewThreadsAndIgnoresThoseThatExited() {
        ThreadTimes before = new ThreadTimes(1_000, Map.of("1", 100L, "2", 900L));
        ThreadTimes after = new ThreadTimes(2_000, Map.of("1", 300L, "3", 50L));

        assertThat(before.coresUntil(after)).isEqualTo(0.25);
    }
}
