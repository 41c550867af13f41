// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.SortedTable;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sparse array, with the cursor at which ARINSERT and ARRING write. All indexes and lengths are unsigned. */
public final class ArrayValue implements Value {
    public static final ValueType TYPE = new ValueType(11, "array", ArrayValue::readFrom);

    /** The index after the highest possible one. */
    static final long END = -1;

    private static final int OBJECT_BYTES = 24;

    // The keys are big-endian, so that their order is that of the indexes.
    private final SortedTable elements;
    private long cursor;

    /** Receives an element, and returns whether to continue. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(long index, Bytes element);
    }

    public ArrayValue() {
        this(new SortedTable(), 0);
    }

    private ArrayValue(SortedTable elements, long cursor) {
        this.elements = elements;
        this.cursor = cursor;
    }

    /** The number of elements. */
    int count() {
        return elements.size();
    }

    /** The number of elements in a range. */
    int count(IndexRange range) {
        return elements.countUpTo(keyOf(range.high())) - elements.countBelow(keyOf(range.low()));
    }

    /** The highest index in use, plus one. */
    long length() {
        return isEmpty() ? 0 : indexAt(count() - 1) + 1;
    }

    /** The index of the element with this many elements before it. */
    long indexAt(int rank) {
        return indexOf(elements.keyAt(rank));
    }

    /** The index of the next insertion; {@link #END} if none is left. */
    long cursor() {
        return cursor;
    }

    void seek(long index) {
        cursor = index;
    }

    Optional<Bytes> get(long index) {
        return elements.find(keyOf(index));
    }

    /** Returns whether the index was unused. */
    public boolean set(long index, Bytes element) {
        return elements.put(keyOf(index), element);
    }

    /** Returns how many elements were removed. */
    int remove(IndexRange range) {
        int from = elements.countBelow(keyOf(range.low()));
        int to = elements.countUpTo(keyOf(range.high()));
        elements.removeRanks(from, to);
        return to - from;
    }

    /** Visits the elements of a range, from its start. */
    void visit(IndexRange range, Visitor visitor) {
        Bytes start = keyOf(range.start());
        int rank = range.isUpwards() ? elements.countBelow(start) : elements.countUpTo(start) - 1;
        elements.visit(rank, range.isUpwards(), (key, element) -> {
            long index = indexOf(key);
            return range.contains(index) && visitor.visit(index, element);
        });
    }

    /** The index before another, where the array's end precedes its start. */
    long before(long index) {
        return (index == 0 ? length() : index) - 1;
    }

    /** Whether a ring of this size needs {@link #unwrap}: it is smaller, or it is larger and has wrapped around. */
    boolean needsUnwrap(long ringSize) {
        int order = Long.compareUnsigned(ringSize, length());
        return order < 0 || (order > 0 && cursor != 0 && Long.compareUnsigned(cursor, length()) < 0);
    }

    /** Keeps only the newest elements without a gap between them, and moves them to the start, oldest first. */
    void unwrap(long ringSize) {
        List<Bytes> kept = new ArrayList<>();
        long index = cursor == 0 ? length() - 1 : Long.remainderUnsigned(cursor - 1, length());
        for (Optional<Bytes> element = get(index);
                element.isPresent() && kept.size() < Math.min(ringSize, count());
                element = get(index)) {
            kept.add(element.get());
            index = before(index);
        }
        elements.removeRanks(0, count());
        cursor = 0;
        kept.reversed().forEach(element -> set(cursor++, element));
    }

    private static Bytes keyOf(long index) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    }

    private static long indexOf(Bytes key) {
        return ByteBuffer.wrap(key.array()).getLong(key.offset());
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public String encodingName() {
        return "sliced-array";
    }

    @Override
    public boolean isEmpty() {
        return count() == 0;
    }

    @Override
    public ArrayValue frozen() {
        return new ArrayValue(elements.copy(), cursor);
    }

    @Override
    public void checkpoint(UndoLog log) {
        long saved = cursor;
        if (elements.checkpoint(log)) {
            log.add(() -> cursor = saved);
        }
    }

    @Override
    public long duplicateBytes() {
        return OBJECT_BYTES + elements.duplicateBytes();
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + elements.memoryBytes();
    }

    @Override
    public void writeTo(ByteWriter out) {
        out.varint(cursor);
        elements.writeTo(out);
    }

    private static ArrayValue readFrom(ByteReader in) {
        ArrayValue array = new ArrayValue(new SortedTable(), in.varint());
        array.elements.readFrom(in, (key, _) -> key.length() == Long.BYTES && indexOf(key) != END);
        return array;
    }
}
