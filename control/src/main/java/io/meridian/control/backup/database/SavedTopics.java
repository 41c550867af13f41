// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.TopicSummary;
import io.meridian.engine.topic.model.TopicTotals;
import java.util.List;

/** Learns from a backup's commands what its topics need of a database. Not thread-safe. */
final class SavedTopics implements BackupStorage.Commands {
    private TopicTotals totals = TopicTotals.NONE;
    private long stagedBytes;
    private boolean hasChangeFeed;

    @Override
    public void accept(int number, List<Bytes> args) {
        if (number != HiddenKeyspace.NUMBER) {
            return;
        }
        Bytes key = args.getFirst();
        int tag = key.at(0) & 0xFF;
        if (tag == TopicSummary.TOTALS.tag()) {
            totals = TopicSummary.TOTALS.codec().decode(args.get(1));
        } else if (tag == ChangeFeed.TABLE.tag()) {
            hasChangeFeed = true;
        } else if (tag == Segment.TABLE.tag() && key.slice(1, key.length()).equals(TopicState.STAGED_SEGMENT.bytes())) {
            stagedBytes = Segment.TABLE.codec().decode(args.get(1)).length();
        }
    }

    int partitions() {
        return totals.partitions();
    }

    /** See {@link TopicState#usedDiskBytes}. */
    long usedDiskBytes() {
        return totals.diskBytes() - stagedBytes;
    }

    boolean hasChangeFeed() {
        return hasChangeFeed;
    }
}
