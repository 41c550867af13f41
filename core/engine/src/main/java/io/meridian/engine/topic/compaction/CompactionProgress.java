// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far a partition has been compacted.
 *
 * <p>Kafka writes into each batch when its tombstones expire. Here a few marks record when each range of offsets became
 * clean, so that a batch is rewritten only to remove records.
 *
 * @param cleanOffset no key has two records before this offset, and none of them is aborted
 * @param expiredOffset tombstones and markers before this offset have been clean for {@code delete.retention.ms}
 * @param marks the finished passes between these two offsets, oldest first
 * @param pass the unfinished one
 */
public record CompactionProgress(
        long cleanOffset, long expiredOffset, List<Mark> marks, Optional<CompactionPass> pass) {
    static final CompactionProgress NONE = new CompactionProgress(0, 0, List.of(), Optional.empty());

    /** The marks are spaced by this fraction of the retention. Changing these constants needs a feature level. */
    private static final int MARKS_PER_RETENTION = 8;

    private static final int MARKS_MAX = 4 * MARKS_PER_RETENTION;

    /** The records before an offset were clean at a time; see {@link CompactionPass#hasTombstones}. */
    public record Mark(long offset, long millis, boolean hasTombstones) {}

    CompactionProgress with(CompactionPass unfinished) {
        return new CompactionProgress(cleanOffset, expiredOffset, marks, Optional.of(unfinished));
    }

    /** This progress after a pass has reached its end. */
    CompactionProgress after(CompactionPass finished, long nowMillis, long tombstoneMillis) {
        List<Mark> all = new ArrayList<>(marks);
        boolean hasTombstones = finished.hasTombstones();
        boolean isCrowded =
                all.size() >= 2 && nowMillis - all.get(all.size() - 2).millis < tombstoneMillis / MARKS_PER_RETENTION;
        if (isCrowded || all.size() == MARKS_MAX) {
            // The tombstones of the dropped mark expire with the new one: later, never earlier.
            hasTombstones |= all.removeLast().hasTombstones;
        }
        all.add(new Mark(finished.untilOffset(), nowMillis, hasTombstones));
        return new CompactionProgress(finished.untilOffset(), expiredOffset, all, Optional.empty());
    }

    /** When the oldest tombstones or markers became clean; empty if none wait for their removal. */
    Optional<Long> oldestTombstoneMillis() {
        return marks.stream().filter(Mark::hasTombstones).findFirst().map(Mark::millis);
    }

    /** Lets the tombstones and markers expire that were clean by a time. */
    CompactionProgress expiring(long cleanMillis) {
        List<Mark> expired =
                marks.stream().takeWhile(mark -> mark.millis <= cleanMillis).toList();
        return expired.isEmpty()
                ? this
                : new CompactionProgress(
                        cleanOffset, expired.getLast().offset, marks.subList(expired.size(), marks.size()), pass);
    }

    /** Moves the marks that a wrong clock has put in the future to the present. */
    CompactionProgress notAfter(long nowMillis) {
        List<Mark> corrected = marks.stream()
                .map(mark -> new Mark(mark.offset, Math.min(mark.millis, nowMillis), mark.hasTombstones))
                .toList();
        return new CompactionProgress(cleanOffset, expiredOffset, corrected, pass);
    }
}
