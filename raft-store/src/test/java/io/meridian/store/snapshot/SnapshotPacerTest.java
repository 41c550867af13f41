// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotPacerTest {
    private long nanos;
    private long yieldMicros;
    private final SnapshotPacer pacer =
            new SnapshotPacer(() -> nanos, () -> nanos += yieldMicros * 1000, slept -> nanos += slept);

    private long microsOfRestAfter(long workMicros, long othersMicros, boolean mayRest) {
        nanos += workMicros * 1000;
        yieldMicros = othersMicros;
        long before = nanos;
        pacer.afterBlock(mayRest);
        return (nanos - before) / 1000 - othersMicros;
    }

    @Test
    void restsOnlyForAWhileAfterAnotherThreadNeededTheCore() {
        assertThat(microsOfRestAfter(400, 1, true)).isZero();
        assertThat(microsOfRestAfter(400, 300, true)).isEqualTo(800);
        assertThat(microsOfRestAfter(300, 1, true)).isEqualTo(600);
        assertThat(microsOfRestAfter(200_000, 1, true)).isZero();
    }

    @Test
    void doesNotRestInProportionToAWaitForTheDisk() {
        assertThat(microsOfRestAfter(500_000, 300, true)).isEqualTo(2_000);
    }

    @Test
    void doesNotRestWhileWritesAreCatchingUp() {
        assertThat(microsOfRestAfter(400, 300, false)).isZero();
    }
}
