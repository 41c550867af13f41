// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.jvm.TrimPolicy.Sample;
import org.junit.jupiter.api.Test;

class TrimPolicyTest {
    private final TrimPolicy policy = new TrimPolicy(calm(1_020, 1_700, 1_000));

    private static Sample calm(long oldMiB, long committedMiB, long dataMiB) {
        return new Sample(oldMiB << 20, committedMiB << 20, dataMiB << 20, true);
    }

    private static Sample busy(long oldMiB, long committedMiB, long dataMiB) {
        return new Sample(oldMiB << 20, committedMiB << 20, dataMiB << 20, false);
    }

    @Test
    void growingDataIsNoGarbage() {
        assertThat(policy.isDue(calm(1_020, 1_700, 1_000))).isFalse();
        assertThat(policy.isDue(calm(2_030, 3_500, 2_000))).isFalse();
    }

    @Test
    void trimsOnceForPromotedGarbageAndToleratesMoreUnderLoad() {
        assertThat(policy.isDue(calm(1_050, 1_700, 1_000))).isFalse();
        assertThat(policy.isDue(calm(1_070, 1_700, 1_000))).isTrue();
        assertThat(policy.isDue(busy(1_070, 1_700, 1_000))).isFalse();
        assertThat(policy.isDue(busy(1_250, 1_700, 1_000))).isTrue();

        policy.trimmed(busy(1_250, 1_300, 1_000));

        assertThat(policy.isDue(calm(1_250, 2_100, 1_000))).isFalse();
    }

    @Test
    void trimsAfterADeletionAndAgainOnceItsRegionsAreCompacted() {
        assertThat(policy.isDue(calm(1_020, 1_700, 800))).isTrue();
        policy.trimmed(calm(1_020, 1_060, 800));

        assertThat(policy.isDue(calm(1_020, 1_060, 800))).isFalse();
        assertThat(policy.isDue(calm(830, 1_060, 800))).isTrue();
    }

    @Test
    void undoesAnExpansionOnlyAfterTheBurst() {
        assertThat(policy.isDue(busy(1_020, 6_000, 1_000))).isFalse();
        assertThat(policy.isDue(calm(1_020, 6_000, 1_000))).isTrue();
    }

    @Test
    void undoesTheExpansionOfASmallHeapButNotG1sOwnReserve() {
        TrimPolicy small = new TrimPolicy(calm(170, 200, 150));

        assertThat(small.isDue(calm(170, 360, 150))).isFalse();
        assertThat(small.isDue(calm(170, 560, 150))).isTrue();
    }

    @Test
    void steadyWritesAreCalmUnlessG1WouldExpandTheHeapAgain() {
        assertThat(TrimPolicy.isCalm(0.02, 0.25)).isTrue();
        assertThat(TrimPolicy.isCalm(0.02, 0.005)).isFalse();
        assertThat(TrimPolicy.isCalm(0, 0.005)).isTrue();
        assertThat(TrimPolicy.isCalm(0.1, 0.25)).isFalse();
    }

    @Test
    void doesNotRetryAHeapThatItsMinimumSizeKeepsLarge() {
        policy.trimmed(calm(1_020, 6_000, 1_000));

        assertThat(policy.isDue(calm(1_020, 6_000, 1_000))).isFalse();
    }
}
