// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.EntryContext;
import io.meridian.engine.testing.Allocated;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SegmentedIndexTest {
    // Enough for three segments, since most tags start with a one.
    private static final int SLOTS = 700_000;
    private static final int BATCH = 1000;

    private final SegmentedIndex index = new SegmentedIndex(0);

    @Test
    void slotsAreFoundWhileSegmentsAreSplitAndMerged() {
        add(0, SLOTS);
        assertThat(segmentCount()).isEqualTo(3);
        SegmentedIndex copy = new SegmentedIndex(index);

        for (int position = 0; position < SLOTS - BATCH; position++) {
            index.remove(tagOf(position), offsetOf(index, position));
        }

        assertThat(segmentCount()).isEqualTo(1);
        assertThat(found(index))
                .containsExactly(IntStream.range(SLOTS - BATCH, SLOTS).toArray());
        assertThat(found(copy)).hasSize(SLOTS);
    }

    @Test
    void growingAllocatesOneSegmentAtATime() {
        for (int position = 0; position < SLOTS; position += BATCH) {
            int from = position;
            assertThat(Allocated.during(() -> add(from, from + BATCH))).isLessThan(HeapBytes.REGION * 3L / 2);
        }
    }

    private void add(int from, int to) {
        for (int position = from; position < to; position++) {
            index.add(FieldIndex.of(tagOf(position), position));
        }
    }

    private long segmentCount() {
        return IntStream.range(0, BATCH)
                .mapToObj(position -> index.slotsOf(tagOf(position)))
                .distinct()
                .count();
    }

    private static int[] found(SegmentedIndex index) {
        return IntStream.range(0, SLOTS)
                .filter(position -> offsetOf(index, position) >= 0)
                .toArray();
    }

    private static int offsetOf(SegmentedIndex index, int position) {
        long[] slots = index.slotsOf(tagOf(position));
        for (int at = FieldIndex.home(slots, tagOf(position)); slots[at] != 0; at = FieldIndex.next(slots, at)) {
            if (FieldIndex.position(slots[at]) == position) {
                return at;
            }
        }
        return -1;
    }

    private static int tagOf(int position) {
        return (int) EntryContext.mix(position) | (position % 2 == 0 ? Integer.MIN_VALUE : 0);
    }
}
