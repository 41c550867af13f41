// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Verified checkpoints of one segment, by which a read finds an offset or a time. It is only a cache: appends and reads
 * fill it, and a read that finds none scans further. Not thread-safe.
 */
final class SparseIndex {
    /** The least distance between two checkpoints. A read scans about this much beyond what it returns. */
    static final Threshold INTERVAL_BYTES = new Threshold("segment checkpoint bytes", 128 << 10, 256);

    private static final int CURSORS_MAX = 4;

    private final ArrayList<Checkpoint> checkpoints = new ArrayList<>(0);

    /** Where the latest reads have ended, since a consumer continues there. */
    private final List<Checkpoint> cursors = new ArrayList<>(0);

    void add(Checkpoint checkpoint) {
        int at = count(other -> !checkpoint.isBefore(other));
        long previous = at == 0 ? 0 : checkpoints.get(at - 1).position();
        if (checkpoint.position() - previous >= INTERVAL_BYTES.get()) {
            checkpoints.add(at, checkpoint);
        }
    }

    void addCursor(Checkpoint checkpoint) {
        if (!cursors.contains(checkpoint)) {
            if (cursors.size() == CURSORS_MAX) {
                cursors.removeFirst();
            }
            cursors.add(checkpoint);
        }
    }

    /**
     * The last checkpoint of an extent that passes a test; otherwise its start.
     *
     * @param test if true of a checkpoint, it is also true of all earlier ones
     */
    Checkpoint last(Extent extent, Predicate<Checkpoint> test) {
        int count = count(test);
        Checkpoint best = count > 0 && extent.start().isBefore(checkpoints.get(count - 1))
                ? checkpoints.get(count - 1)
                : extent.start();
        for (Checkpoint cursor : cursors) {
            if (best.isBefore(cursor) && test.test(cursor)) {
                best = cursor;
            }
        }
        return best.isBefore(extent.end()) ? best : extent.start();
    }

    /** The first checkpoint after the start of an extent; at most its end. */
    Checkpoint firstIn(Extent extent) {
        int at = count(other -> !extent.start().isBefore(other));
        return at < checkpoints.size() && checkpoints.get(at).isBefore(extent.end())
                ? checkpoints.get(at)
                : extent.end();
    }

    /** How many of the first checkpoints pass a test. */
    private int count(Predicate<Checkpoint> test) {
        int low = 0;
        int high = checkpoints.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(checkpoints.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    int size() {
        return checkpoints.size() + cursors.size();
    }

    /** Drops every second checkpoint. Under memory pressure, reads thus get slower by degrees. */
    void thin() {
        int kept = checkpoints.size() / 2;
        for (int i = 0; i < kept; i++) {
            checkpoints.set(i, checkpoints.get(2 * i + 1));
        }
        checkpoints.subList(kept, checkpoints.size()).clear();
        checkpoints.trimToSize();
        cursors.clear();
    }
}
