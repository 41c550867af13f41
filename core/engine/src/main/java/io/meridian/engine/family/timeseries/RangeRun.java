// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.lock.LockPause;
import io.meridian.engine.query.DeferredRead;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a range query over the series that a command selects. It collects frozen series first, so that it refuses
 * too many rows before it computes any, and so that it can read many samples without the group's lock.
 */
final class RangeRun {
    /** A query reads this many samples and buckets under the lock, which takes a few milliseconds. */
    private static final Threshold LOCKED_VISITS_MAX = new Threshold("samples read under the lock", 10_000, 8);

    /** Once the collected series take this much heap, they are read at once, under the lock. */
    private static final long COLLECTED_BYTES_MAX = 16L << 20;

    private static final int SERIES_BYTES = 256;

    private final KeyspaceView keys;
    private final RangeQuery query;
    private final Output output;
    private final List<Selected> collected = new ArrayList<>();
    private long collectedBytes;
    private long chargedBytes;
    private long visits;

    /** Turns the rows of the series into a reply. */
    interface Output {
        ReplyLimit limit();

        /** Announces rows of a series before it is added. Throws if all announced rows are too many. */
        void expect(SeriesValue series, long rows);

        void add(Bytes key, SeriesValue series, LongConsumer work);

        Reply reply();
    }

    private record Selected(Bytes key, SeriesValue series) {}

    RangeRun(KeyspaceView keys, RangeQuery query, Output output) {
        this.keys = keys;
        this.query = query;
        this.output = output;
        output.limit().chargeTo(keys::expectMemory);
    }

    void select(Bytes key, SeriesValue series) {
        // Which limit a script reaches first is replicated state.
        if (keys.mayDefer() || keys.featureLevel() >= FeatureLevels.LEVEL_5) {
            output.expect(series, query.knownRows(series));
        }
        visits += keys.mayDefer() ? query.visitsAtMost(series) : 0;
        if (visits <= LOCKED_VISITS_MAX.get()) {
            output.add(key, series, keys::chargeWork);
            return;
        }
        collected.add(new Selected(key, series.frozen()));
        // A cold series was loaded for this query alone.
        boolean isShared = keys.stored().resident(key) != null;
        collectedBytes += SERIES_BYTES + (isShared ? series.duplicateBytes() : series.memoryBytes());
        if (collectedBytes > chargedBytes) {
            keys.expectMemory(collectedBytes - chargedBytes);
            chargedBytes = collectedBytes;
        }
        if (collectedBytes > COLLECTED_BYTES_MAX && collected.size() > 1) {
            addCollected(keys::chargeWork, keys.pause());
        }
    }

    Reply reply() {
        if (collected.isEmpty()) {
            return output.reply();
        }
        return keys.defer((DeferredRead.Frozen) memory -> {
            memory.accept(collectedBytes);
            output.limit().chargeTo(memory);
            addCollected(_ -> {}, null);
            return output.reply();
        });
    }

    private void addCollected(LongConsumer work, @Nullable LockPause pause) {
        for (Selected one : collected) {
            output.add(one.key, one.series, work);
            if (pause != null) {
                pause.letWritesPass();
            }
        }
        collected.clear();
        collectedBytes = 0;
    }
}
