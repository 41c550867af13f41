// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Models, by counting bytes, a group that is filled and then written to at random. */
final class SnapshotCadenceTest {
    private static final long MIB = 1 << 20;
    /** The size of a key with a 100-byte value, in the log and in a snapshot. */
    private static final long KEY_BYTES = 130;

    private final SnapshotCadence cadence = new SnapshotCadence(256 * MIB, 16_384 * MIB, 50, 1);

    @Test
    void bytesWrittenForEachByteOfLogDoNotGrowWithTheState() {
        for (long keys : new long[] {100_000, 1_000_000, 8_000_000, 50_000_000}) {
            assertThat(writtenPerByteOfLog(keys)).as(keys + " keys").isBetween(1.0, 3.1);
        }
    }

    private double writtenPerByteOfLog(long keys) {
        long state = keys * KEY_BYTES;
        long log = 20 * Math.max(state, cadence.logBytesMin());
        long written = 0;
        long snapshot = 0;
        long sinceSnapshot = 0;
        for (long done = 0; done < log; done += MIB) {
            written += MIB;
            sinceSnapshot += MIB;
            if (sinceSnapshot > cadence.logBytes(snapshot)) {
                snapshot = Math.min(state, done + MIB);
                written += snapshot;
                sinceSnapshot = 0;
            }
        }
        return (double) written / log;
    }

    @Test
    void recordsCountForLessOnlyBetweenTheMinimumAndTheMaximum() {
        assertThat(cadence.weightOfRecords(256 * MIB, MIB)).isEqualTo(cadence.logBytes(MIB));
        assertThat(cadence.weightOfRecords(4_000 * MIB, 1_000 * MIB)).isEqualTo(cadence.logBytes(1_000 * MIB));
        assertThat(cadence.weightOfRecords(16_384 * MIB, 100_000 * MIB)).isEqualTo(cadence.logBytesMax());
    }

    @Test
    void theLogThresholdHasAMinimumAndAMaximum() {
        assertThat(cadence.logBytes(0)).isEqualTo(256 * MIB);
        assertThat(cadence.logBytes(512 * MIB)).isEqualTo(256 * MIB);
        assertThat(cadence.logBytes(1_000 * MIB)).isEqualTo(500 * MIB);
        assertThat(cadence.logBytes(Long.MAX_VALUE / 1_000)).isEqualTo(cadence.logBytesMax());
        assertThat(cadence.shortLogBytes(MIB)).isEqualTo(16 * MIB);
        assertThat(cadence.shortLogBytes(1_000 * MIB)).isEqualTo(500 * MIB);
    }
}
