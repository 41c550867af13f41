// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Structural edits of arrays and objects. A large container is modified in place when that is cheaper, so callers must
 * not use the old value afterwards. Inserted values become owned by the result.
 *
 * @param hash hashes the member names of large objects
 * @param undo records how to revert in-place changes, if a later change may reject the command; otherwise null
 */
public record Edits(SipHash hash, @Nullable Undo undo) {
    /** Creates edits for changes that cannot fail. */
    public Edits(SipHash hash) {
        this(hash, null);
    }

    /** Registers how to revert an upcoming in-place change. */
    public void onRollback(Runnable restore) {
        if (undo != null) {
            undo.add(restore);
        }
    }

    public JsonBuilder builder() {
        return new JsonBuilder(hash);
    }

    /** Inserts elements before a position, which may equal the size. Cannot be undone. */
    public Json inserted(Json array, int position, List<Json> values) {
        if (!(array instanceof LargeArray large)) {
            return spliced((PackedJson) array, position, position, values);
        }
        if (position < large.size() && values.size() > 1) {
            large.insertAll(position, values);
            return large;
        }
        for (int i = 0; i < values.size(); i++) {
            large.insert(position + i, values.get(i));
        }
        return large;
    }

    /** Removes the element at a position. */
    public Json without(Json array, int position) {
        if (array instanceof LargeArray large) {
            Json removed = large.at(position);
            onRollback(() -> large.insert(position, removed));
            large.remove(position);
            return builder().normalized(large);
        }
        return spliced((PackedJson) array, position, position + 1, List.of());
    }

    /** Keeps only a half-open range of an array's elements. Cannot be undone. */
    public Json trimmed(Json array, int from, int to) {
        if (array instanceof LargeArray large) {
            large.keep(from, to);
            return builder().normalized(large);
        }
        PackedJson packed = (PackedJson) array;
        return spliced((PackedJson) spliced(packed, to, packed.size(), List.of()), 0, from, List.of());
    }

    /** Appends a member whose name is not in the object yet. */
    public Json withMember(Json object, Bytes name, Json value) {
        if (object instanceof LargeObject large) {
            large.put(name, value);
            return large;
        }
        PackedJson packed = (PackedJson) object;
        JsonBuilder builder = builder();
        JsonBuilder.Container container = builder.beginLike(packed);
        int start = packed.at + PackedJson.HEAD_BYTES;
        builder.out().raw(packed.array, start, (int) packed.bytes() - PackedJson.HEAD_BYTES);
        builder.name(name);
        builder.add(value);
        builder.endChildren(container, packed.size() + 1);
        builder.end(container);
        return builder.finish();
    }

    private Json spliced(PackedJson array, int from, int to, List<Json> values) {
        int[] starts = array.starts();
        JsonBuilder builder = builder();
        JsonBuilder.Container container = builder.beginArray();
        builder.out().raw(array.array, starts[0], starts[from] - starts[0]);
        builder.endChildren(container, from);
        for (Json value : values) {
            builder.add(value);
            builder.endChild(container);
        }
        builder.out().raw(array.array, starts[to], starts[array.size()] - starts[to]);
        builder.endChildren(container, array.size() - to);
        builder.end(container);
        return builder.finish();
    }
}
