// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;
import java.util.List;
import java.util.stream.Collectors;

/** The ranges of segments that a backup has left out, because no node had them. */
public record LostSegments(List<Lost> all) {
    public static final LostSegments NONE = new LostSegments(List.of());

    private static final int SUMMARIZED_MAX = 10;

    /** One of them, as a segment that has the id of the file, and the offsets and length of the range. */
    public record Lost(int database, Segment segment) {
        public static Lost of(int database, Segment whole, Extent range) {
            return new Lost(
                    database,
                    new Segment(
                            whole.id(),
                            Math.max(whole.baseOffset(), range.start().endOffset()),
                            range.end().endOffset(),
                            range.bytes(),
                            range.end().hash(),
                            range.end().maxTimestamp(),
                            whole.createdMillis(),
                            true));
        }

        public SegmentName name() {
            return new SegmentName(database, segment.id());
        }

        private String describe() {
            return "offsets " + segment.baseOffset() + " to " + (segment.endOffset() - 1) + " of database " + database
                    + " (" + name().fileName() + ")";
        }
    }

    public LostSegments {
        all = List.copyOf(all);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Names all of them, for the operator. */
    public String describe() {
        return describe(all.size());
    }

    /** Names the first few. */
    public String summarize() {
        return all.size() <= SUMMARIZED_MAX
                ? describe()
                : describe(SUMMARIZED_MAX) + ", and " + (all.size() - SUMMARIZED_MAX)
                        + " more, which 'admin check-backup' lists";
    }

    private String describe(int count) {
        return "lacks segments that no node had: "
                + all.stream().limit(count).map(Lost::describe).collect(Collectors.joining(", "));
    }
}
