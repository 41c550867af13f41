// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;

/**
 * Reads the next slice of a list. It visits a bounded number of rows, so it may find nothing although more matches
 * follow.
 *
 * @param count the most matches; with 0 it only looks for the next one
 * @param bytesMax it takes no further match once it has this many bytes
 * @param bodyBytesMax longer bodies are shortened
 */
public record SearchMessages(Filter filter, Cursor cursor, int count, long bytesMax, int bodyBytesMax)
        implements QueueOperation.Read<Slice> {
    @Override
    public Slice run(QueueState queue) {
        return new SliceReader(queue, this).read();
    }
}
