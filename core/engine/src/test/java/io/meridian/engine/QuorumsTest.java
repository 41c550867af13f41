// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QuorumsTest {
    @Test
    void halfIsTheFewestNodesThatLeaveNoMajorityOutside() {
        for (int nodes = 1; nodes <= 9; nodes++) {
            int majority = nodes / 2 + 1;
            assertThat(nodes - Quorums.half(nodes)).as("outside, of %d", nodes).isEqualTo(majority - 1);
        }
    }
}
