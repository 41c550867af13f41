// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.Bytes;
import io.meridian.engine.Recomputed;
import java.util.List;

/**
 * A parsed path: either JSONPath ({@code $..a[0]}), which matches any number of values, or a legacy path
 * ({@code .a[0]}), which refers to the first match.
 *
 * @param text the path as the client sent it
 * @param isRoot whether it denotes the root, where a new document may be created
 * @param parsed see {@link #steps}
 */
public record JsonPath(Bytes text, boolean isLegacy, boolean isRoot, Recomputed<List<Step>> parsed) {
    public static final JsonPath ROOT = new JsonPath(Bytes.of("."), true, true, new Recomputed<>(List::of));

    /** One segment of a path. */
    sealed interface Step {}

    /** Members by name, in the given order. */
    public record Names(List<Bytes> names) implements Step {}

    /** Elements by index, in the given order. Negative indexes count from the end. */
    record Indexes(List<Long> indexes) implements Step {}

    /** A half-open slice of an array with stride {@code stride}. Negative bounds count from the end. */
    record Slice(long from, long to, long stride) implements Step {}

    /** The wildcard: all children. */
    record Children() implements Step {}

    /** Recursive descent: the value itself and all its descendants. */
    record Descent() implements Step {}

    /** The children that match a filter. A scalar is tested itself. */
    record Matching(Filter filter) implements Step {}

    public List<Step> steps() {
        return parsed.get();
    }

    /** Whether this path matches at most one value in any document. */
    public boolean isStatic() {
        return steps().stream()
                .allMatch(step -> (step instanceof Names(List<Bytes> names) && names.size() == 1)
                        || (step instanceof Indexes(List<Long> indexes) && indexes.size() == 1));
    }

    /** The path without its last step. */
    public JsonPath parent() {
        List<Step> steps = steps();
        return new JsonPath(text, isLegacy, isRoot, new Recomputed<>(() -> steps.subList(0, steps.size() - 1)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonPath path
                && text.equals(path.text)
                && steps().size() == path.steps().size();
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
