// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class CopiesElsewhereTest {
    private static final List<String> FAR = List.of("far");

    private final CopiesElsewhere copies = new CopiesElsewhere();

    @Test
    void aLearnerIsWaitedForUntilThreeQuestionsHaveFailed() {
        assertThat(copies.failed("far")).isFalse();
        assertThat(copies.failed("far")).isFalse();
        assertThat(copies.toAsk(FAR)).isEqualTo(FAR);

        assertThat(copies.failed("far")).isTrue();
        assertThat(copies.toAsk(FAR)).isEmpty();
        assertThat(copies.failed("far")).as("told once").isFalse();
    }

    @Test
    void aCopyCountsHoweverLongItsNodeIsSilent() {
        copies.answered("far", true);

        for (int i = 0; i < 10; i++) {
            assertThat(copies.failed("far")).isFalse();
        }

        assertThat(copies.holders(FAR)).isEqualTo(FAR);
    }
}
