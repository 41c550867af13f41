// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class KeyCopierTest {
    /** The size of the first round, given the mebibytes that change during the scan and during each later pass. */
    private static long firstRoundOf(Long... changed) {
        Queue<Long> left = new ArrayDeque<>(List.of(changed));
        KeyCopier.repeatWhileShrinking(() -> left.remove() << 20);
        return left.remove();
    }

    @Test
    void theBacklogOfALongScanGoesAheadOfTheFirstRound() {
        assertThat(firstRoundOf(1_024L, 256L, 64L, 16L, 4L, 1L, 0L)).isEqualTo(1);
    }

    @Test
    void theFirstRoundStartsOnceTheBacklogStopsShrinking() {
        assertThat(firstRoundOf(1_024L, 100L, 99L, 98L, 97L)).isEqualTo(98);
    }
}
