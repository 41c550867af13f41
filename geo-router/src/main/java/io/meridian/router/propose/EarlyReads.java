// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.entry.CommandBatch;
import java.util.TreeMap;

/**
 * Detects reads that ran too early, on a state without the writes that were sent before them.
 *
 * <p>A read-only batch is answered from memory. When it is resent, it may reach a node that has lost the leadership
 * without knowing it. Confined to the event loop.
 */
final class EarlyReads {
    /** The log position at which a batch with writes was applied. */
    private record Written(long sequence, long epoch, long incarnation, long index) {
        Written later(Written other) {
            // A batch that waited for a sleeping database is applied after batches with higher sequences.
            boolean isSameLog = other.epoch == epoch && other.incarnation == incarnation;
            return (isSameLog ? other.index > index : other.sequence > sequence) ? other : this;
        }
    }

    // For each open read-only batch, by sequence: the last acknowledged write before it. Usually empty.
    private final TreeMap<Long, Written> before = new TreeMap<>();
    private Written last = new Written(-1, 0, 0, 0);

    /** Records a batch that accepts no more commands. */
    void sealed(CommandBatch batch) {
        if (batch.writes() == 0) {
            before.put(batch.sequence(), last);
        }
    }

    /** Records the group's answer to a batch. */
    void answered(CommandBatch batch, long incarnation, long index) {
        if (batch.writes() > 0) {
            Written written = new Written(batch.sequence(), batch.epoch(), incarnation, index);
            last = last.later(written);
            if (!before.isEmpty()) {
                before.tailMap(batch.sequence()).replaceAll((_, known) -> known.later(written));
            }
        }
    }

    /** Whether a read-only batch that was answered at this index has missed an earlier write. */
    boolean isEarly(CommandBatch batch, long incarnation, long index) {
        Written written = batch.writes() == 0 ? before.get(batch.sequence()) : null;
        return written != null
                && written.epoch() == batch.epoch()
                && written.incarnation() == incarnation
                && index < written.index();
    }

    /** Forgets a batch that will not be sent again. */
    void forget(CommandBatch batch) {
        if (batch.writes() == 0) {
            before.remove(batch.sequence());
        }
    }
}
