// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * An immutable set of ranges of one segment. An intact file has a single one.
 *
 * @param all in order; none is empty, and no two touch
 */
public record Extents(List<Extent> all) {
    public static final Extents NONE = new Extents(List.of());

    public Extents plus(Extent added) {
        List<Extent> result = new ArrayList<>(all.size() + 1);
        Checkpoint start = added.start();
        Checkpoint end = added.end();
        for (Extent extent : all) {
            if (extent.end().isBefore(start) || end.isBefore(extent.start())) {
                result.add(extent);
            } else {
                start = extent.start().isBefore(start) ? extent.start() : start;
                end = end.isBefore(extent.end()) ? extent.end() : end;
            }
        }
        result.add(new Extent(start, end));
        result.sort(Comparator.comparingLong(extent -> extent.start().position()));
        return new Extents(result);
    }

    public Extents plus(Extents added) {
        Extents result = this;
        for (Extent extent : added.all) {
            result = result.plus(extent);
        }
        return result;
    }

    Extents minus(Extent removed) {
        List<Extent> result = new ArrayList<>(all.size() + 1);
        for (Extent extent : all) {
            if (extent.start().isBefore(removed.start())) {
                result.add(
                        removed.start().isBefore(extent.end()) ? new Extent(extent.start(), removed.start()) : extent);
            }
            if (removed.end().isBefore(extent.end())) {
                result.add(extent.start().isBefore(removed.end()) ? new Extent(removed.end(), extent.end()) : extent);
            }
        }
        return new Extents(result);
    }

    /** Where the range with a position ends; that position if there is none. */
    public long endFrom(long position) {
        return all.stream()
                .filter(extent -> extent.start().position() <= position)
                .mapToLong(extent -> extent.end().position())
                .reduce(position, Math::max);
    }

    boolean covers(Extent range) {
        return all.stream()
                .anyMatch(extent ->
                        !range.start().isBefore(extent.start()) && !extent.end().isBefore(range.end()));
    }

    /** The ranges before a checkpoint that this set lacks. */
    public List<Extent> gapsBefore(Checkpoint end) {
        Extents gaps = end.position() == 0 ? NONE : NONE.plus(new Extent(Checkpoint.START, end));
        for (Extent extent : all) {
            gaps = gaps.minus(extent);
        }
        return gaps.all;
    }
}
