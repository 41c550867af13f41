// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonBuilder;
import io.meridian.engine.family.json.document.LargeArray;
import io.meridian.engine.family.json.document.LargeJson;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.family.json.path.Selection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes at many locations of a document, visiting each enclosing array and object once, innermost first. This
 * order ensures that no change shifts a location that has yet to be changed.
 */
final class Changes {
    // Above this many changes, a large array is rewritten in one pass, because each separate change may shift all of
    // its chunks.
    private static final int SEPARATE_CHANGES_MAX = 16;
    private static final int CHUNKS_PER_CHANGE = 64;

    private final Edits edits;
    private final List<Target> targets;
    private final Change change;

    /** A change to one value. */
    @FunctionalInterface
    interface Change {
        /**
         * Returns the replacement for a value, or null to remove it.
         *
         * @param match the value's index in the given list of matches
         */
        @Nullable
        Json of(Json old, int match);
    }

    /** A match, identified by the child positions on its path from the root. */
    private static final class Target implements Comparable<Target> {
        private final int[] path;
        private final int match;

        private Target(int[] path, int match) {
            this.path = path;
            this.match = match;
        }

        static Target of(Selection.Location location, int match) {
            int[] path = new int[location.depth()];
            int depth = path.length;
            for (Selection.Location at = location; at.parent() != null; at = at.parent()) {
                path[--depth] = at.position();
            }
            return new Target(path, match);
        }

        boolean isIn(Target other) {
            return path.length >= other.path.length
                    && Arrays.equals(path, 0, other.path.length, other.path, 0, other.path.length);
        }

        @Override
        public int compareTo(Target other) {
            int order = Arrays.compare(path, other.path);
            return order != 0 ? order : Integer.compare(match, other.match);
        }
    }

    private Changes(Edits edits, List<Target> targets, Change change) {
        this.edits = edits;
        this.targets = targets;
        this.change = change;
    }

    /** Applies the change at each match, and returns the new root; null if the root was removed. */
    static @Nullable Json atEach(Edits edits, Json root, List<Selection.Match> matches, Change change) {
        return new Changes(edits, sorted(matches), change).changed(root);
    }

    /** Like {@link #atEach}, but skips matches that are nested inside another match. */
    static @Nullable Json atOutermost(Edits edits, Json root, List<Selection.Match> matches, Change change) {
        List<Target> outermost = new ArrayList<>();
        for (Target target : sorted(matches)) {
            if (outermost.isEmpty() || !target.isIn(outermost.getLast())) {
                outermost.add(target);
            }
        }
        return new Changes(edits, outermost, change).changed(root);
    }

    private static List<Target> sorted(List<Selection.Match> matches) {
        List<Target> targets = new ArrayList<>(matches.size());
        for (int i = 0; i < matches.size(); i++) {
            targets.add(Target.of(matches.get(i).location(), i));
        }
        targets.sort(null);
        return targets;
    }

    private @Nullable Json changed(Json root) {
        return changed(root, 0, targets.size(), 0);
    }

    /** Changes one value. The targets in the half-open range are the value itself or its descendants. */
    private @Nullable Json changed(Json old, int from, int to, int depth) {
        int inside = from;
        while (inside < to && targets.get(inside).path.length == depth) {
            inside++;
        }
        Json updated = inside < to ? changedInside(old, inside, to, depth) : old;
        for (int i = from; i < inside && updated != null; i++) {
            updated = change.of(updated, targets.get(i).match);
        }
        return updated;
    }

    private Json changedInside(Json old, int from, int to, int depth) {
        return switch (old) {
            case PackedJson packed -> inPacked(packed, from, to, depth);
            case LargeArray array
            when to - from > SEPARATE_CHANGES_MAX + array.chunks() / CHUNKS_PER_CHANGE ->
                inOnePass(array, from, to, depth);
            case LargeJson large -> inPlace(large, from, to, depth);
        };
    }

    /** The start of the run of targets that lie in the same child as the last target of the range. */
    private int groupStart(int from, int to, int depth) {
        int position = targets.get(to - 1).path[depth];
        int start = to - 1;
        while (start > from && targets.get(start - 1).path[depth] == position) {
            start--;
        }
        return start;
    }

    private Json inPacked(PackedJson old, int from, int to, int depth) {
        int[] starts = old.starts();
        int size = old.size();
        @Nullable Json[] changed = new @Nullable Json[size];
        int[] order = new int[size];
        Arrays.setAll(order, i -> i);
        for (int end = to; end > from; ) {
            int start = groupStart(from, end, depth);
            int position = targets.get(start).path[depth];
            Json child = new PackedJson(old.array, old.valueAt(starts[position]));
            changed[position] = changed(child, start, end, depth + 1);
            if (changed[position] == null) {
                size--;
                if (old.isObject()) {
                    order[position] = order[size];
                } else {
                    System.arraycopy(order, position + 1, order, position, size - position);
                }
            }
            end = start;
        }
        JsonBuilder builder = edits.builder();
        JsonBuilder.Container container = builder.beginLike(old);
        for (int i = 0; i < size; i++) {
            int child = starts[order[i]];
            Json updated = changed[order[i]];
            int copied = (updated == null ? starts[order[i] + 1] : old.valueAt(child)) - child;
            builder.out().raw(old.array, child, copied);
            if (updated != null) {
                builder.add(updated);
            }
            builder.endChild(container);
        }
        builder.end(container);
        return builder.finish();
    }

    private Json inPlace(LargeJson large, int from, int to, int depth) {
        for (int end = to; end > from; ) {
            int start = groupStart(from, end, depth);
            int position = targets.get(start).path[depth];
            Json child = large.at(position);
            // Register this before the child changes, because changes are undone in reverse order.
            edits.onRollback(() -> large.set(position, child));
            Json updated = changed(child, start, end, depth + 1);
            if (updated == null) {
                large.remove(position);
            } else if (updated == child) {
                large.recount(position);
            } else {
                large.set(position, updated);
            }
            end = start;
        }
        return edits.builder().normalized(large);
    }

    private Json inOnePass(LargeArray old, int from, int to, int depth) {
        LargeArray.Revision revision = new LargeArray.Revision(old);
        for (int next = from; next < to; ) {
            int start = next;
            int position = targets.get(start).path[depth];
            while (next < to && targets.get(next).path[depth] == position) {
                next++;
            }
            int end = next;
            revision.change(position, child -> changed(child, start, end, depth + 1));
        }
        return edits.builder().normalized(revision.finish());
    }
}
