// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.list.ListRevision;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.value.UndoLog;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A large array, stored as a list of packed children. */
public final class LargeArray extends LargeJson {
    private static final int OBJECT_BYTES = 120;

    private ListValue items;
    private long packedBytes;

    LargeArray() {
        this(new ListValue());
    }

    private LargeArray(ListValue items) {
        this.items = items;
    }

    @Override
    public Kind kind() {
        return Kind.ARRAY;
    }

    @Override
    public int size() {
        return (int) items.size();
    }

    @Override
    public Json at(int position) {
        return decodeChild(items.get(position));
    }

    @Override
    public @Nullable Member member(Bytes name) {
        return null;
    }

    @Override
    public void forEach(int from, Visitor visitor) {
        int[] position = {from};
        items.forEach(from, items.size(), item -> visitor.visit(position[0]++, decodeChild(item)));
    }

    @Override
    public void forEachChild(NamedVisitor visitor) {
        forEach(0, (_, child) -> visitor.visit(null, child));
    }

    /** The approximate number of chunks that hold the children. */
    public long chunks() {
        return packedBytes / PackedJson.BYTES_MAX;
    }

    void add(Json child) {
        Bytes stored = encodeChild(child);
        packedBytes += stored.length();
        items.pushLast(stored);
    }

    void insert(int position, Json child) {
        Bytes stored = encodeChild(child);
        packedBytes += stored.length();
        items.insert(position, stored);
    }

    /** Inserts several children before an existing position. */
    void insertAll(int position, List<Json> children) {
        List<Bytes> stored = children.stream().map(this::encodeChild).toList();
        for (Bytes each : stored) {
            packedBytes += each.length();
        }
        items.insertAll(position, stored);
    }

    /**
     * Builds a modified copy of an array in one pass over its chunks, applying changes in ascending order. The old
     * array is unchanged, but its large children become owned by the new one.
     */
    public static final class Revision {
        private final LargeArray array;
        private final ListRevision items;

        public Revision(LargeArray old) {
            this.array = new LargeArray(old.items);
            this.items = new ListRevision(old.items);
            array.packedBytes = old.packedBytes;
            array.adoptParts(old, child -> child);
        }

        /** Replaces the child at a position, which must be after the previous one. A null result removes the child. */
        public void change(int position, Function<Json, @Nullable Json> change) {
            items.keepTo(position);
            Bytes old = items.take();
            Json updated = change.apply(array.decodeChild(old));
            array.drop(old);
            array.packedBytes -= old.length();
            if (updated != null) {
                Bytes stored = array.encodeChild(updated);
                array.packedBytes += stored.length();
                items.add(stored);
            }
        }

        public LargeArray finish() {
            array.items = items.finish();
            return array;
        }
    }

    @Override
    public void set(int position, Json child) {
        Bytes old = items.get(position);
        drop(old);
        Bytes stored = encodeChild(child);
        packedBytes += stored.length() - old.length();
        items.set(position, stored);
    }

    @Override
    public void remove(int position) {
        Bytes old = items.get(position);
        drop(old);
        packedBytes -= old.length();
        items.remove(position);
    }

    /** Keeps only the children in a half-open range. */
    void keep(int from, int to) {
        release(0, from);
        release(to, size());
        items.trim(from, to);
    }

    private void release(int from, int to) {
        items.forEach(from, to, item -> {
            drop(item);
            packedBytes -= item.length();
            return true;
        });
    }

    @Override
    public void recount(int position) {
        recount(items.get(position));
    }

    @Override
    long packedBytes() {
        return packedBytes;
    }

    @Override
    long ownMemoryBytes() {
        return OBJECT_BYTES + items.memoryBytes();
    }

    @Override
    void checkpointChildren(UndoLog log) {
        long oldBytes = packedBytes;
        log.add(() -> packedBytes = oldBytes);
        items.checkpoint(log);
    }

    @Override
    public LargeArray copy() {
        LargeArray copy = new LargeArray(items.frozen());
        copy.packedBytes = packedBytes;
        copy.adoptParts(this, LargeJson::copy);
        return copy;
    }
}
