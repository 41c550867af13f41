// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.saved;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.TopicSummary;
import io.meridian.engine.topic.model.TopicTotals;
import java.util.function.BiConsumer;

/** Learns from a backup's hidden keys what its topics need of a database. Not thread-safe. */
public final class SavedTopics implements BiConsumer<Bytes, Bytes> {
    private TopicTotals totals = TopicTotals.NONE;
    private long stagedBytes;
    private boolean hasChangeFeed;

    @Override
    public void accept(Bytes key, Bytes value) {
        if (TopicSummary.TOTALS.has(key)) {
            totals = TopicSummary.TOTALS.codec().decode(value);
        } else if (ChangeFeed.TABLE.has(key)) {
            hasChangeFeed = true;
        } else if (key.equals(Segment.TABLE.keyOf(Segment.STAGED))) {
            stagedBytes = Segment.TABLE.codec().decode(value).length();
        }
    }

    public int partitions() {
        return totals.partitions();
    }

    /** See {@link TopicState#usedDiskBytes}. */
    public long usedDiskBytes() {
        return totals.diskBytes() - stagedBytes;
    }

    public boolean hasChangeFeed() {
        return hasChangeFeed;
    }
}
