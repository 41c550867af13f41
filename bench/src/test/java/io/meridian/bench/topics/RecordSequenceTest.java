// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

class RecordSequenceTest {
    private final RecordSequence sequence = new RecordSequence(3);

    @Test
    void partitionsMayArriveInAnyOrder() {
        for (long number : new long[] {2, 5, 0, 1, 3, 4}) {
            byte[] value = RecordSequence.valueOf(number);
            assertThat(sequence.check(sequence.partitionOf(number), sequence.offsetOf(number), value))
                    .isEqualTo(number);
        }
    }

    @Test
    void aMissingRecordFails() {
        assertThatIllegalStateException()
                .isThrownBy(() -> sequence.check(0, 1, RecordSequence.valueOf(3)))
                .withMessage("partition 0 returned offset 1 instead of 0");
    }

    @Test
    void aDuplicateFails() {
        sequence.check(0, 0, RecordSequence.valueOf(0));

        assertThatIllegalStateException()
                .isThrownBy(() -> sequence.check(0, 1, RecordSequence.valueOf(0)))
                .withMessage("partition 0 has a wrong value at offset 1");
    }

    @Test
    void aDamagedValueFails() {
        byte[] value = RecordSequence.valueOf(1);
        value[value.length - 1] ^= 1;

        assertThatIllegalStateException().isThrownBy(() -> sequence.check(1, 0, value));
    }
}
