// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

/**
 * Computes heap sizes for the launcher's JVM flags: 8-byte headers (JEP 519), 4-byte references and 8-byte alignment.
 *
 * <p>Sizes depend only on lengths, so every replica counts the same regardless of its history.
 */
public final class HeapBytes {
    /** The G1 region size that the launcher sets. */
    public static final int REGION = 4 << 20;

    /** The bytes before an array's content: object header and length. */
    public static final int ARRAY_HEAD = 12;

    // Arrays up to this size waste no space at the end of a region, because smaller objects fill it.
    private static final int SHORT_MAX = REGION / 16;

    private HeapBytes() {}

    /**
     * The heap bytes of an array with this much content.
     *
     * <p>An array above half a region is humongous and occupies whole regions. Slightly smaller arrays fit only a few
     * per region, and share its unused end.
     */
    public static long array(long contentBytes) {
        long bytes = (ARRAY_HEAD + contentBytes + 7) & -8;
        if (bytes <= SHORT_MAX) {
            return bytes;
        }
        return bytes > REGION / 2 ? (bytes + REGION - 1) / REGION * REGION : REGION / (REGION / bytes);
    }
}
