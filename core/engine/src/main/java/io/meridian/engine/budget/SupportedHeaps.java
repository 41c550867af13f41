// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

import java.util.List;
import java.util.Optional;

/** The heaps that hold a node's keys, its {@link NodeBudget} and its fixed reserves at once. */
public final class SupportedHeaps {
    /** From this heap on, {@code limits.maxmemory} may be this share of it. */
    public record Row(long heapBytes, int keyPercentMax) {}

    /** By ascending heap. HeapLedgerTest checks them against the sum of all limits, and against the manual. */
    public static final List<Row> ROWS =
            List.of(new Row(NodeBudget.HEAP_BYTES_MIN, 30), new Row(1L << 30, 50), new Row(2L << 30, 60));

    /** Some collectors report a slightly smaller heap than {@code -Xmx}. */
    private static final int TOLERANCE_DIVISOR = 25;

    private SupportedHeaps() {}

    /** A heap that is too small for its memory limit, and what to do about it. */
    public record Shortage(String problem, String remedy) {}

    /** Empty if the heap is large enough for this limit on keys and values. */
    public static Optional<Shortage> shortage(long heapBytes, long keyBytesMax) {
        Optional<Row> own = ROWS.reversed().stream()
                .filter(row -> heapBytes >= row.heapBytes - row.heapBytes / TOLERANCE_DIVISOR)
                .findFirst();
        if (own.isEmpty()) {
            return Optional.of(new Shortage(
                    "its heap of " + mib(heapBytes)
                            + " is below the supported minimum, so large requests can exhaust it",
                    "Give the node at least " + mib(NodeBudget.HEAP_BYTES_MIN) + " with -Xmx."));
        }
        int percent = own.get().keyPercentMax;
        if (keyBytesMax <= Math.ceilDiv(heapBytes, 100) * percent) {
            return Optional.empty();
        }
        return Optional.of(new Shortage(
                "limits.maxmemory is " + mib(keyBytesMax) + ", more than " + percent + "% of its heap of "
                        + mib(heapBytes) + ", so large requests can exhaust the heap once the keys near that limit",
                "Set limits.maxmemory to " + percent
                        + "% or less, or enlarge the heap with -Xmx. The default limit needs "
                        + mib(ROWS.getLast().heapBytes) + "."));
    }

    private static String mib(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
