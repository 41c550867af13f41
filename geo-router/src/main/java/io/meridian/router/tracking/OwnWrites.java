// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import io.meridian.engine.entry.CommandBatch;
import java.util.Arrays;

/**
 * A session's most recent writes, by batch sequence and position, so that NOLOOP can recognize their effects. Confined
 * to the event loop.
 */
final class OwnWrites {
    /** The number of writes kept: as many as a client can send before this node applies the first. A power of two. */
    private static final int COUNT = 1024;

    static final long BYTES = 8L * COUNT + 64;
    /** The spacing between the numbers of consecutive batches, which exceeds the positions in a batch. */
    private static final long BATCH_STRIDE = 2L * CommandBatch.COMMANDS_MAX.standard();

    // A ring buffer of increasing numbers, one per write.
    private final long[] latest = new long[COUNT];
    private int next;

    /** @param position the position among the batch's writes, from 1 */
    void add(long sequence, int position) {
        latest[next++ & (COUNT - 1)] = sequence * BATCH_STRIDE + position;
    }

    void clear() {
        Arrays.fill(latest, 0);
    }

    /** Whether the write at this position is among the most recent. */
    boolean has(long sequence, int position) {
        long sought = sequence * BATCH_STRIDE + position;
        for (int i = 1; i <= COUNT; i++) {
            long each = latest[(next - i) & (COUNT - 1)];
            if (each <= sought) {
                return each == sought;
            }
        }
        return false;
    }
}
